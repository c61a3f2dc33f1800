package dev.topoxy.filters.description.push;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.description.plugin.PushOutcome;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.push.StoredDescription.Content;
import dev.topoxy.filters.description.push.StoredDescription.Read;
import dev.topoxy.filters.description.push.StoredDescription.Status;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members of one cluster's groups are asked to send ("push") their topology description. This class keeps
 * a {@link GroupPushState} for each group, and calls the store and the broker for the facts that it needs.
 * Thread-safe; no method blocks.
 *
 * <p>While two versions of an application run, the current description can switch once to the other version when a
 * proxy restarts, unless {@code allow-safe} lets proxies see each member's version. With {@code allow-safe} but without
 * {@code kafka.copy}, a plugin's unreadable description is not replaced meanwhile.
 */
public final class PushRequests {

    /** The time without heartbeats after which a group is forgotten. */
    private static final Duration EXPIRY = Duration.ofHours(1);

    private final TopologyDescriptionService service;
    private final StreamsGroups groups;
    private final RefreshMode refresh;
    private final LongSupplier nanoTime;
    private final BoundedMap<String, GroupPushState> states;

    /**
     * Creates an instance that knows no group yet. Each request for a description is reported to {@code groups}, but
     * only so that users can see it.
     */
    public PushRequests(
            TopologyDescriptionService service,
            StreamsGroups groups,
            RefreshMode refresh,
            HeapShare share,
            LongSupplier nanoTime) {
        this.service = service;
        this.groups = groups;
        this.refresh = refresh;
        this.nanoTime = nanoTime;
        this.states = new BoundedMap<>(share, EXPIRY, nanoTime);
    }

    /**
     * Records the accepted join of a member that can push.
     *
     * @param isNew whether this is the first accepted join of any member of the instance
     */
    public void joined(
            TopologyVersion topology, Instance instance, boolean isNew, StreamsGroupHeartbeatRequestData join) {
        boolean isTagged = RunningVersions.isTagged(join);
        change(
                topology,
                group -> group.onJoined(join.memberId().hashCode(), instance, isNew, isTagged, policy(), now()));
    }

    /** Records that the broker has accepted the last heartbeat of a member. */
    public void left(String groupId, String memberId) {
        states.compute(groupId, group -> {
            if (group != null) {
                group.onLeft(memberId.hashCode(), now());
            }
            return group;
        });
    }

    /**
     * Records that a join has created the group, or has given it a new topology. Returns false if that is known
     * already, because several members have joined at once.
     *
     * @param absentAt when the proxy asked the broker, which did not have the streams group then; in nanoseconds
     */
    public boolean startedAnew(TopologyVersion topology, long absentAt) {
        var fresh =
                new GroupPushState(topology.id(), Status.NEW_TOPOLOGY, OptionalLong.of(nanoTime.getAsLong()), now());
        return fresh.equals(states.compute(
                topology.groupId(), known -> known != null && known.hasStartedSince(absentAt) ? known : fresh));
    }

    /**
     * Records a join that may have created the group. The client may not describe the group, so the proxy cannot tell.
     */
    public void mayHaveStarted(TopologyVersion topology) {
        states.compute(topology.groupId(), known -> known == null ? newState(topology, Status.NEW_TOPOLOGY) : known);
    }

    /**
     * An accepted heartbeat of a member that runs the group's topology.
     *
     * @param canPush whether the member supports the API version in which it can be asked
     * @param hasNewEpoch whether the response changes the member's epoch. The broker raises it whenever a member has
     *     joined or left.
     * @param describeGroup asks the broker for the members of the group
     * @param onEventLoop makes a future complete on the thread on which {@code describeGroup} must be called
     */
    public record Heartbeat(
            AuthorizableRequestContext client,
            TopologyVersion topology,
            StreamsGroupHeartbeatRequestData request,
            boolean canPush,
            boolean hasNewEpoch,
            Supplier<CompletableFuture<DescribedGroup>> describeGroup,
            UnaryOperator<CompletableFuture<PushNeed>> onEventLoop) {}

    /**
     * Records a heartbeat, and returns why the member must push its description. If there is a reason, the caller
     * must ask the member. The result may wait for the broker, and briefly for a plugin's
     * {@code requiresTopologyPush}, but never for a read or a write.
     */
    public CompletableFuture<Optional<PushReason>> reasonToAsk(Heartbeat heartbeat) {
        GroupPushState group = stateOf(heartbeat.topology);
        if (heartbeat.hasNewEpoch) {
            group.onGroupChanged(policy(), now());
        }
        if (!service.isLoaded()) {
            service.retryDeletion(heartbeat.client, heartbeat.topology.groupId());
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return heartbeat
                .onEventLoop
                .apply(service.pushNeed(heartbeat.client, heartbeat.topology))
                .thenCompose(need -> reasonToAsk(heartbeat, group, need));
    }

    private CompletableFuture<Optional<PushReason>> reasonToAsk(
            Heartbeat heartbeat, GroupPushState group, PushNeed need) {
        TopologyVersion topology = heartbeat.topology;
        PushPolicy policy = policy();
        groups.pluginDecided(topology.groupId(), policy.pluginDecides() && need == PushNeed.UNKNOWN);
        group.onHeartbeat(need, policy);
        if (!heartbeat.canPush) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return checkStore(heartbeat, group, need, policy).thenApply(checked -> {
            if (group.closeNeedlessRequest(policy, now())) {
                groups.pushed(topology.groupId(), Optional.empty());
            }
            Optional<PushReason> reason =
                    group.tryAsk(heartbeat.request.memberId().hashCode(), policy, now());
            reason.ifPresent(any -> groups.pushRequested(topology.groupId()));
            return reason;
        });
    }

    /** Reads the description and lists the members, if that is due. A later heartbeat uses a slow read. */
    private CompletableFuture<Void> checkStore(
            Heartbeat heartbeat, GroupPushState group, PushNeed need, PushPolicy policy) {
        if (!policy.isRead()) {
            return CompletableFuture.completedFuture(null);
        }
        TopologyVersion topology = heartbeat.topology;
        String memberId = heartbeat.request.memberId();
        if (group.mustAdopt(memberId.hashCode())) {
            Instance instance = groups.instances().of(heartbeat.request, heartbeat.client.clientId());
            change(topology, each -> each.onAdopted(memberId.hashCode(), instance, now()));
        }
        // A store that cannot answer at a heartbeat could not take another version either.
        boolean canReplace = policy.followsVersions() && need != PushNeed.UNKNOWN;
        group.tryRead(service.isFailing(), now())
                .ifPresent(read -> read(heartbeat.client, topology)
                        .thenAccept(result -> group.onRead(read, result, canReplace, policy, now())));
        if (!group.needsMembers(memberId.hashCode(), heartbeat.request.memberEpoch() == 0)) {
            return CompletableFuture.completedFuture(null);
        }
        return heartbeat.describeGroup.get().handle((described, failure) -> {
            if (failure == null) {
                described(topology, memberId, described);
                findGaps(topology.groupId(), group, policy);
            } else {
                change(topology, each -> each.onNotDescribed(memberId.hashCode(), false));
            }
            return null;
        });
    }

    /** Looks for the versions of this proxy's members in the history, if that is due. Does not wait for the store. */
    private void findGaps(String groupId, GroupPushState group, PushPolicy policy) {
        Optional<TopologyHistory> history = service.history();
        if (history.isPresent() && group.tryLookUp(policy)) {
            CompletableFuture<?> unused = history.get().digests(groupId).whenComplete((digests, failure) -> {
                if (failure == null) {
                    group.onLookedUp(digests);
                } else {
                    group.onLookUpFailed();
                }
            });
        }
    }

    private CompletableFuture<Content> read(AuthorizableRequestContext client, TopologyVersion topology) {
        return service.storedDigest(client, topology)
                .handle((digest, failure) -> failure == null ? Content.of(digest) : Content.of(Status.UNREADABLE));
    }

    /** Records how the broker has described a group to one of its members. */
    public void described(TopologyVersion topology, String memberId, DescribedGroup described) {
        PushPolicy policy = policy();
        Errors error = Errors.forCode(described.errorCode());
        if (error == Errors.NONE && described.members().size() <= JoinOrder.MAX_MEMBERS) {
            change(topology, group -> group.onDescribed(RunningVersions.of(described), policy));
        } else {
            boolean isPermanent = error == Errors.NONE || error.exception() instanceof AuthorizationException;
            change(topology, group -> group.onNotDescribed(memberId.hashCode(), isPermanent));
        }
    }

    /** Runs a task after a delay, and does not block. */
    @FunctionalInterface
    public interface Timer {
        void schedule(Runnable task, long delay, TimeUnit unit);
    }

    /** Records that a push has passed all checks. The caller must report its outcome. */
    public Arrived arrived(
            AuthorizableRequestContext client,
            TopologyVersion topology,
            String memberId,
            StreamsGroupTopologyDescription description,
            Timer timer) {
        GroupPushState group = stateOf(topology);
        PushPolicy policy = policy();
        GroupPushState.Push push =
                group.onPushArrived(memberId.hashCode(), DescriptionDigest.of(description), policy, now());
        return new Arrived(
                push.digest(),
                push.isRefresh(),
                outcome -> group.onPushEnded(push, outcome, policy, now())
                        .ifPresent(read -> readBack(group, read, () -> read(client, topology), timer)));
    }

    /** Reads a plugin after a write, as often as the group's state demands. Heartbeats are too rare for that. */
    private void readBack(GroupPushState group, Read read, Supplier<CompletableFuture<Content>> plugin, Timer timer) {
        plugin.get()
                .thenAccept(result -> group.onReadBack(read, result, now())
                        .ifPresent(delay -> timer.schedule(
                                () -> readBack(group, read, plugin, timer), delay, TimeUnit.MILLISECONDS)));
    }

    /**
     * A push that is about to be stored.
     *
     * @param isRefresh whether only the proxy, not the plugin, has asked for it
     */
    public record Arrived(String digest, boolean isRefresh, Consumer<PushOutcome> listener) {

        public void ended(PushOutcome outcome) {
            listener.accept(outcome);
        }
    }

    /**
     * Records that a member's description has exceeded the size limit, which means that another push would fail too.
     */
    public void tooLarge(TopologyVersion topology, String memberId) {
        stateOf(topology).onRejected(memberId.hashCode());
    }

    /** Returns whether a member uses this proxy, and can push. */
    public boolean canAsk(TopologyVersion topology, String memberId) {
        return stateOf(topology).hasMember(memberId.hashCode());
    }

    /** Forgets a group that the broker no longer has. */
    public void forget(String groupId) {
        states.remove(groupId);
    }

    private GroupPushState stateOf(TopologyVersion topology) {
        GroupPushState known = states.use(topology.groupId());
        return known != null && known.topologyId().equals(topology.id())
                ? known
                : Objects.requireNonNull(states.compute(topology.groupId(), current -> orNew(current, topology)));
    }

    /** Changes what a group's state knows of its members, and measures its heap size again. */
    private void change(TopologyVersion topology, Consumer<GroupPushState> change) {
        states.compute(topology.groupId(), known -> {
            GroupPushState group = orNew(known, topology);
            change.accept(group);
            return group;
        });
    }

    private GroupPushState orNew(@Nullable GroupPushState known, TopologyVersion topology) {
        if (known == null) {
            return newState(topology, Status.UNKNOWN);
        }
        return known.topologyId().equals(topology.id()) ? known : newState(topology, Status.NEW_TOPOLOGY);
    }

    private GroupPushState newState(TopologyVersion topology, Status status) {
        return new GroupPushState(topology.id(), status, OptionalLong.empty(), now());
    }

    private PushPolicy policy() {
        return PushPolicy.of(service, refresh);
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
