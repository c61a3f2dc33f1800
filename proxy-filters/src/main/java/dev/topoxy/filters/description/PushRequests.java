package dev.topoxy.filters.description;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.group.AcceptedMembers.Standing;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a member of a group is asked for its topology description. No other class does. A member is asked
 *
 * <ol>
 *   <li>never, if the description of its topology was too large;
 *   <li>after a restart of the application, which may have changed without a change of its topics;
 *   <li>if the store or plugin misses the description;
 *   <li>once for each new instance that is not known to have the stored description.
 * </ol>
 *
 * <p>Thread-safe; no method blocks.
 */
final class PushRequests {
    private static final Duration EXPIRY = Duration.ofHours(1);

    /** Why a push was requested. */
    enum Purpose {
        MISSING,
        REPETITION,
        NEW_INSTANCE
    }

    /** The steps of finding out whether an instance has the stored description, in their order. */
    private enum Step {
        COMPARING,
        MUST_PUSH,
        ASKED,
        SETTLED
    }

    private final TopologyDescriptionService service;
    private final StreamsGroups groups;
    private final RefreshMode refresh;
    private final LongSupplier nanoTime;
    private final BoundedMap<String, Uuid> tooLarge;

    /** The times at which groups were found without members, until a member has joined. */
    private final BoundedMap<String, Long> emptyAt;

    private final BoundedMap<String, RepeatedPush> repetitions;
    private final BoundedMap<Long, Step> instances;

    PushRequests(
            TopologyDescriptionService service,
            StreamsGroups groups,
            RefreshMode refresh,
            HeapShare share,
            LongSupplier nanoTime) {
        this.service = service;
        this.groups = groups;
        this.refresh = refresh;
        this.nanoTime = nanoTime;
        this.tooLarge = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.emptyAt = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.repetitions = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.instances = new BoundedMap<>(share, EXPIRY, nanoTime);
    }

    /** Returns whether the member that has sent an accepted heartbeat must push. The caller must then ask it. */
    boolean mustAsk(TopologyVersion topology, Standing member, AuthorizableRequestContext client) {
        if (!service.isLoaded()) {
            return false;
        }
        if (mustAskGroup(topology, member, client)) {
            member.instance().ifPresent(instance -> instances.put(instance.id(), Step.SETTLED));
            groups.pushRequested(topology.groupId());
            return true;
        }
        return canRefresh()
                && member.instance()
                        .filter(instance -> mustAskInstance(topology, instance, client))
                        .isPresent();
    }

    private boolean mustAskGroup(TopologyVersion topology, Standing member, AuthorizableRequestContext client) {
        String groupId = topology.groupId();
        if (topology.id().equals(tooLarge.use(groupId))) {
            return false;
        }
        // The plugin is called for every heartbeat, because that is how it learns that the group is alive.
        boolean isMissing = service.requiresTopologyPush(
                client, topology, member.joinedWith(groupId).isPresent());
        RepeatedPush repetition = repetitions.use(groupId);
        // While a repetition is due, the plugin must not request the same push from another member.
        return (repetition != null && repetition.isDue()) ? repetition.tryRequest(nanoTime.getAsLong()) : isMissing;
    }

    /** Until a description is stored, only the plugin decides which members are asked. Never waits for the plugin. */
    private boolean mustAskInstance(TopologyVersion topology, Instance instance, AuthorizableRequestContext client) {
        if (instances.use(instance.id()) == null && mayBeStored(topology) && advance(instance, null, Step.COMPARING)) {
            service.storedDigest(client, topology).whenComplete((stored, failure) -> {
                boolean mayDiffer = failure == null && stored.isPresent() && !stored.equals(instance.digest());
                advance(instance, Step.COMPARING, mayDiffer ? Step.MUST_PUSH : Step.SETTLED);
            });
        }
        return advance(instance, Step.MUST_PUSH, Step.ASKED);
    }

    private boolean mayBeStored(TopologyVersion topology) {
        return service.history()
                .map(history -> history.summary(topology.groupId())
                        .filter(summary -> summary.baseId().equals(topology.id()))
                        .isPresent())
                .orElseGet(() -> !groups.isPushOutstanding(topology.groupId()));
    }

    private synchronized boolean advance(Instance instance, @Nullable Step from, Step to) {
        if (instances.get(instance.id()) != from) {
            return false;
        }
        instances.put(instance.id(), to);
        return true;
    }

    private boolean canRefresh() {
        return refresh == RefreshMode.ON_RESTART && service.canRefresh();
    }

    /** Records that a group had no members at the given time, so that its next member restarts the application. */
    void foundEmpty(String groupId, long time) {
        emptyAt.put(groupId, time);
    }

    /**
     * Records an accepted join. After a restart, a push is required even if the last one was rejected. That is not
     * necessary for an instance whose description is already known.
     */
    synchronized void joined(String groupId, Instance instance) {
        Long since = emptyAt.get(groupId);
        emptyAt.remove(groupId);
        if (since != null && canRefresh() && instance.digest().isEmpty()) {
            repeat(groupId, since);
        }
    }

    private void repeat(String groupId, long since) {
        RepeatedPush repetition = repetitions.compute(groupId, known -> known == null ? new RepeatedPush() : known);
        if (Objects.requireNonNull(repetition).require(since)) {
            tooLarge.remove(groupId);
        }
    }

    /** Records that the description of this topology is too large, so another push would also fail. */
    void markTooLarge(TopologyVersion topology) {
        tooLarge.put(topology.groupId(), topology.id());
    }

    /** Returns whether a push is due that may replace a stored description. */
    boolean isRepetitionDue(String groupId) {
        RepeatedPush repetition = repetitions.get(groupId);
        return repetition != null && repetition.isDue();
    }

    /** Records that a push has passed the checks, and returns why it was requested. The caller must call {@link #ended}. */
    Purpose received(String groupId, Optional<Instance> instance) {
        if (isRepetitionDue(groupId)) {
            return Purpose.REPETITION;
        }
        return instance.isPresent() && advance(instance.get(), Step.ASKED, Step.SETTLED)
                ? Purpose.NEW_INSTANCE
                : Purpose.MISSING;
    }

    /** Records that the plugin has accepted or rejected a push. It asks for a missing description again by itself. */
    void ended(String groupId, Purpose purpose, boolean mayPassLater) {
        RepeatedPush repetition = repetitions.get(groupId);
        if (purpose == Purpose.REPETITION && repetition != null && !mayPassLater) {
            repetition.end(nanoTime.getAsLong());
        } else if (purpose == Purpose.NEW_INSTANCE && mayPassLater) {
            repeat(groupId, nanoTime.getAsLong());
        }
    }

    /** Forgets a group that was deleted. */
    void forget(String groupId) {
        tooLarge.remove(groupId);
        emptyAt.remove(groupId);
        repetitions.remove(groupId);
    }
}
