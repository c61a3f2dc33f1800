package dev.topoxy.filters.coordinator.version;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.coordinator.version.RunningVersionChoice.Evidence;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroupView;
import dev.topoxy.filters.support.Failures;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyMatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.LoggerFactory;

/**
 * Keeps the topology history of applications whose clients cannot push a topology description (KIP-1331). This class
 * compares the topology that proxies observe in the traffic with the group's stored history. It lets
 * {@link RunningVersionChoice} decide whether a new version runs, and writes the result to the description store.
 * Thread-safe.
 *
 * <p>Several proxies may share the description store, so two rules apply. First, {@link #update} only writes on the
 * proxy for which {@link RunningTopologies#isWriter} is true; the other proxies compute the same state only to display
 * it. Second, a write only succeeds if the stored history has not changed since it was read.
 */
public final class TopologyVersions {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(TopologyVersions.class), Duration.ofMinutes(10));

    /**
     * The result of the last comparison for a group.
     *
     * @param inputs a hash of the data that the result was derived from
     * @param revision the state of the description store that the result was derived from
     * @param isStored whether the result's topology is the newest stored version
     * @param refutesPush whether the group has run other topics since the last push than that description has
     */
    private record Known(
            int inputs, Revision revision, ObservedTopologyState state, boolean isStored, boolean refutesPush) {}

    private record Revision(Instant observedAt, Instant pushedAt) {}

    private final RunningTopologies running;
    private final Optional<TopologyHistory> summaries;

    /** Empty if a custom plugin keeps the descriptions, because a plugin only keeps descriptions that clients push. */
    private final Optional<TopologyHistory> store;

    private final BiConsumer<String, DescriptionVersion> listener;
    private final int maxBytes;
    private final InstantSource clock;
    private final BoundedMap<String, Known> known;

    /**
     * Creates the tracker for one cluster. Call {@link #update} to keep the history up to date.
     *
     * @param maxBytes the largest allowed size of a published description, the same as for a push; 0 for no limit
     * @param listener called with the group id and the version whenever this proxy learns that a group has different
     *     topics or a different description
     */
    public TopologyVersions(
            RunningTopologies running,
            Optional<TopologyHistory> history,
            int maxBytes,
            BiConsumer<String, DescriptionVersion> listener,
            HeapShare share,
            InstantSource clock) {
        this.running = running;
        this.summaries = history;
        this.store = history.filter(TopologyHistory::keepsObserved);
        this.maxBytes = maxBytes;
        this.listener = listener;
        this.clock = clock;
        this.known = new BoundedMap<>(share);
    }

    /** Returns empty if there is no store that keeps published descriptions. */
    Optional<TopologyPublisher> publisher() {
        return store.map(history -> new TopologyPublisher(this, history, maxBytes, clock));
    }

    RunningTopologies running() {
        return running;
    }

    /** Returns whether {@link #update} has something to do. Does not block. */
    public boolean needsUpdate() {
        return running.groupIds().stream().anyMatch(this::isDue);
    }

    /** Stores the changes of all running groups. Blocks. A failure is logged, and the next call retries that group. */
    public void update() {
        for (String groupId : running.groupIds()) {
            try {
                if (isDue(groupId)) {
                    refresh(groupId, running.isWriter(groupId));
                }
            } catch (RuntimeException e) {
                log.warn(
                        "update",
                        "Cannot update the versions of group {}. Topoxy will retry. Cause: {}",
                        LogText.quoted(groupId),
                        String.valueOf(Failures.unwrap(e)));
            }
        }
    }

    private boolean isDue(String groupId) {
        Optional<Evidence> evidence = evidence(groupId);
        Known last = known.use(groupId);
        return evidence.isPresent()
                && store.map(TopologyHistory::isLoaded).orElse(true)
                && (last == null || last.inputs != inputs(groupId, evidence));
    }

    private Optional<GroupSummary> summary(String groupId) {
        return summaries.flatMap(history -> history.summary(groupId));
    }

    private Optional<GroupSummary.Observed> observed(String groupId) {
        return summary(groupId).flatMap(GroupSummary::observed);
    }

    private Revision revision(String groupId) {
        return new Revision(
                observed(groupId).map(GroupSummary.Observed::changedAt).orElse(Instant.EPOCH), pushedAt(groupId));
    }

    Instant pushedAt(String groupId) {
        return summary(groupId).map(GroupSummary::storedAt).orElse(Instant.EPOCH);
    }

    /** Returns whether the newest pushed description belongs to the topology that the streams group currently runs. */
    boolean runsPushedVersion(String groupId) {
        return summary(groupId)
                .filter(pushed -> running.runsTopology(groupId, pushed.baseId()))
                .isPresent();
    }

    Optional<Evidence> evidence(String groupId) {
        return running.find(groupId)
                .filter(seen -> seen.assigned().isPresent() && !runsPushedVersion(groupId))
                .map(seen -> {
                    Set<String> members = running.members(groupId);
                    return new Evidence(
                            seen, running.topologyFromMetrics(groupId, members), members, pushedAt(groupId));
                });
    }

    /**
     * Returns a hash of all inputs of {@link RunningVersionChoice}, so that groups without changes can be skipped. The
     * time of the assignment changes whenever the group confirms the assignment. The hash therefore includes only
     * whether that time is later than the stored versions.
     */
    private int inputs(String groupId, Optional<Evidence> evidence) {
        Instant storedAt =
                observed(groupId).map(GroupSummary.Observed::storedAt).orElse(Instant.EPOCH);
        return evidence.map(each -> Objects.hash(
                        revision(groupId),
                        each.seen().assigned(),
                        each.seen().time().isAfter(storedAt),
                        each.seen().time().isAfter(each.pushedAt()),
                        each.seen().leader(),
                        each.seen().subscriptions(),
                        each.seen().topics(),
                        each.fromMetrics(),
                        each.members()))
                .orElse(0);
    }

    ObservedHistory read(String groupId) {
        return store.filter(history -> history.remembers(groupId))
                .flatMap(history -> history.document(groupId))
                .map(GroupDocument::observed)
                .orElse(ObservedHistory.NONE);
    }

    /** Brings the state of a group up to date. After a successful write, reads the stored history again. */
    ObservedTopologyState refresh(String groupId, boolean mayWrite) {
        Optional<Evidence> evidence = evidence(groupId);
        int inputs = inputs(groupId, evidence);
        Instant pushedAt = pushedAt(groupId);
        ObservedHistory history = read(groupId);
        Optional<RunningVersionChoice> choice = evidence.map(each -> new RunningVersionChoice(groupId, each, history));
        ObservedHistory chosen = choice.map(each -> each.history(Optional.empty(), clock.instant()))
                .orElse(history);
        boolean mustWrite = !chosen.equals(history) && mayWrite && store.isPresent();
        Optional<PartialTopology> topology = choice.map(RunningVersionChoice::topology)
                .or(() -> history.newest()
                        .filter(version -> version.storedAt().isAfter(pushedAt))
                        .flatMap(DescriptionVersion::partialTopology));
        var state = new ObservedTopologyState(
                topology,
                chosen.newest().map(DescriptionVersion::storedAt).orElse(Instant.EPOCH),
                replaced(chosen, pushedAt),
                choice.flatMap(RunningVersionChoice::mismatch),
                List.of());
        boolean isStored = chosen.newest()
                .map(DescriptionVersion::storedAt)
                .equals(history.newest().map(DescriptionVersion::storedAt));
        Known before = known.get(groupId);
        // The hash 0 makes the next update() repeat this group, in case the write fails or this call may not write.
        boolean isDone = !mustWrite && (mayWrite || !running.isWriter(groupId));
        boolean refutesPush = !isStored
                && evidence.filter(each -> refutesPush(groupId, each.seen())).isPresent();
        known.put(
                groupId,
                new Known(
                        isDone ? inputs : 0,
                        new Revision(history.changedAt(), pushedAt),
                        state,
                        isStored,
                        refutesPush));
        if (mustWrite && write(groupId, history, chosen)) {
            return refresh(groupId, false);
        }
        if (store.isEmpty()
                && mayWrite
                && (before == null || !before.state.topology().equals(topology))) {
            chosen.newest().ifPresent(version -> listener.accept(groupId, version));
        }
        return state;
    }

    /** Compares the pushed description with a topology that no proxy stores, such as one that bypasses all proxies. */
    private boolean refutesPush(String groupId, SeenTopology seen) {
        return summary(groupId)
                .filter(pushed -> pushed.hasCurrent() && seen.time().isAfter(pushed.storedAt()))
                .flatMap(pushed -> store.flatMap(history -> history.document(groupId)))
                .flatMap(document -> seen.assigned()
                        .map(topology ->
                                TopologyMatch.of(groupId, document.current().description(), topology)))
                .filter(match -> !match.conflicts().isEmpty())
                .isPresent();
    }

    /** Returns false if another proxy has changed the history meanwhile. */
    boolean write(String groupId, ObservedHistory before, ObservedHistory after) {
        if (!store.orElseThrow().replaceObserved(groupId, before, after)) {
            return false;
        }
        if (!before.newest()
                .map(TopologyVersions::lineage)
                .equals(after.newest().map(TopologyVersions::lineage))) {
            after.newest().ifPresent(version -> listener.accept(groupId, version));
        }
        return true;
    }

    private static List<Object> lineage(DescriptionVersion version) {
        return List.of(version.id(), version.partialTopology().map(each -> List.of(each.inputs(), each.outputs())));
    }

    /**
     * Returns the version that the newest version has replaced. Empty if there is none, or if the newest version is a
     * rollback to a version that ran earlier.
     */
    private static Optional<PartialTopology> replaced(ObservedHistory history, Instant pushedAt) {
        List<PartialTopology> all = history.versions().stream()
                .filter(version -> version.storedAt().isAfter(pushedAt))
                .flatMap(version -> version.partialTopology().stream())
                .toList();
        boolean isRollback = history.newest()
                        .filter(newest ->
                                newest.hasReturned() && newest.firstStoredAt().isAfter(pushedAt))
                        .isPresent()
                || all.stream().skip(2).anyMatch(earlier -> PartialTopologies.mayBeSame(earlier, all.get(0)));
        return all.size() < 2 || isRollback ? Optional.empty() : Optional.of(all.get(1));
    }

    /**
     * Returns the stored version that is running, or that ran last. Empty if that version is known to have been replaced
     * by one that is not stored. Does not block.
     */
    Optional<CurrentVersion> current(GroupSummary summary) {
        String groupId = summary.groupId();
        Known last = known.get(groupId);
        boolean isSuperseded =
                running.canPush(groupId) || (last != null && !last.isStored && last.revision.equals(revision(groupId)));
        boolean isRefuted = last != null
                && last.refutesPush
                && last.revision.equals(revision(groupId))
                && evidence(groupId).isPresent();
        return CurrentVersion.of(summary, summary.hasCurrent() && runsPushedVersion(groupId))
                .filter(current -> current.origin() == DescriptionVersion.Origin.PUSHED
                        ? !isRefuted && !runsOtherTopics(summary)
                        : !isSuperseded);
    }

    /** Returns whether members at this proxy have other topics than the pushed version, and no push is on its way. */
    private boolean runsOtherTopics(GroupSummary pushed) {
        return running.streamsGroup(pushed.groupId())
                .filter(group -> group.members() > 0 && group.sinceRequest().isEmpty())
                .flatMap(StreamsGroupView::topology)
                .filter(topology -> !topology.id().equals(pushed.baseId()))
                .isPresent();
    }

    /** Returns the state of a group, as far as it is in memory. Does not block. */
    ObservedTopologyState state(String groupId) {
        Known last = known.get(groupId);
        return withPresent(groupId, last == null ? ObservedTopologyState.NONE : last.state);
    }

    /**
     * Returns the state of a group. May block to read its history.
     *
     * @throws java.util.concurrent.CompletionException if the history cannot be read
     */
    ObservedTopologyState load(String groupId) {
        Known last = known.use(groupId);
        boolean isCurrent = last == null ? observed(groupId).isEmpty() : last.revision.equals(revision(groupId));
        return isCurrent && !isContradicted(groupId) ? state(groupId) : withPresent(groupId, refresh(groupId, false));
    }

    /**
     * Returns whether the group has started a different topology since the last update. Each read must check for that,
     * because nothing calls {@link #update} periodically if monitoring is turned off.
     */
    private boolean isContradicted(String groupId) {
        Optional<PartialTopology> last = Optional.ofNullable(known.get(groupId)).flatMap(each -> each.state.topology());
        Optional<PartialTopology> now = running.find(groupId).flatMap(SeenTopology::assigned);
        return last.isPresent()
                && now.isPresent()
                && !PartialTopologies.mayBeSame(last.get(), now.get())
                && isDue(groupId);
    }

    /**
     * Extends the last result with the topics seen since the last update, and with those too uncertain to be stored.
     */
    private ObservedTopologyState withPresent(String groupId, ObservedTopologyState last) {
        if (running.canPush(groupId)) {
            return ObservedTopologyState.NONE;
        }
        return running.find(groupId)
                .map(seen -> new ObservedTopologyState(
                        last.topology().or(seen::assigned).map(seen::addTo).map(each -> withChangelogs(each, seen)),
                        last.since(),
                        last.replaced(),
                        last.mismatch(),
                        seen.subscriptions()))
                .orElseGet(() -> observed(groupId).isPresent() ? last : ObservedTopologyState.NONE);
    }

    private static PartialTopology withChangelogs(PartialTopology topology, SeenTopology seen) {
        return PartialTopologies.merge(
                topology,
                new PartialTopology(List.of(), seen.topics().changelogs(), false, List.of(), List.of(), true));
    }
}
