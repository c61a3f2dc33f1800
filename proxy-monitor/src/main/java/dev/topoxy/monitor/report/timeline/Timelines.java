package dev.topoxy.monitor.report.timeline;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.limit.SizedValue;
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

    /**
     * The minimum age of a rebalance or an error before it is recorded. Until then, other proxies may report further
     * parts of the event, which can move its start.
     */
    static final Duration UNSETTLED = Duration.ofSeconds(15);

    /**
     * Rebalance events this close together count as the same rebalance. When the observations of one proxy expire, the
     * parts that other proxies saw of a rebalance reappear as an event of their own.
     */
    private static final Duration SAME_REBALANCE = Duration.ofSeconds(30);

    /**
     * The timeline of an application that has not been diagnosed for this long may be dropped to make room for others.
     */
    private static final Duration IDLE = Duration.ofMinutes(1);

    private static final int MIN_EVENTS = 10;

    /**
     * The timeline and the lag of one application.
     *
     * @param measured the timeline with its size, because it is large and rarely changes
     * @param watchedSince time of the first snapshot. Only the saved timeline knows which problems were shown before
     *     that time.
     * @param readUntil events up to this time have been taken from snapshots
     * @param unsaved what the stored copy lacks
     */
    record Entry(
            SizedValue<Timeline> measured,
            DayOfLag lag,
            Optional<Instant> watchedSince,
            Instant readUntil,
            Unsaved unsaved,
            TimelineArchive.State archived) {

        static final Entry NEW = new Entry(
                SizedValue.of(Timeline.EMPTY),
                DayOfLag.UNKNOWN,
                Optional.empty(),
                Instant.EPOCH,
                Unsaved.NOTHING,
                TimelineArchive.State.UNREAD);

        Timeline timeline() {
            return measured.value();
        }

        private SizedValue<Timeline> measure(Timeline next) {
            return next.equals(timeline()) ? measured : SizedValue.of(next);
        }

        private Entry shortened() {
            return withSaved(timeline().limitedTo(timeline().events().size() * 9 / 10));
        }

        /** Returns a copy with a timeline that has nothing new for the store. */
        private Entry withSaved(Timeline next) {
            return new Entry(measure(next), lag, watchedSince, readUntil, unsaved, archived);
        }

        private Entry with(Timeline next) {
            return new Entry(
                    measure(next),
                    lag,
                    watchedSince,
                    readUntil,
                    unsaved.and(Unsaved.between(timeline(), next)),
                    archived);
        }

        Entry with(Unsaved changes, TimelineArchive.State state) {
            return new Entry(measured, lag, watchedSince, readUntil, changes, state);
        }

        Entry with(Timeline more, DayOfLag moreLag, Instant now) {
            return new Entry(
                    measure(timeline().with(more).at(now)),
                    lag.with(moreLag, now),
                    watchedSince,
                    readUntil,
                    unsaved,
                    archived);
        }

        /**
         * Returns a copy with the events of a snapshot added. Rebalances, errors and jumps of offsets are only added if
         * they started by the given time.
         */
        Entry after(Application application, List<TimelineEvent> others, Instant until) {
            Instant now = application.time();
            List<TimelineEvent> settled = TimelineEvents.of(application).stream()
                    .filter(event -> !event.time().isAfter(until))
                    .filter(event -> event.last().isAfter(readUntil) || !isEcho(event))
                    .toList();
            Instant watched = watchedSince.filter(now::isAfter).orElse(now);
            Timeline next = timeline()
                    .with(settled)
                    .with(others.stream()
                            .map(event -> event.type().lasts() ? event.notBefore(watched) : event)
                            .toList())
                    .at(now);
            OptionalLong records = application.lag();
            DayOfLag current =
                    records.isPresent() ? DayOfLag.of(now, List.of((float) records.getAsLong())) : DayOfLag.UNKNOWN;
            Unsaved changes = unsaved.and(Unsaved.between(timeline(), next)).and(Unsaved.between(lag, current));
            return new Entry(measure(next), lag.with(current, now), Optional.of(watched), until, changes, archived);
        }

        /**
         * Returns whether an old event must not be added again: it was dropped earlier for lack of room, or is part of
         * a rebalance that the timeline already has.
         */
        private boolean isEcho(TimelineEvent event) {
            return timeline().events().stream().noneMatch(event::overlaps)
                    && (!event.last().isAfter(timeline().omittedUntil())
                            || timeline().events().stream().anyMatch(known -> includes(known, event)));
        }

        private static boolean includes(TimelineEvent known, TimelineEvent event) {
            return known.type().isRebalance()
                    && (event.type() == known.type() || event.type() == Category.REBALANCE)
                    && known.isWithin(SAME_REBALANCE, event);
        }
    }

    private final HeapShare share;
    private final BoundedMap<String, Entry> entries;

    /** Creates empty timelines that stay within the given memory budget. */
    Timelines(HeapShare share, LongSupplier nanoTime) {
        this.share = share;
        this.entries = new BoundedMap<>(share, Timeline.LENGTH, nanoTime);
    }

    /**
     * Records the events and the lag in a snapshot of an application.
     *
     * @param others the events for the application's topology version and its open problems
     * @param unsettled the minimum age of an event. Younger events are left for a later call.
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
            change(change.application(), entry -> entry.with(entry.timeline().withEndOf(problem)));
        }
    }

    /**
     * Returns the timeline of an application for a user, and notes that its entries have been shown. Returns empty if
     * the application has no timeline in memory.
     *
     * @param stored may have entries that have not been merged yet
     * @param found events that may have happened since the last diagnosis
     */
    synchronized Optional<Timeline> show(String application, Timeline stored, List<TimelineEvent> found) {
        return find(application).map(entry -> {
            Entry merged = entry.withSaved(entry.timeline().with(stored));
            Entry complete = merged.with(merged.timeline().with(found));
            Timeline shown = complete.timeline().shown();
            Timeline shownBefore = complete.timeline().without(event -> !event.equals(event.shown()));
            boolean isUrgent = complete.unsaved() == Unsaved.EVENTS && shownBefore.lacksShown(shown);
            put(
                    application,
                    complete.withSaved(shown)
                            .with(isUrgent ? Unsaved.SHOWN_ENTRIES : complete.unsaved(), entry.archived()));
            return shown;
        });
    }

    Optional<Entry> find(String application) {
        return entries.find(application);
    }

    List<Map.Entry<String, Entry>> all() {
        return entries.entries();
    }

    /** Changes the entry of an application, if it has one. */
    synchronized void change(String application, UnaryOperator<Entry> change) {
        find(application).ifPresent(entry -> put(application, change.apply(entry)));
    }

    /**
     * Keeps an entry, and shortens its timeline to an equal part of the memory budget, so that an application with many
     * events cannot displace the others. Returns false if there is no room.
     */
    private boolean put(String application, Entry entry) {
        long fair = share.capacity() / (entries.size() + 1);
        Entry fitting = entry;
        while (fitting.timeline().events().size() > MIN_EVENTS && HeapSize.of(fitting) > fair) {
            fitting = fitting.shortened();
        }
        return entries.tryPut(application, fitting);
    }
}
