package dev.topoxy.monitor.report.timeline;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.OffsetBreak.Effect;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Account;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Creates timeline events for the jumps in an application's offsets that are not reported as problems. Examples are a
 * deliberate reset of the offsets, and records that are read again after a crash. Jumps with the same cause at about
 * the same time become one event.
 */
final class OffsetBreakEvents {

    private OffsetBreakEvents() {}

    static List<TimelineEvent> of(Application application) {
        List<List<OffsetBreak>> events = new ArrayList<>();
        Map<Cause, List<OffsetBreak>> latest = new EnumMap<>(Cause.class);
        application
                .positionHistory()
                .settledBreaks(application.time())
                .filter(each -> !each.isHarmful() && each.cause() != Cause.TRIMMED)
                // Ignore the vanished offsets of internal topics. An application reset deletes these topics together
                // with their offsets.
                .filter(each -> each.effect() != Effect.NONE || !application.isInternal(each.topic()))
                .sorted(Comparator.comparing(OffsetBreak::at))
                .forEach(each -> {
                    List<OffsetBreak> event = latest.get(each.cause());
                    if (event == null
                            || DiagnosisTimeouts.SIMULTANEOUS.hasPassed(
                                    last(event).at(), each.at())) {
                        event = new ArrayList<>();
                        latest.put(each.cause(), event);
                        events.add(event);
                    }
                    event.add(each);
                });
        return events.stream()
                .map(breaks -> of(breaks).foundAt(application.time(), facts(breaks)))
                .toList();
    }

    /** A jump in a further partition adds an entry with the new sum. Jumps that Topoxy has forgotten add none. */
    private static List<Integer> facts(List<OffsetBreak> breaks) {
        return Facts.of(breaks.stream().map(each -> each.name() + " " + each.effect() + " " + each.records()));
    }

    private static OffsetBreak last(List<OffsetBreak> breaks) {
        return breaks.get(breaks.size() - 1);
    }

    private static TimelineEvent of(List<OffsetBreak> breaks) {
        Cause cause = breaks.get(0).cause();
        Category type = cause == Cause.INTERRUPTED ? Category.REPEAT : Category.RESET;
        String subject = cause == Cause.RESET ? "" : cause.name();
        Instant first = breaks.get(0).at();
        return new TimelineEvent(
                type, "", subject, first, last(breaks).at(), Optional.empty(), 1, List.of(), account(cause, breaks));
    }

    private static Account account(Cause cause, List<OffsetBreak> breaks) {
        return switch (cause) {
            case INTERRUPTED ->
                Account.of(
                        Severity.INFO,
                        "Up to " + records(breaks) + " are read again.",
                        "They had been fetched, but not committed.");
            case COMMIT_LOST ->
                Account.of(
                        Severity.WARNING,
                        "The committed offsets of " + topics(breaks) + " are gone.",
                        "They have expired, or were deleted. The next start begins where auto.offset.reset says.");
            case RECREATED ->
                Account.of(Severity.INFO, "Somebody deleted " + topics(breaks) + ", and created it again.", "");
            case TRUNCATED ->
                Account.of(
                        Severity.WARNING,
                        "The application went back by " + records(breaks) + ".",
                        "Unless it meant to, the log was cut off, as after an unclean leader election.");
            default -> Account.of(Severity.INFO, "The offsets were reset.", effects(breaks));
        };
    }

    private static String effects(List<OffsetBreak> breaks) {
        return breaks.stream()
                .collect(Collectors.groupingBy(OffsetBreak::effect, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(each -> "About " + records(each.getValue())
                        + switch (each.getKey()) {
                            case REPEATED -> " are read again.";
                            case MISSING -> " were discarded.";
                            default -> " are skipped.";
                        })
                .collect(Collectors.joining(" "));
    }

    private static String records(List<OffsetBreak> breaks) {
        return HumanReadable.plural(
                        breaks.stream().mapToLong(OffsetBreak::records).sum(), "record") + " of " + topics(breaks);
    }

    private static String topics(List<OffsetBreak> breaks) {
        return HumanReadable.names(
                breaks.stream().map(OffsetBreak::topic).distinct().sorted().toList());
    }
}
