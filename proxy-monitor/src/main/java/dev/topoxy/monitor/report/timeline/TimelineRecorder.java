package dev.topoxy.monitor.report.timeline;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.judge.diagnosis.OpenProblem;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.ProblemEvent;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.report.timeline.Timelines.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Maintains the timeline of each application of a cluster. After every diagnosis, the recorder adds the application's
 * events and problems to the timeline. It also triggers the saving of the timelines, and returns them for display.
 * Thread-safe.
 *
 * <p>An entry never changes, so rebalances, errors and jumps of offsets are only entered after about 20 seconds, when
 * the other proxies have reported their parts. Problems are entered at once.
 */
public final class TimelineRecorder {

    /**
     * A negative minimum age, which includes even the newest events. The time of a snapshot is rounded down to seconds,
     * so those events can be later than the snapshot.
     */
    private static final Duration EVERYTHING = Duration.ofSeconds(-1);

    private final Timelines timelines;
    private final TaskRunner runner;
    private volatile Optional<TimelineArchive> archive = Optional.empty();

    public TimelineRecorder(HeapShare groupsShare, TaskRunner runner) {
        this.timelines = new Timelines(groupsShare.part(MonitorHeapParts.TIMELINES), runner.clock()::nanoTime);
        this.runner = runner;
    }

    /** Sets where the timelines are saved from now on. */
    public void storeIn(Optional<GroupRecords> store) {
        archive = store.map(next -> archive.filter(current -> current.isFor(next))
                .orElseGet(() -> new TimelineArchive(timelines, next, runner.clock(), runner.newQueue("timelines"))));
    }

    /** Records an application that has just been diagnosed. */
    public void record(Application application, List<OpenProblem> problems, GroupCatalog groups) {
        timelines.record(application, versionAnd(problems, application, groups), Timelines.UNSETTLED);
    }

    /**
     * Records an application for the last time. This includes the newest events, to which other proxies may still add
     * details.
     */
    public void recordLast(Application application, List<OpenProblem> problems, GroupCatalog groups) {
        timelines.record(application, versionAnd(problems, application, groups), EVERYTHING);
    }

    public void record(ProblemEvent change) {
        timelines.record(change);
    }

    /** Saves the changed timelines in the background. */
    public void save() {
        archive.ifPresent(TimelineArchive::update);
    }

    /**
     * Stores all timelines. Blocks for a short time.
     *
     * @param here the applications that use this proxy, which may be too new to have a timeline
     * @param update is called with the name of each application before the timelines are stored
     */
    public void close(Set<String> here, Consumer<String> update) {
        archive.ifPresent(open -> {
            Stream.concat(timelines.all().stream().map(Map.Entry::getKey), here.stream())
                    .distinct()
                    .forEach(update);
            open.close();
        });
        archive = Optional.empty();
    }

    private List<TimelineEvent> versionAnd(List<OpenProblem> problems, Application application, GroupCatalog groups) {
        List<TimelineEvent> events = new ArrayList<>(TimelineEvents.open(problems));
        String name = application.name();
        Optional<GroupSummary.Observed> observed = groups.summary(name).flatMap(GroupSummary::observed);
        Timeline known = timelines.find(name).orElse(Entry.NEW).timeline();
        groups.current(name)
                .flatMap(version -> VersionEvents.of(version, observed, known))
                .ifPresent(events::add);
        return events;
    }

    /**
     * Returns the timeline of an application up to the time of the given snapshot. May block to read the saved
     * timeline.
     */
    public ApplicationTimeline of(Application application, List<Problem> problems, GroupCatalog groups) {
        Instant now = application.time();
        Optional<TimelineArchive> store = archive;
        Entry kept = timelines.find(application.name()).orElse(Entry.NEW);
        Optional<Entry> complete = store.flatMap(each -> each.complete(application.name(), kept));
        Entry current = complete.orElse(kept);
        List<OpenProblem> open = problems.stream()
                .map(problem -> new OpenProblem(problem, now, now))
                .toList();
        Timeline shown = timelines
                .show(application.name(), current.timeline(), versionAnd(List.of(), application, groups))
                .orElseGet(() -> current.after(
                                application, versionAnd(open, application, groups), now.minus(Timelines.UNSETTLED))
                        .timeline());
        if (timelines.find(application.name()).orElse(Entry.NEW).unsaved() == Unsaved.SHOWN_ENTRIES) {
            save();
        }
        Timeline timeline = shown.at(now);
        return new ApplicationTimeline(
                now,
                groups.isRestricted() ? timeline.restrictedTo(groups::shows) : timeline,
                current.lag(),
                TimelineEvents.open(open),
                store.isPresent(),
                store.isEmpty() || complete.isPresent());
    }
}
