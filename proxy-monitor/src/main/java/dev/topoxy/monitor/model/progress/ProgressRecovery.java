package dev.topoxy.monitor.model.progress;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.OffsetTracker;
import dev.topoxy.monitor.observe.offset.StoppedGroups.Candidate;
import dev.topoxy.monitor.observe.offset.StoppedGroups.Source;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Recovers, after a start of this proxy, what the traffic cannot show: which groups had already stopped, and since when
 * their records wait. The checkpoints that were saved before the restart tell both. The brokers are asked for whatever
 * the checkpoints lack. One thread uses this class.
 */
final class ProgressRecovery {

    private record Restored(SavedProgress progress, Instant savedAt) {

        Candidate candidate() {
            Source withOffsets = progress.isShareGroup() ? Source.CHECKPOINT_OF_SHARE_GROUP : Source.CHECKPOINT;
            // A later time would look like another run of a job.
            Instant lastSeen = progress.job().map(SavedProgress.Job::seenAt).orElse(savedAt);
            return new Candidate(progress.commits() ? withOffsets : Source.SEEN, lastSeen);
        }
    }

    private final OffsetTracker tracker;
    private final Fleet fleet;
    private final Mode mode;

    /** The checkpoints of the groups that have no progress yet. */
    private final BoundedMap<String, Restored> restored;

    private boolean hasLooked;
    private volatile boolean listsGroups = true;

    ProgressRecovery(OffsetTracker tracker, Fleet fleet, Mode mode, HeapShare share, ModelClock clock) {
        this.tracker = tracker;
        this.fleet = fleet;
        this.mode = mode;
        restored = new BoundedMap<>(share, DiagnosisTimeouts.BEFORE_START.duration(), clock::nanoTime);
    }

    void doNotListGroups() {
        listsGroups = false;
    }

    void restore(String group, SavedProgress saved, Instant savedAt) {
        restored.tryPutQuietly(group, new Restored(saved, savedAt));
    }

    /** Returns the checkpoint of a group whose offsets are still unknown, so that it is not lost by another restart. */
    Optional<SavedProgress> unused(String group) {
        return Optional.ofNullable(restored.get(group)).map(Restored::progress);
    }

    /** Gives the progress of a group what has become known about its past. */
    void complete(String group, GroupProgress progress) {
        unused(group).ifPresent(saved -> progress.restore(saved, tracker.now()));
        progress.addPast(
                tracker.arrivals().take(group).stream().map(WaitingRecords::of).toList());
        restored.remove(group);
    }

    /**
     * Asks the brokers for the age of records. Later on, a proxy has seen them arrive, unless a group reads a topic from
     * its start. Their timestamps then say nothing about how late the group is.
     */
    void askForAges(String group, GroupProgress.Result result) {
        if (!DiagnosisTimeouts.WAITING.isOverAfter(uptime().dividedBy(2)) && !tracker.isOnlyListed(group)) {
            tracker.arrivals().request(group, result.undated().get());
        }
    }

    private Duration uptime() {
        return Duration.ofMillis(tracker.now().millis());
    }

    /**
     * Looks once for stopped groups, as soon as running ones have connected and other proxies have named theirs. A sidecar
     * only does if it has a store of its own.
     *
     * @param observed returns the groups that this proxy or another one already follows
     */
    void lookForStoppedGroups(Checkpoints checkpoints, Supplier<Set<String>> observed) {
        // A store names the groups that used this proxy, and those that still do send a heartbeat soon.
        DiagnosisTimeouts toConnect = checkpoints.hasStore() ? DiagnosisTimeouts.HEARTBEAT : DiagnosisTimeouts.RESTART;
        if (hasLooked
                || !toConnect.isOverAfter(uptime())
                || (checkpoints.hasStore() && !checkpoints.hasRestoredAll())
                || fleet.whyGroupsAreMissing().isPresent()) {
            return;
        }
        hasLooked = true;
        Set<String> known = observed.get();
        // Without members, a group that runs only shows itself at its next commit.
        restored.entries().stream()
                .filter(each -> each.getValue().progress.hasHadMembers() && !known.contains(each.getKey()))
                .forEach(each ->
                        tracker.stopped().add(each.getKey(), each.getValue().candidate()));
        if (listsGroups && mode == Mode.GATEWAY && !checkpoints.hasStore()) {
            tracker.stopped().addListed(tracker.now().toInstant(0), known::contains);
        }
    }
}
