package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.BrokerTime;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.observe.broker.Outage;
import dev.topoxy.monitor.observe.broker.ProxyStalls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the problems that are not the application's fault: brokers that are down, unreachable or slow, and a proxy that
 * stalls.
 *
 * <p>If the application also has a problem that a broker could cause, such as a growing lag, less evidence is needed to
 * report an unreachable or slow broker. That keeps the operator from blaming the application's code.
 *
 * @param suffers whether the application has a problem that a broker outage could cause
 */
record BrokerDiagnosis(Application application, boolean suffers) {

    /**
     * Adds the problems of brokers and proxies to the problems that other rules have found. A problem that names the
     * unavailable brokers replaces the separate problems for the errors that the outage causes.
     */
    static List<Problem> withCauses(Application application, List<Problem> found) {
        BrokerDiagnosis diagnosis = new BrokerDiagnosis(
                application, found.stream().map(Problem::kind).anyMatch(Kind::mayFollowFromOutage));
        List<Problem> all = new ArrayList<>(ErrorDiagnosis.withOutages(application, found));
        List<Problem> errors = all.stream()
                .filter(problem -> problem.kind() == Kind.BROKER_UNAVAILABLE)
                .toList();
        diagnosis.outage(errors).ifPresent(outage -> {
            all.removeAll(errors);
            all.add(outage);
        });
        if (all.stream().noneMatch(problem -> problem.kind() == Kind.BROKER_UNAVAILABLE)) {
            // Check the proxy first, because a stalling proxy would measure its own delay as slow responses of the
            // brokers.
            diagnosis.stalls().or(diagnosis::slowBrokers).ifPresent(all::add);
        }
        return all;
    }

    /**
     * Returns the problem for unavailable brokers. A broker that is down is only reported if clients also get errors,
     * because other brokers normally take over. A broker that the cluster still lists, but that is unreachable, is also
     * reported without errors if the outage lasts.
     */
    private Optional<Problem> outage(List<Problem> errors) {
        List<Outage> all = application.obstacles().outages().stream()
                .filter(outage -> !errors.isEmpty() || (!outage.down() && hasLasted(outage)))
                .toList();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        // Rejected credentials are named alone, because they fail at the other brokers too once these are back.
        List<Outage> rejections = all.stream()
                .filter(outage -> outage.loginFailed() && !outage.down())
                .toList();
        List<Outage> outages = rejections.isEmpty() ? all : rejections;
        boolean down = outages.stream().allMatch(Outage::down);
        boolean one = outages.size() == 1;
        String brokers = brokers(outages.stream()
                .map(outage -> name(outage.broker(), outage.address()))
                .toList());
        String attempt = outages.stream()
                .filter(outage -> !outage.error().isEmpty())
                .max(Comparator.comparing(Outage::last))
                .map(outage -> "Topoxy's last attempt to get through has failed: " + outage.error() + ". ")
                .orElse("");
        String effects =
                errors.stream().map(error -> error.title() + ". ").distinct().collect(Collectors.joining());
        String them = one ? "it" : "them";
        String title;
        FindingText text;
        if (down) {
            title = brokers + (one ? " is down" : " are down");
            text = FindingText.of("The cluster no longer lists " + them + ".")
                    .detail(attempt + effects)
                    .nextStep("Start " + them + ", or restore the connection to the controller.");
        } else if (rejections.isEmpty()) {
            title = brokers + (one ? " is unreachable" : " are unreachable");
            text = FindingText.of(attempt)
                    .detail(effects + othersBeside(outages.stream().map(Outage::broker)))
                    .nextStep("Check that " + (one ? "it runs" : "they run") + ", and the network from Topoxy to "
                            + them + ".");
        } else {
            title = brokers + (one ? " is" : " are") + " unusable, because Topoxy cannot authenticate";
            text = FindingText.of(attempt)
                    .detail(effects)
                    .nextStep(
                            "Check the credentials and certificates in Topoxy's `upstream` settings with `topoxy doctor`.");
        }
        Stream<Instant> starts = errors.isEmpty()
                ? outages.stream().map(Outage::since)
                : errors.stream().map(Problem::since);
        Problem problem = Problem.of(Kind.BROKER_UNAVAILABLE, title, text, Collections.min(starts.toList()));
        return Optional.of(errors.stream()
                .filter(error -> error.topic().isPresent())
                .findFirst()
                .map(error -> problem.inTopic(error.topic().orElseThrow())
                        .inPartition(error.partition())
                        .withCommand(ShellCommand.DESCRIBE_TOPIC, error.topic().orElseThrow()))
                .orElse(problem));
    }

    /**
     * Returns whether a broker has been unreachable for long enough to report it. The cluster needs some seconds to
     * notice a crash, and the restart of a broker takes even longer. But the wait is short if all members are silent
     * for lack of their coordinator, which a normal restart moves to another broker.
     */
    private boolean hasLasted(Outage outage) {
        if (suffers || ApplicationState.of(application) == ApplicationState.CUT_OFF) {
            return DiagnosisTimeouts.TRANSIENT.hasPassed(outage.since(), outage.last());
        }
        // The failed connection attempts may come from another client, so check whether the broker responds to this
        // application.
        boolean responds = application.activity().brokers().stream()
                .anyMatch(each -> each.broker() == outage.broker() && each.responses() > 0);
        return !responds && DiagnosisTimeouts.OUTAGE.hasPassed(outage.since(), outage.last());
    }

    private Optional<Problem> stalls() {
        ProxyStalls stalls = application.obstacles().stalls();
        if (!DiagnosisTimeouts.TRANSIENT.isOverAfter(stalls.repeated())) {
            return Optional.empty();
        }
        return Optional.of(Problem.of(
                Kind.PROXY_SLOW,
                "Topoxy itself delays the requests",
                FindingText.of("A proxy of this application stalled " + HumanReadable.plural(stalls.count(), "time")
                                + " in the last minute, for " + HumanReadable.duration(stalls.total())
                                + " in total and up to "
                                + HumanReadable.duration(stalls.longest())
                                + " at once.")
                        .nextStep("Look for a CPU limit, a busy or swapping host, and long garbage collections."),
                application.time()));
    }

    private Optional<Problem> slowBrokers() {
        List<BrokerTime> slow =
                application.activity().brokers().stream().filter(this::isSlow).toList();
        if (slow.isEmpty()) {
            return Optional.empty();
        }
        String brokers = brokers(
                slow.stream().map(each -> name(each.broker(), each.address())).toList());
        return Optional.of(Problem.of(
                Kind.BROKER_SLOW,
                brokers + (slow.size() == 1 ? " responds" : " respond") + " slowly",
                FindingText.of(slow.stream().map(this::evidence).collect(Collectors.joining()))
                        .detail(othersBeside(slow.stream().map(BrokerTime::broker)))
                        .nextStep("Check the load, the disks and the followers of "
                                + (slow.size() == 1 ? "that broker" : "these") + ", and the network from Topoxy."),
                application.time()));
    }

    private boolean isSlow(BrokerTime broker) {
        return DiagnosisTimeouts.TRANSIENT.isOverAfter(longestWaitFor(broker))
                && (DiagnosisTimeouts.RESPONSE.isOverAfter(broker.usual())
                        || (suffers && DiagnosisTimeouts.RESPONSE.isOverAfter(broker.oldestOpen())));
    }

    /** Returns the longest total time that any single thread has waited for a broker in the last minute. */
    private Duration longestWaitFor(BrokerTime broker) {
        Instant start = application.time().minus(Duration.ofMinutes(1));
        return application.activity().threads().stream()
                .map(thread -> waitOf(thread, broker.broker(), start))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private static Duration waitOf(ThreadActivity thread, int broker, Instant start) {
        return thread.spans().stream()
                .filter(span -> span.activity() == Activity.WAITING_FOR_BROKER
                        && span.broker().equals(OptionalInt.of(broker))
                        && span.to().isAfter(start))
                .map(span -> Duration.between(Collections.max(List.of(span.from(), start)), span.to()))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private String evidence(BrokerTime broker) {
        return "Broker " + broker.broker()
                + (DiagnosisTimeouts.RESPONSE.isOverAfter(broker.usual())
                        ? " usually takes " + HumanReadable.duration(broker.usual()) + " to respond to this application"
                        : " has owed this application a response for " + HumanReadable.duration(broker.oldestOpen()))
                + ", and a thread has waited " + HumanReadable.duration(longestWaitFor(broker))
                + " for it in the last minute. ";
    }

    /**
     * Returns a sentence with the response times of all other brokers, or an empty string if the application uses no
     * other broker.
     */
    private String othersBeside(Stream<Integer> named) {
        List<Integer> ids = named.toList();
        List<String> others = application.activity().brokers().stream()
                .filter(each -> each.responses() > 0 && !ids.contains(each.broker()))
                .sorted(Comparator.comparing(BrokerTime::usual).reversed())
                .map(each -> HumanReadable.duration(each.usual()) + " (broker " + each.broker() + ")")
                .toList();
        return others.isEmpty() ? "" : "Other brokers take " + HumanReadable.names(others) + ". ";
    }

    private static String name(int id, String address) {
        return id + (address.isEmpty() ? "" : " (" + address + ")");
    }

    private static String brokers(List<String> names) {
        return (names.size() == 1 ? "Broker " : "Brokers ") + HumanReadable.names(names);
    }
}
