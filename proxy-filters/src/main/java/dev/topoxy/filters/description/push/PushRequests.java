package dev.topoxy.filters.description.push;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.internal.PushState.Phase;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members of one cluster's groups are asked to send ("push") their topology description, and passes the
 * pushed descriptions to the description store or plugin. This class keeps a {@link GroupPushState} state machine for
 * each group, and makes the calls that the state machine requires. Thread-safe; no method blocks.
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
    public void joined(TopologyVersion topology, Instance instance, boolean isNew, String memberId) {
        states.compute(topology.groupId(), known -> {
            GroupPushState group = orNew(known, topology);
            group.joined(instance, isNew, memberId);
            return group;
        });
    }

    /**
     * Records an accepted heartbeat, and returns whether the member must push its description. If the result is true,
     * the caller must ask the member.
     */
    public boolean mustAsk(
            AuthorizableRequestContext client, TopologyVersion topology, String memberId, boolean canPush) {
        if (!service.isLoaded()) {
            return false;
        }
        PushNeed need = service.pushNeed(client, topology);
        GroupPushState.Rules rules = rules();
        groups.pluginDecided(topology.groupId(), rules.pluginDecides() && need == PushNeed.UNKNOWN);
        GroupPushState group = stateOf(topology);
        if (group.heartbeat(memberId, need, rules, now())) {
            // A failed lookup is repeated after the backoff.
            CompletableFuture<Void> unused = service.lookUp(client, topology).thenAccept(group::lookedUp);
        }
        boolean ask = canPush && group.tryAsk(memberId, need, rules, now());
        if (ask) {
            groups.pushRequested(topology.groupId());
        }
        return ask;
    }

    /**
     * Stores a pushed description that has passed all checks. Fails like
     * {@link TopologyDescriptionService#setTopology}.
     */
    public CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            String memberId,
            StreamsGroupTopologyDescription description) {
        GroupPushState group = stateOf(topology);
        GroupPushState.Push push = group.started(memberId, rules(), now());
        CompletableFuture<Void> storing = push.isRefresh()
                ? service.refreshTopology(context, topology, description)
                : service.setTopology(context, topology, description);
        return storing.whenComplete((stored, failure) -> group.ended(push, failure, rules(), now()));
    }

    /**
     * Records that a member's description has exceeded the size limit, which means that another push would fail too.
     */
    public void tooLarge(TopologyVersion topology, String memberId) {
        stateOf(topology).tooLarge(memberId);
    }

    /**
     * Records the topology that the broker reports for a group. The topology may have changed through members that use
     * another proxy.
     */
    public void described(TopologyVersion topology) {
        states.compute(topology.groupId(), known -> known == null ? null : orNew(known, topology));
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

    private static GroupPushState orNew(@Nullable GroupPushState known, TopologyVersion topology) {
        if (known == null) {
            return new GroupPushState(topology.id(), Phase.UNKNOWN);
        }
        // After a change of topology, ask for a push without looking up the stored description. A plugin with the
        // interface of Kafka 4.4 would return the description of the previous topology.
        return known.topologyId().equals(topology.id()) ? known : new GroupPushState(topology.id(), Phase.WANTED);
    }

    private GroupPushState.Rules rules() {
        boolean pluginDecides = service.decidesPushes();
        return new GroupPushState.Rules(
                pluginDecides,
                service.refreshes(refresh),
                pluginDecides && refresh != RefreshMode.NEVER,
                service.pushSettings());
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
