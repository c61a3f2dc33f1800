package dev.topoxy.monitor.report.timeline;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.monitor.judge.diagnosis.ProblemEvent;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** The timelines of the applications of one cluster, in memory. {@link TimelineArchive} stores them. Thread-safe. */
final class Timelines {

    /** Other proxies may complete a rebalance or an error for this long, which can move its start. */
    static final Duration UNSETTLED = Duration.ofSeconds(15);

    /** When the summary of a proxy expires, the parts that others saw of its rebalances surface this close to them. */
    private static final Duration SAME_REBALANCE = Duration.ofSeconds(30);

    /** The timeline of an application that has been unknown for this long makes room for others. */
    private static final Duration IDLE = Duration.ofMinutes(1);

    private static final int MIN_EVENTS = 10;

    /**
     * What is kept of an application.
     *
     * @param watchedSince time of the first snapshot; only the store knows which problems were shown before
     * @param readUntil events up to this time have been taken from snapshots
     * @param unsaved whether the timeline has news for the store
     */
    record Entry(
            Timeline timeline,
            DayOfLag lag,
            Optional<Instant> watchedSince,
            Instant readUntil,
            boolean unsaved,
            TimelineArchive.State archived) {

        static final Entry NEW = new Entry(
                Timeline.EMPTY, DayOfLag.UNKNOWN, Optional.empty(), Instant.EPOCH, false, TimelineArchive.State.UNREAD);

        private Entry with(Timeline next) {
            return new Entry(next, lag, watchedSince, readUntil, unsaved || timeline.lacks(next), archived);
        }

        Entry with(boolean isUnsaved, TimelineArchive.State state) {
            return new Entry(timeline, lag, watchedSince, readUntil, isUnsaved, state);
        }

        Entry with(Timeline more, DayOfLag moreLag, Instant now) {
            return new Entry(
                    timeline.with(more).at(now), lag.with(moreLag, now), watchedSince, readUntil, unsaved, archived);
        }

        /** Returns this entry with the events of a snapshot that had started at the given time. */
        Entry after(Application application, List<TimelineEvent> others, Instant until) {
            Instant now = application.time();
            List<TimelineEvent> settled = TimelineEvents.of(application).stream()
                    .filter(event -> !event.time().isAfter(until))
                    .filter(event -> event.last().isAfter(readUntil) || !isEcho(event))
                    .toList();
            Instant watched = watchedSince.filter(now::isAfter).orElse(now);
            Timeline next = timeline.with(settled)
                    .with(others.stream().map(event -> event.notBefore(watched)).toList())
                    .at(now);
            OptionalLong records = application.lag();
            DayOfLag current =
                    records.isPresent() ? DayOfLag.of(now, List.of((float) records.getAsLong())) : DayOfLag.UNKNOWN;
            return new Entry(
                    next,
                    lag.with(current, now),
                    Optional.of(watched),
                    until,
                    unsaved || timeline.lacks(next),
                    archived);
        }

        /** Returns whether an old event was dropped before, or is a part of a rebalance that is already there. */
        private boolean isEcho(TimelineEvent event) {
            return timeline.events().stream().noneMatch(event::overlaps)
                    && (!event.last().isAfter(timeline.omittedUntil())
                            || timeline.events().stream().anyMatch(known -> includes(known, event)));
        }

        private static boolean includes(TimelineEvent known, TimelineEvent event) {
            return known.type().isRebalance()
                    && (event.type() == known.type() || event.type() == Category.REBALANCE)
                    && known.isWithin(SAME_REBALANCE, event);
        }
    }

    private final HeapShare share;
    private final BoundedMap<String, Entry> entries;

    /** Creates timelines that take at most the given share. */
    Timelines(HeapShare share, LongSupplier nanoTime) {
        this.share = share;
        this.entries = new BoundedMap<>(share, Timeline.LENGTH, nanoTime);
    }

    /**
     * Records what a snapshot shows.
     *
     * @param others its version and its open problems
     * @param unsettled younger events are left for the next call
     */
    synchronized void record(Application application, List<TimelineEvent> others, Duration unsettled) {
        Instant now = application.time();
        Entry next = find(application.name()).orElse(Entry.NEW).after(application, others, now.minus(unsettled));
        if (!put(application.name(), next)
                && entries.removeEldestIf(other -> other.readUntil().plus(IDLE).isBefore(now))) {
            put(application.name(), next);
        }
    }

    /** Records the end of a problem. */
    void record(ProblemEvent change) {
        if (change.type() == ProblemEvent.Type.ENDED) {
            TimelineEvent problem = TimelineEvents.of(change.problem(), false, change.time());
            change(
                    change.application(),
                    entry -> entry.with(entry.timeline()
                            .with(entry.timeline().events().stream()
                                    .filter(problem::overlaps)
                                    .map(open -> open.endedAt(change.time()))
                                    .toList())));
        }
    }

    Optional<Entry> find(String application) {
        return Optional.ofNullable(entries.get(application));
    }

    List<Map.Entry<String, Entry>> all() {
        return entries.entries();
    }

    /** Changes the entry of an application, if it has one. */
    synchronized void change(String application, UnaryOperator<Entry> change) {
        find(application).ifPresent(entry -> put(application, change.apply(entry)));
    }

    /** Shortens a timeline to its part of the share, so that a restless application cannot displace the others. */
    private boolean put(String application, Entry entry) {
        long fair = share.capacity() / (entries.size() + 1);
        Entry fitting = entry;
        while (fitting.timeline().events().size() > MIN_EVENTS && HeapSize.of(fitting) > fair) {
            Timeline longer = fitting.timeline();
            fitting = new Entry(
                    longer.limitedTo(longer.events().size() * 9 / 10),
                    entry.lag(),
                    entry.watchedSince(),
                    entry.readUntil(),
                    entry.unsaved(),
                    entry.archived());
        }
        return entries.tryPut(application, fitting);
    }
}
