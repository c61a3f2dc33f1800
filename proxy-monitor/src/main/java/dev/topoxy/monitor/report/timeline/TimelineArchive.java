package dev.topoxy.monitor.report.timeline;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.WriteRateLimit;
import dev.topoxy.monitor.report.timeline.Timelines.Entry;
import dev.topoxy.monitor.share.fleet.RecordBytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.LoggerFactory;

/**
 * Saves the {@link Timelines} of applications in the store for topology descriptions, so that the timelines survive a
 * restart. Several proxies may write the same timeline. Each proxy merges the stored timeline into its own, and only
 * writes if the stored timeline lacks something. Thread-safe.
 */
final class TimelineArchive {

    /**
     * The time between two writes of a timeline that keeps changing. Together with {@link Timelines#UNSETTLED} and the
     * interval of the diagnosis, it keeps what a crash loses below a minute.
     */
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(25);

    /**
     * The time between two writes to a shared store that only add {@link Unsaved#DETAILS}. Every proxy fetches each
     * write, and those that watch the application know the details anyway.
     */
    private static final Duration SHARED_DETAILS_INTERVAL = Duration.ofMinutes(30);

    /** The time in which the limit on new timelines gains one more write. */
    private static final Duration FIRST_WRITE_INTERVAL = Duration.ofSeconds(10);

    private static final Duration RETRY = Duration.ofSeconds(30);
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(TimelineArchive.class), Duration.ofHours(1));

    /**
     * The stored timeline and lag of one application. The component names are the stored format, so do not rename them.
     */
    record Document(Timeline timeline, Instant time, List<Float> lag) {

        private static final Document NONE = new Document(Timeline.EMPTY, Instant.EPOCH, List.of());

        Document {
            if (timeline.events().size() > 10 * Timeline.MAX_EVENTS) {
                throw new IllegalArgumentException("Too many events");
            }
        }

        byte[] toBytes() throws IOException {
            return RecordBytes.of(this);
        }

        Entry addTo(Entry entry, Instant now) {
            return entry.with(timeline.at(now), DayOfLag.of(time, lag), now);
        }

        Unsaved unsavedIn(Entry entry) {
            return Unsaved.between(timeline, entry.timeline())
                    .and(Unsaved.between(DayOfLag.of(time, lag), entry.lag()));
        }
    }

    /**
     * The state of the synchronization between a timeline in memory and its stored copy.
     *
     * @param revision the revision of the stored copy that has been merged into the timeline
     * @param writtenAt when any proxy wrote that copy, or {@link Instant#EPOCH} if there is none
     * @param writes counts the writes of all proxies
     */
    record State(OptionalLong revision, Instant writtenAt, WriteRateLimit writes) {

        static final State UNREAD =
                new State(OptionalLong.empty(), Instant.EPOCH, new WriteRateLimit(12, WRITE_INTERVAL, Instant.EPOCH));

        boolean isStored() {
            return !writtenAt.equals(Instant.EPOCH);
        }

        State after(long newRevision, Document stored, Instant now) {
            return new State(OptionalLong.of(newRevision), stored.time(), writes.used(now));
        }
    }

    private final Timelines timelines;
    private final GroupRecords store;
    private final InstantSource clock;
    private final TaskQueue queue;

    private volatile Instant failedAt = Instant.EPOCH;
    private volatile Instant nextSweep;

    /**
     * Limits the writes of new timelines, because clients could invent enough groups to fill the store. The store keeps
     * a timeline for a day, so a day's writes may all happen at once, as they do at a gateway's first start.
     */
    private volatile WriteRateLimit firstWrites = new WriteRateLimit(
            Math.toIntExact(Timeline.LENGTH.dividedBy(FIRST_WRITE_INTERVAL)), FIRST_WRITE_INTERVAL, Instant.EPOCH);

    TimelineArchive(Timelines timelines, GroupRecords store, InstantSource clock, TaskQueue queue) {
        this.timelines = timelines;
        this.store = store;
        this.clock = clock;
        this.queue = queue;
        // Choose a random time, so that proxies that start together do not all remove the same expired timelines.
        nextSweep = clock.instant().plusSeconds(ThreadLocalRandom.current().nextLong(60, SWEEP_INTERVAL.toSeconds()));
        timelines
                .all()
                .forEach(each -> timelines.change(each.getKey(), entry -> entry.with(entry.unsaved(), State.UNREAD)));
    }

    boolean isFor(GroupRecords other) {
        return store == other;
    }

    /** Reads and writes the changed timelines in the background. Does not block. */
    synchronized void update() {
        Instant now = clock.instant();
        if (!queue.isIdle()
                || !store.isLoaded()
                || Duration.between(failedAt, now).abs().compareTo(RETRY) < 0) {
            return;
        }
        Duration detailsInterval = detailsInterval();
        List<String> due = timelines.all().stream()
                .filter(each -> !isRead(each.getKey(), each.getValue()) || isDue(each.getValue(), detailsInterval, now))
                .map(Map.Entry::getKey)
                .toList();
        if (!due.isEmpty() || now.isAfter(nextSweep)) {
            queue.execute(() -> exchange(due, false));
        }
    }

    /** Writes all timelines once more, as far as that is possible within five seconds. */
    void close() {
        List<String> unsavedFirst = timelines.all().stream()
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparing(Entry::unsaved).reversed()))
                .map(Map.Entry::getKey)
                .toList();
        if (store.isLoaded() && !unsavedFirst.isEmpty()) {
            queue.executeAndWait(() -> exchange(unsavedFirst, true), CLOSE_TIMEOUT);
        }
    }

    private boolean isRead(String application, Entry entry) {
        return entry.archived().revision().equals(OptionalLong.of(store.revision(application)));
    }

    /** Returns the time between two writes of details. It grows so that all timelines cause one such write a second. */
    private Duration detailsInterval() {
        long changing = timelines.all().stream()
                .filter(each -> each.getValue().unsaved() == Unsaved.DETAILS
                        && each.getValue().archived().isStored())
                .count();
        Duration shortest = store.isShared() ? SHARED_DETAILS_INTERVAL : WRITE_INTERVAL;
        return Duration.ofSeconds(Math.max(shortest.toSeconds(), changing));
    }

    private boolean isDue(Entry entry, Duration detailsInterval, Instant now) {
        State state = entry.archived();
        return switch (entry.unsaved()) {
            case NOTHING -> false;
            case DETAILS ->
                state.isStored()
                        && Duration.between(state.writtenAt(), now).abs().compareTo(detailsInterval) >= 0;
            case EVENTS -> state.writes().permits(now) && (state.isStored() || firstWrites.permits(now));
            // A diagnosis adds entries at most every few seconds, and few applications are being looked at.
            case SHOWN_ENTRIES -> state.isStored() || firstWrites.permits(now);
        };
    }

    private void exchange(List<String> applications, boolean closing) {
        try {
            // Read all timelines before the first write, so that a proxy without permission to write can still read.
            for (String application : applications) {
                merge(application);
            }
            Duration detailsInterval = detailsInterval();
            for (String application : applications) {
                Optional<Entry> entry = timelines.find(application);
                if (entry.isPresent() && (closing || isDue(entry.get(), detailsInterval, clock.instant()))) {
                    write(application, entry.get());
                }
            }
            if (clock.instant().isAfter(nextSweep)) {
                nextSweep = clock.instant().plus(SWEEP_INTERVAL);
                store.removeBefore(clock.instant().minus(Timeline.LENGTH));
            }
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
    }

    private void merge(String application) throws IOException {
        if (timelines
                .find(application)
                .filter(entry -> !isRead(application, entry))
                .isPresent()) {
            long revision = store.revision(application);
            Document stored = read(application);
            Instant now = clock.instant();
            timelines.change(
                    application,
                    entry -> stored.addTo(entry, now)
                            .with(stored.unsavedIn(entry), entry.archived().after(revision, stored, now)));
        }
    }

    private void write(String application, Entry entry) throws IOException {
        Instant now = clock.instant();
        Document document = new Document(entry.timeline(), now, entry.lag().until(now));
        boolean isFirst = !entry.archived().isStored();
        if (document.timeline().at(now).events().isEmpty()
                && (isFirst || document.lag().isEmpty())) {
            timelines.change(application, current -> current.with(document.unsavedIn(current), current.archived()));
            return;
        }
        long revision = store.write(application, document.toBytes());
        timelines.change(
                application,
                current -> current.with(
                        document.unsavedIn(current), current.archived().after(revision, document, now)));
        if (isFirst) {
            firstWrites = firstWrites.used(now);
        }
    }

    /** Reads a stored timeline. Damaged data counts as an empty timeline, and is replaced by the next write. */
    private Document read(String application) throws IOException {
        return store.read(application)
                .flatMap(bytes -> RecordBytes.read(bytes, Document.class))
                .orElse(Document.NONE);
    }

    /** Returns an entry merged with the stored timeline, or empty if the store cannot be read now. May block. */
    Optional<Entry> complete(String application, Entry entry) {
        try {
            if (store.isLoaded()) {
                return Optional.of(
                        isRead(application, entry) ? entry : read(application).addTo(entry, clock.instant()));
            }
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
        return Optional.empty();
    }

    private void failed(Exception cause) {
        failedAt = clock.instant();
        log.warn(
                cause.getClass().getName(),
                "Cannot keep the timelines of applications in the description store, so they may not survive a restart."
                        + " Retrying: {}",
                cause.toString());
    }
}
