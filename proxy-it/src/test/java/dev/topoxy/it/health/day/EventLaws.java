package dev.topoxy.it.health.day;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.it.health.day.Facts.Event;
import dev.topoxy.it.health.day.Facts.Fault;
import dev.topoxy.it.health.day.Facts.Run;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Each entry of a timeline follows from something that the script has done. An entry without a law is false. */
final class EventLaws {

    private static final List<String> MEMBER_TYPES = List.of("joined", "left", "timed_out");

    /** The problems without an alarm that can accompany the start of an instance. */
    private static final List<String> OF_START = List.of("deployment_waiting", "restoring");

    private static final List<Trouble> OF_BAD_VERSION = List.of(Trouble.SLOW_VERSION, Trouble.REJECTED_WRITES);

    private final Facts facts;
    private final boolean isDurable;

    /**
     * Creates the laws for one view of an application.
     *
     * @param isDurable whether the view remembers the versions when it restarts
     */
    EventLaws(Facts facts, boolean isDurable) {
        this.facts = facts;
        this.isDurable = isDurable;
    }

    /** Returns whether an entry of a timeline is a true event, or a series of repetitions that includes it. */
    static boolean isSame(JsonNode entry, Event event) {
        return isLike(entry, event)
                && event.period()
                        .overlaps(
                                Answer.time(entry.required("time")).minus(Laws.NEWS_DELAY),
                                Answer.time(entry.required("last")).plus(Laws.MARGIN));
    }

    private static boolean isLike(JsonNode entry, Event event) {
        return entry.required("type").asText().equals(event.type())
                && entry.required("title").asText().contains(event.words());
    }

    static Law lawOf(JsonNode entry) {
        return switch (entry.required("type").asText()) {
            case "problem", "deployment" -> Law.PROBLEM_EVENT;
            case "version" -> Law.VERSION_EVENT;
            case "joined", "left", "timed_out" -> Law.MEMBER_EVENT;
            default -> Law.SIDE_EFFECT_EVENT;
        };
    }

    boolean isTrue(JsonNode entry) {
        Instant first = Answer.time(entry.required("time"));
        Instant last = Answer.time(entry.required("last"));
        return lawOf(entry) == Law.PROBLEM_EVENT
                ? isTrueProblem(entry, first, last)
                : hasHappened(entry, first) && hasHappened(entry, last);
    }

    /** Returns whether a problem of the API or of a timeline may be reported in a period. */
    boolean isTrueProblem(JsonNode problem, Instant from, Instant until) {
        String kind = problem.required("kind").asText();
        Stream<Period> troubles = facts.faults().stream()
                .filter(fault -> fault.trouble().explains(kind))
                .flatMap(this::periodsOf);
        Stream<Period> starts = OF_START.contains(kind) ? memberChanges() : Stream.empty();
        return Trouble.OF_BUSY_MACHINE.contains(kind)
                || Stream.concat(troubles, starts)
                        .anyMatch(period -> period.overlaps(from.minus(Laws.CLEARING), until.plus(Laws.MARGIN)));
    }

    /** A bad version goes on until the next one runs, however long the start of that one takes. */
    private Stream<Period> periodsOf(Fault fault) {
        return Stream.concat(
                Stream.of(fault.period()), deploymentAfter(fault, fault.period().until()).stream());
    }

    /** Returns the start of the first version that was deployed at or after a time, if the fault is a bad version. */
    Optional<Period> deploymentAfter(Fault fault, Instant time) {
        if (!OF_BAD_VERSION.contains(fault.trouble())) {
            return Optional.empty();
        }
        return facts.runs().stream()
                .map(Run::start)
                .filter(start -> !start.from().isBefore(time))
                .findFirst();
    }

    private boolean hasHappened(JsonNode entry, Instant at) {
        Stream<Period> scripted =
                facts.events().stream().filter(event -> isLike(entry, event)).map(Event::period);
        if (follows(at, scripted, Laws.NEWS_DELAY)) {
            return true;
        }
        return switch (entry.required("type").asText()) {
            // A proxy without a store says of the running version that it is the first one that it has seen.
            case "version" ->
                !isDurable
                        && entry.required("title").asText().contains(Facts.FIRST_VERSION)
                        && follows(at, troubles(Trouble.PROXY_RESTART::equals), Laws.NEWS_DELAY);
            case "joined", "left", "timed_out" -> follows(at, troubles(Trouble.OUTAGE::equals), Laws.CLEARING);
            case "rebalance", "repeat" -> follows(at, memberChanges(), Laws.NEWS_DELAY) || followsLostConnection(at);
            case "error" ->
                entry.required("kind").asText().equals("MESSAGE_TOO_LARGE")
                        ? follows(at, troubles(Trouble.REJECTED_WRITES::equals), Laws.NEWS_DELAY)
                        : followsLostConnection(at);
            // The script resets no offsets.
            default -> false;
        };
    }

    private boolean followsLostConnection(Instant at) {
        return follows(at, troubles(each -> each == Trouble.OUTAGE || each == Trouble.PROXY_RESTART), Laws.NEWS_DELAY);
    }

    private static boolean follows(Instant at, Stream<Period> causes, Duration delay) {
        return causes.anyMatch(period -> period.overlaps(at.minus(delay), at.plus(Laws.MARGIN)));
    }

    private Stream<Period> troubles(Predicate<Trouble> selection) {
        return facts.faults().stream()
                .filter(fault -> selection.test(fault.trouble()))
                .map(Fault::period);
    }

    private Stream<Period> memberChanges() {
        return facts.events().stream()
                .filter(event -> MEMBER_TYPES.contains(event.type()))
                .map(Event::period);
    }
}
