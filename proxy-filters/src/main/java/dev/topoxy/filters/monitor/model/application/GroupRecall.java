package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.monitor.observe.group.GroupRegistry;
import dev.topoxy.filters.monitor.observe.offset.Arrivals.Arrival;
import dev.topoxy.filters.monitor.observe.offset.OffsetTracker;
import dev.topoxy.filters.monitor.observe.offset.StoppedGroups;
import dev.topoxy.filters.monitor.observe.offset.StoppedGroups.Candidate;
import dev.topoxy.filters.monitor.observe.offset.StoppedGroups.Source;
import dev.topoxy.filters.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.filters.monitor.share.fleet.Fleet;
import dev.topoxy.filters.monitor.share.fleet.Mode;
import dev.topoxy.filters.support.ModelClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Learns again what was known about the offsets of groups before this proxy started: which groups have stopped, and since
 * when records wait. Checkpoints tell both. The brokers are asked for what they lack. One thread uses it.
 */
final class GroupRecall {

    /** The default of {@code offsets.retention.minutes}. */
    private static final Duration RECALLED_FOR = Duration.ofDays(7);

    private record Restored(SavedProgress progress, Instant savedAt) {

        Candidate candidate() {
            Source withOffsets = progress.isShareGroup() ? Source.CHECKPOINT_OF_SHARE_GROUP : Source.CHECKPOINT;
            Source withMembers = progress.commits() ? withOffsets : Source.SEEN;
            return new Candidate(
                    progress.hasHadMembers() ? withMembers : Source.CHECKPOINT_WITHOUT_MEMBERS, lastSeen());
        }

        /** A later time would look like another run of a job. */
        Instant lastSeen() {
            return progress.job().map(SavedProgress.Job::seenAt).orElse(savedAt);
        }
    }

    private final OffsetTracker tracker;
    private final Fleet fleet;
    private final Mode mode;

    /** The checkpoints of the groups that have no progress yet. */
    private final BoundedMap<String, Restored> restored;

    private boolean hasLooked;
    private volatile boolean listsGroups = true;

    GroupRecall(OffsetTracker tracker, Fleet fleet, Mode mode, HeapShare share, ModelClock clock) {
        this.tracker = tracker;
        this.fleet = fleet;
        this.mode = mode;
        restored = new BoundedMap<>(share, Patience.BEFORE_START.duration(), clock::nanoTime);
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
        addPast(group, tracker.arrivals().take(group), progress);
        restored.remove(group);
    }

    /** Like {@link #complete}, for a reader's copy of the progress. Changes nothing else. Thread-safe. */
    void completeCopy(String group, GroupProgress progress) {
        addPast(group, tracker.arrivals().peek(group), progress);
    }

    private void addPast(String group, List<Arrival> arrivals, GroupProgress progress) {
        unused(group).ifPresent(saved -> progress.restore(saved, tracker.now()));
        progress.addPast(arrivals.stream().map(WaitingRecords::of).toList());
    }

    /**
     * Asks the brokers for the age of records. Later on, a proxy has seen them arrive, unless a group reads a topic from
     * its start. Their timestamps then say nothing about how late the group is.
     */
    void askForAges(String group, GroupProgress.Result result) {
        if (!Patience.WAITING.isOverAfter(uptime().dividedBy(2)) && !tracker.isOnlyListed(group)) {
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
     * @param troubled the groups that had problems before the start
     */
    void lookForStoppedGroups(
            GroupCatalog groups, Checkpoints checkpoints, Supplier<Set<String>> observed, Set<String> troubled) {
        // A store names the groups that used this proxy, and those that still do send a heartbeat soon.
        Patience toConnect = checkpoints.hasStore() ? Patience.HEARTBEAT : Patience.RESTART;
        if (hasLooked || !toConnect.isOverAfter(uptime()) || !groups.isLoaded() || !checkpoints.restoresAll()) {
            return;
        }
        if (fleet.whyGroupsAreMissing().isPresent()) {
            return;
        }
        hasLooked = true;
        Instant start = tracker.now().wall().minus(uptime());
        Set<String> known = observed.get();
        Map<String, Candidate> candidates = new HashMap<>();
        if (mode != Mode.SIDECAR) {
            described(groups, start)
                    .forEach(each -> candidates.put(each.groupId(), new Candidate(Source.SEEN, each.lastSeen())));
        }
        for (Map.Entry<String, Restored> each : restored.entries()) {

            // Without members, a group that runs only shows itself at its next commit.
            if (each.getValue().progress.hasHadMembers() || troubled.contains(each.getKey())) {
                candidates.put(each.getKey(), each.getValue().candidate());
            }
        }
        candidates.keySet().removeAll(known);
        tracker.stopped().add(candidates);
        if (listsGroups && mode == Mode.GATEWAY && !checkpoints.hasStore()) {
            tracker.stopped().addListed(start, known::contains);
        }
    }

    /** Earlier releases and plugins keep no checkpoints. */
    private static Stream<GroupSummary> described(GroupCatalog groups, Instant start) {
        return groups.allIds().stream()
                .filter(id -> !GroupRegistry.isSingleUse(id))
                .flatMap(id -> groups.summary(id).stream())
                .filter(each ->
                        each.lastSeen().isBefore(start) && each.lastSeen().isAfter(start.minus(RECALLED_FOR)))
                .sorted(Comparator.comparing(GroupSummary::lastSeen).reversed())
                .limit(StoppedGroups.MAX_GROUPS);
    }
}
