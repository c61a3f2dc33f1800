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
 * Recovers two things that the traffic cannot show after a start of this proxy: which groups had already stopped, and
 * since when their records have been waiting. Both normally come from the state that the monitor saved before the
 * restart. The brokers are asked for whatever the saved state lacks. One thread uses this class.
 */
final class ProgressRecovery {

    private record Restored(SavedProgress progress, Instant savedAt) {

        Candidate candidate() {
            Source withOffsets = progress.isShareGroup() ? Source.CHECKPOINT_OF_SHARE_GROUP : Source.CHECKPOINT;
            // For a periodic job, use the end of its last run. A later time would look like another run.
            Instant lastSeen = progress.job().map(SavedProgress.Job::seenAt).orElse(savedAt);
            return new Candidate(progress.commits() ? withOffsets : Source.SEEN, lastSeen);
        }
    }

    private final OffsetTracker tracker;
    private final Fleet fleet;
    private final Mode mode;

    /** The saved progress of the groups whose current offsets are not known yet. */
    private final BoundedMap<String, Restored> restored;

    private volatile boolean hasLooked;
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

    /**
     * Returns the saved progress of a group whose offsets are still unknown. It must be saved again, or another restart
     * would lose it.
     */
    Optional<SavedProgress> unused(String group) {
        return restored.find(group).map(Restored::progress);
    }

    /** Adds the saved state of a group, and the record ages that the brokers have returned, to the group's progress. */
    void complete(String group, GroupProgress progress) {
        unused(group).ifPresent(saved -> progress.restore(saved, tracker.now()));
        progress.addPast(
                tracker.arrivals().take(group).stream().map(WaitingRecords::of).toList());
        restored.remove(group);
    }

    /**
     * Asks the brokers for the age of waiting records, but only in the first minutes after the start. Records that wait
     * later have arrived while a proxy was watching, unless a group reads a topic from its beginning. In that case, the
     * timestamps of the records say nothing about how late the group is.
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
     * Looks once for stopped groups, as soon as the running groups have had time to connect and the other proxies have
     * reported their groups. A sidecar only finds stopped groups if it has a description store of its own.
     *
     * @param observed returns the groups that this proxy or another one already monitors
     */
    void lookForStoppedGroups(Checkpoints checkpoints, Supplier<Set<String>> observed) {
        // With a description store, the saved state names the groups that used this proxy. The groups that still run
        // send a heartbeat soon, so a shorter wait is enough.
        DiagnosisTimeouts toConnect = checkpoints.hasStore() ? DiagnosisTimeouts.HEARTBEAT : DiagnosisTimeouts.RESTART;
        if (hasLooked
                || !toConnect.isOverAfter(uptime())
                || (checkpoints.hasStore() && !checkpoints.hasRestoredAll())
                || fleet.whyGroupsAreMissing().isPresent()) {
            return;
        }
        Set<String> known = observed.get();
        // Skip groups whose consumers assign their own partitions. They may be running, and are only recognized at
        // their next commit.
        restored.entries().stream()
                .filter(each -> each.getValue().progress.hasHadMembers() && !known.contains(each.getKey()))
                .forEach(each ->
                        tracker.stopped().add(each.getKey(), each.getValue().candidate()));
        if (listsGroups(checkpoints)) {
            tracker.stopped().addListed(tracker.now().toInstant(0), known::contains);
        }
        hasLooked = true;
    }

    private boolean listsGroups(Checkpoints checkpoints) {
        return listsGroups && mode == Mode.GATEWAY && !checkpoints.hasStore();
    }

    /** Returns why groups that had stopped before this proxy started may be missing. Any thread may call this method. */
    Optional<String> whyStoppedGroupsAreMissing(Checkpoints checkpoints, Supplier<Set<String>> observed) {
        boolean willLook = !hasLooked
                && (listsGroups(checkpoints)
                        || (checkpoints.restoresAll()
                                && checkpoints.hasStore()
                                && (!checkpoints.hasRestoredAll() || restored.size() > 0)));
        if (willLook || tracker.stopped().isSearching(observed)) {
            return Optional.of("Topoxy has yet to find the applications that stopped before it started."
                    + tracker.nothingSeen()
                            .whyUnknown()
                            .map(reason -> " " + reason)
                            .orElse(""));
        }
        return tracker.stopped().hasLeftOut()
                ? Optional.of("Some groups that stopped before Topoxy started are missing until they run again."
                        + " With the file or kafka store, Topoxy remembers its applications.")
                : Optional.empty();
    }
}
