package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.WireEvent;
import dev.topoxy.monitor.replay.Plan.Disturbance;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What holds for the times in which no proxy ran, in every plan. Times are in milliseconds.
 *
 * <ol>
 *   <li>An entry about such a time ends with the start of a proxy that relays, while no other proxy relayed the group.
 *   <li>If the entry says when that time began, the last proxy was shut down then.
 *   <li>After all gateways were down, the timeline of the first to return has an entry, unless nothing was stored.
 *   <li>A stop is not dated before a heartbeat that its proxy has missed, unless it was reported before the restart.
 * </ol>
 */
final class DowntimeLaws {

    private static final long MARGIN = 2_000;

    /** From a start to the entry: a round of summaries, the wait for other proxies' parts, and a diagnosis. */
    private static final long ENTERED = 35_000;

    /** From a member's first request to a checkpoint, or to a summary at another proxy. */
    private static final long KNOWN = 20_000;

    private final Recording recording;
    private final Plan plan;
    private final List<ReplayedProxy> runs;
    private final Consumer<Violation> violations;
    private final List<Long> heartbeats;

    DowntimeLaws(Recording recording, Plan plan, List<ReplayedProxy> runs, Consumer<Violation> violations) {
        this.recording = recording;
        this.plan = plan;
        this.runs = runs;
        this.violations = violations;
        heartbeats = recording.events().stream()
                .filter(event -> event instanceof WireEvent.Request request
                        && request.api().name.endsWith("Heartbeat"))
                .map(WireEvent::at)
                .toList();
    }

    void check(Shown shown) {
        if (plan.disturbances().isEmpty()) {
            return;
        }
        List<TimelineEvent> entries = entriesOf(shown, recording.name());
        entries.stream()
                .filter(entry -> entry.count() == 1 && !hasHappened(millis(entry.time()), millis(entry.last())))
                .forEach(entry -> violations.accept(shown.violates(
                        Violation.Type.INVENTED_EVENT,
                        "no event at " + Plan.seconds(millis(entry.time())) + " that says: "
                                + entry.account().title())));
        if (mustHaveEntry(shown)
                && entries.stream()
                        .noneMatch(
                                entry -> millis(entry.last()) >= shown.proxy().startedAt() - MARGIN)) {
            violations.accept(shown.violates(Violation.Type.MISSING_EVENT, "its downtime on its timeline"));
        }
        shown.problems().stream()
                .filter(problem -> problem.kind() == Problem.Kind.STOPPED && isGuessed(problem, shown))
                .forEach(problem -> violations.accept(shown.violates(
                        Violation.Type.WRONG_FIGURE,
                        "no stop since " + Plan.seconds(millis(problem.since())),
                        problem)));
    }

    static List<TimelineEvent> entriesOf(Shown shown, String application) {
        return shown.proxy().applications().timeline(application).stream()
                .flatMap(found -> found.timeline().events().stream())
                .filter(event -> event.kind().equals("NOT_OBSERVED"))
                .toList();
    }

    private Stream<ReplayedProxy> relays() {
        return runs.stream().filter(run -> run.mode() != Mode.VIEWER);
    }

    private boolean hasHappened(long from, long to) {
        boolean wasWatched =
                relays().anyMatch(run -> run.hadHeardGroupBy(from - KNOWN) && isUndisturbed(run, to, to + ENTERED));
        boolean hasTrueStart = from == to
                || plan.disturbances().stream()
                        .anyMatch(each ->
                                each.type() == Disturbance.Type.RESTART && Math.abs(each.at() - from) <= MARGIN);
        return !wasWatched
                && hasTrueStart
                && relays().anyMatch(run -> run.startedAt() > 0 && Math.abs(run.startedAt() - to) <= MARGIN);
    }

    private boolean isUndisturbed(ReplayedProxy run, long from, long to) {
        return run.runsAt(from)
                && plan.disturbances().stream()
                        .noneMatch(each -> each.proxy() == run.number() && each.at() <= to && each.until() > from);
    }

    private boolean mustHaveEntry(Shown shown) {
        ReplayedProxy proxy = shown.proxy();
        long start = proxy.startedAt();
        return proxy.mode() == Mode.GATEWAY
                && plan.store() != Plan.Store.MEMORY
                && shown.status().isPresent()
                && shown.at() >= start + ENTERED
                && isUndisturbed(proxy, start, shown.at())
                && relays().noneMatch(run -> run.runsAt(start - 1))
                && relays().anyMatch(run -> run.hadHeardGroupBy(lastEndBefore(start) - KNOWN));
    }

    private long lastEndBefore(long time) {
        return plan.disturbances().stream()
                .filter(each -> each.type() != Disturbance.Type.PAUSE && each.at() < time)
                .mapToLong(Disturbance::at)
                .max()
                .orElse(0);
    }

    private boolean isGuessed(Problem stop, Shown shown) {
        long since = millis(stop.since());
        return !shown.proxy()
                        .applications()
                        .verdictOn(recording.name())
                        .findings()
                        .inherited()
                        .contains(stop)
                && heartbeats.stream()
                        .anyMatch(at -> since + KNOWN < at && at < shown.proxy().startedAt());
    }

    private long millis(Instant time) {
        return Duration.between(recording.start(), time).toMillis();
    }
}
