package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity.Span;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A period in which an application's threads waited for a broker, and which explains why the members send no
 * heartbeats. A member that cannot reach its group coordinator looks like a member that has stopped. So missing
 * heartbeats only count as a stop from the end of such a wait.
 *
 * @param broker the broker's name for a message, such as "broker 2"
 */
record BrokerWait(String broker, boolean isOver) {

    /**
     * Returns the wait of a whole application. The last broker outage counts too, because the threads may go on
     * fetching while only their heartbeats are held up.
     */
    static Optional<BrokerWait> of(Application application, Instant silentSince) {
        GroupActivity activity = application.activity();
        Stream<Span> ofThreads = activity.threads().stream().flatMap(thread -> thread.spans().stream());
        return last(application, Stream.concat(ofThreads, activity.lastOutage().stream()), silentSince);
    }

    static Optional<BrokerWait> ofMembers(Application application, Predicate<String> members, Instant silentSince) {
        Stream<Span> spans = application.activity().threads().stream()
                .filter(thread -> thread.member().filter(members).isPresent())
                .flatMap(thread -> thread.spans().stream());
        return last(application, spans, silentSince);
    }

    /**
     * Returns the last wait for a broker, if it continued while the members were silent, and is so recent that they may
     * still be reconnecting.
     */
    private static Optional<BrokerWait> last(Application application, Stream<Span> spans, Instant silentSince) {
        return spans.filter(span -> span.activity() == Activity.WAITING_FOR_BROKER)
                .max(Comparator.comparing(Span::to))
                .filter(span -> DiagnosisTimeouts.HEARTBEAT.hasPassed(silentSince, span.to())
                        && !DiagnosisTimeouts.OUTAGE.hasPassed(span.to(), application.observed()))
                .map(span -> new BrokerWait(
                        span.broker().isPresent() ? "broker " + span.broker().getAsInt() : "a broker",
                        span.to().isBefore(application.time().minus(DiagnosisTimeouts.TRANSIENT.duration()))));
    }

    /** Returns what the silence means, as sentences for the user. */
    FindingText advice() {
        return isOver
                ? FindingText.of("Its threads were waiting for " + broker
                        + ". If they still run, they reconnect within a minute.")
                : FindingText.of("Its threads have been waiting for " + broker + ", so they may still run.")
                        .nextStep("Check the brokers, and the network to them.");
    }
}
