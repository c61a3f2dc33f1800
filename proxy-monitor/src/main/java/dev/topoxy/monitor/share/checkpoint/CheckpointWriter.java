package dev.topoxy.monitor.share.checkpoint;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.support.WriteRateLimit;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.share.checkpoint.CheckpointSections.Checkpoint;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * Writes a checkpoint for each application to the description store, which is Topoxy's persistent storage. A checkpoint
 * is the state that the monitor needs again after a restart; it is unrelated to the checkpoint files of Kafka Streams.
 *
 * <p>A changed checkpoint is written every five minutes, sooner on request, and when the proxy stops. Only the thread
 * that diagnoses applications may start writes.
 */
final class CheckpointWriter {

    private static final Duration INTERVAL = Duration.ofMinutes(5);

    /** The first interval is shorter. Otherwise, a proxy that crashes every minute would never save anything. */
    private static final Duration FIRST_INTERVAL = Duration.ofSeconds(40);

    /** An unchanged checkpoint is written again after this time, so that it does not expire. */
    private static final Duration RENEWAL = Duration.ofDays(1);

    static final Duration RETRY = Duration.ofSeconds(30);
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(6);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    /** Bounds the checkpoints that wait in memory. */
    private static final int MAX_BATCH = 100;

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(CheckpointWriter.class), Duration.ofHours(1));

    /**
     * What has been written to the description store for one application, and when the next write is due.
     *
     * @param content the hash of the checkpoint that was last written
     * @param revision the checkpoint's revision at {@code checkedAt}. It changes when another proxy writes the
     *     checkpoint.
     * @param hurries limits the rate of urgent writes, which happen between the regular writes
     */
    private record State(
            int content,
            Instant writtenAt,
            long revision,
            Instant checkedAt,
            boolean isUrgent,
            WriteRateLimit hurries) {

        static final State NEW =
                new State(0, Instant.EPOCH, 0, Instant.EPOCH, false, new WriteRateLimit(12, INTERVAL, Instant.EPOCH));

        boolean isNew() {
            return writtenAt.equals(Instant.EPOCH);
        }

        boolean isDue(Instant now) {
            return (isUrgent && hurries.permits(now)) || hasPassed(INTERVAL, checkedAt, now);
        }

        boolean has(Checkpoint checkpoint) {
            return isNew()
                    ? checkpoint.sections().isEmpty()
                    : content == checkpoint.contentHash() && !hasPassed(RENEWAL, writtenAt, checkpoint.time());
        }

        State urgent() {
            return new State(content, writtenAt, revision, checkedAt, true, hurries);
        }

        State checked(long stored, Instant now) {
            return new State(content, writtenAt, stored, now, false, isUrgent ? hurries.used(now) : hurries);
        }

        State written(Checkpoint checkpoint, long stored) {
            return new State(checkpoint.contentHash(), checkpoint.time(), stored, checkedAt, isUrgent, hurries);
        }
    }

    private final CheckpointSections sections;
    private final BoundedMap<String, State> states;
    private final ModelClock clock;
    private final TaskQueue queue;

    /** Limits the writes for new groups, because clients could invent enough groups to fill the description store. */
    private WriteRateLimit firstWrites = new WriteRateLimit(1_000, Duration.ofMinutes(1), Instant.EPOCH);

    private volatile Instant failedAt = Instant.EPOCH;
    private Instant sweptAt;

    CheckpointWriter(CheckpointSections sections, HeapShare share, TaskRunner runner) {
        this.sections = sections;
        clock = runner.clock();
        states = new BoundedMap<>(share, Duration.ofHours(1), clock::nanoTime);
        queue = runner.newQueue("checkpoints");
        sweptAt = clock.instant().minus(SWEEP_INTERVAL).plus(INTERVAL);
    }

    private static boolean hasPassed(Duration time, Instant since, Instant now) {
        return Duration.between(since, now).abs().compareTo(time) >= 0;
    }

    private State stateOf(String application) {
        return states.find(application).orElse(State.NEW);
    }

    /** Forgets which checkpoints were written, because the description store may no longer have them. */
    void forgetWrites() {
        states.clear();
    }

    /**
     * Records a checkpoint that was read from the description store, so that it is only rewritten if it changes or was
     * final.
     */
    void found(Checkpoint checkpoint, long revision) {
        Instant checkedAt = clock.instant().minus(INTERVAL).plus(FIRST_INTERVAL);
        State state = State.NEW.written(checkpoint, revision).checked(revision, checkedAt);
        states.tryPutQuietly(checkpoint.application(), state);
    }

    void hurry(String application) {
        states.compute(application, known -> known == null ? null : known.urgent());
    }

    /** Takes the checkpoints that are due, and writes them in the background. */
    void writeDue(GroupRecords store, List<String> known) {
        Instant now = clock.instant();
        if (!queue.isIdle() || !hasPassed(RETRY, failedAt, now)) {
            return;
        }
        List<Packed<Checkpoint>> batch = new ArrayList<>();
        for (String application : urgentFirst(known)) {
            if (batch.size() < MAX_BATCH && stateOf(application).isDue(now)) {
                takeIfNeeded(store, application, now).map(Packed::of).ifPresent(batch::add);
            }
        }
        if (!batch.isEmpty()) {
            queue.execute(() -> writeBatch(store, batch));
        } else if (hasPassed(SWEEP_INTERVAL, sweptAt, now)) {
            sweptAt = now;
            queue.execute(() -> attempt(() -> store.removeBefore(now.minus(RetentionPeriods.BEYOND_OFFSETS))));
        }
    }

    private void writeBatch(GroupRecords store, List<Packed<Checkpoint>> batch) {
        boolean works = true;
        for (Packed<Checkpoint> packed : batch) {
            Checkpoint each = packed.get();
            works = works && attempt(() -> write(store, each));
            if (!works) {
                hurry(each.application());
            }
        }
    }

    /**
     * Returns the applications with an urgent write, followed by the known applications. The former may no longer be
     * known: an application can vanish when its last problem ends, and that end must still be saved.
     */
    private Set<String> urgentFirst(List<String> known) {
        Set<String> all = new LinkedHashSet<>();
        states.entries().stream().filter(each -> each.getValue().isUrgent).forEach(each -> all.add(each.getKey()));
        all.addAll(known);
        return all;
    }

    private Optional<Checkpoint> takeIfNeeded(GroupRecords store, String application, Instant now) {
        State state = stateOf(application);
        if (state.equals(State.NEW) && !firstWrites.permits(now)) {
            return Optional.empty();
        }
        long revision = store.revision(application);
        // All proxies of an application have the same state, so skip a regular write if another proxy has made one.
        boolean otherHasWritten = !state.isNew() && !state.isUrgent && revision != state.revision;
        Optional<Checkpoint> needed = otherHasWritten
                ? Optional.empty()
                : Optional.of(sections.take(application, now)).filter(taken -> !state.has(taken));
        if (state.isNew() && needed.isEmpty()) {
            return needed;
        }
        firstWrites = state.equals(State.NEW) ? firstWrites.used(now) : firstWrites;
        return states.tryPutQuietly(application, state.checked(revision, now)) ? needed : Optional.empty();
    }

    /**
     * Writes the checkpoints that have changed, and then those that only become final. Blocks for a few seconds at most.
     * No later write follows.
     *
     * @param isFinal selects the applications that no other proxy observes
     */
    void writeAll(GroupRecords store, List<String> known, Predicate<String> isFinal) {
        queue.executeAndWait(
                () -> attempt(() -> {
                    List<String> unchanged = new ArrayList<>();
                    for (String application : urgentFirst(known)) {
                        Checkpoint checkpoint = sections.take(application, clock.instant());
                        if (!stateOf(application).has(checkpoint)) {
                            write(store, isFinal.test(application) ? checkpoint.asFinal() : checkpoint);
                        } else if (!checkpoint.sections().isEmpty() && isFinal.test(application)) {
                            unchanged.add(application);
                        }
                    }
                    for (String application : unchanged) {
                        write(store, sections.take(application, clock.instant()).asFinal());
                    }
                }),
                CLOSE_TIMEOUT);
        queue.close();
    }

    private void write(GroupRecords store, Checkpoint checkpoint) throws IOException {
        long revision = store.write(checkpoint.application(), checkpoint.bytes());
        states.compute(checkpoint.application(), known -> known == null ? null : known.written(checkpoint, revision));
    }

    private interface StoreAccess {
        void run() throws IOException;
    }

    /** Returns whether the access has succeeded. */
    private boolean attempt(StoreAccess access) {
        try {
            access.run();
            return true;
        } catch (IOException | RuntimeException e) {
            failedAt = clock.instant();
            log.warn(
                    e.getClass().getName(),
                    "Cannot keep what is known about applications in the description store, so their problems may not survive a restart. Retrying: {}",
                    e.toString());
            return false;
        }
    }
}
