package dev.topoxy.filters.description.push;

import dev.topoxy.filters.description.plugin.PushFailedException;
import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.plugin.internal.PushState;
import dev.topoxy.plugin.internal.PushState.Phase;
import dev.topoxy.plugin.internal.StoreSettings;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that decides, for one group and topology, which member is asked to send ("push") the topology
 * description, and when. {@link PushState} defines the phases of such a request, with the timeouts and the backoff.
 * This class adds the events that start a request. In the diagram, "the store" is the description store or plugin:
 *
 * <pre>
 * UNKNOWN, STORED --- the store lacks the description ----------> WANTED   from any member
 * UNKNOWN ----------- a member joins, so the group may be new --> WANTED   from any member
 * any phase --------- a new instance joins ---------------------> WANTED   from that instance
 * any phase --------- a new, reviewed instance joins -----------> UNKNOWN  until its digest is compared
 * any phase --------- the store has it, and no instance is new -> STORED
 * </pre>
 *
 * <p>A new application instance may run a new version of the code. The broker cannot detect that if the topics are the
 * same. So the instance that joined last, called the newcomer, is asked until it has pushed. A reviewed instance has
 * already sent its description for the review of a deployment. That instance is not asked if the digest (hash) of its
 * description equals the stored digest.
 *
 * <p>For example, an instance with version 2 joins a group that runs version 1, and the request for its description is
 * lost. The new instance is asked again when it repeats its join, or else after the backoff. The instances with version
 * 1 are not asked.
 *
 * <p>A plugin that implements the interface of KIP-1331 decides by itself when to request a missing description. This
 * class only holds back the plugin's request in the phase REJECTED, and while waiting for the newcomer's push. Times
 * are in milliseconds. Thread-safe.
 */
final class GroupPushState {

    /**
     * The rules for requesting descriptions, which depend on the description store or plugin and on the settings.
     *
     * @param pluginDecides whether the plugin implements the interface of KIP-1331, and so decides when to request a
     *     push
     * @param asksNewInstances whether a new instance is asked although a description is stored
     * @param forgivesSize whether the plugin may request a push again when a new instance joins, even if the last
     *     description was too large
     */
    record Rules(boolean pluginDecides, boolean asksNewInstances, boolean forgivesSize, StoreSettings settings) {}

    /**
     * A push that has arrived.
     *
     * @param newcomer the instance that sent the push, if that instance is the newcomer; otherwise null
     * @param isRefresh whether the push was requested only by the proxy, not by the plugin. Such a push need not be
     *     stored if the description is unchanged.
     */
    record Push(@Nullable Instance newcomer, boolean isRefresh) {}

    private final PushState state;
    private @Nullable Instance newcomer;

    /**
     * Whether a join still has to be handled. Joins are handled with a heartbeat, once the description store or plugin
     * has started.
     */
    private boolean hasJoin;

    /** The hash code of the id of the member that was asked last. The id itself is not kept, because it can be long. */
    private int askedMember;

    /** Whether the plugin has requested a push, and no member has been asked yet. */
    private boolean pluginWaits;

    /** Whether a member was asked on behalf of the plugin, and no push has arrived yet. */
    private boolean askedForPlugin;

    GroupPushState(Uuid topologyId, Phase phase) {
        state = new PushState(topologyId);
        state.enter(phase);
    }

    Uuid topologyId() {
        return state.id();
    }

    /** Records the join of a member that can push. */
    synchronized void joined(Instance instance, boolean isNew, String memberId) {
        if (isNew) {
            newcomer = instance;
        }
        // A member that repeats its join has not received the response that asked for its description.
        hasJoin |= isNew || state.phase() == Phase.UNKNOWN || (instance.equals(newcomer) && wasAsked(memberId));
    }

    private boolean wasAsked(String memberId) {
        return state.phase() == Phase.REQUESTED && askedMember == memberId.hashCode();
    }

    /**
     * Records a heartbeat. If the result is true, the caller must read the digest of the stored description and pass
     * that digest to {@link #lookedUp}.
     */
    synchronized boolean heartbeat(String memberId, PushNeed need, Rules rules, long now) {
        boolean isMissing = need == PushNeed.NEEDED && !rules.pluginDecides;
        if (hasJoin) {
            hasJoin = false;
            afterJoin(isMissing, rules, now);
        }
        boolean isSettled = state.phase() == Phase.STORED || state.phase() == Phase.REJECTED;
        if (isSettled && newcomer != null && isOfNewcomer(memberId)) {
            // The last push came from an earlier instance, so the newcomer's description is still missing.
            awaitNewcomer(newcomer);
        }
        if (rules.pluginDecides) {
            pluginWaits |= need == PushNeed.NEEDED;
        } else if (isMissing && (state.phase() == Phase.UNKNOWN || state.phase() == Phase.STORED)) {
            state.enter(Phase.WANTED);
        } else if (need == PushNeed.NOT_NEEDED && newcomer == null) {
            state.enter(Phase.STORED);
        }
        return (newcomer != null || !rules.pluginDecides) && state.tryLookUp(rules.settings, now);
    }

    private void afterJoin(boolean isMissing, Rules rules, long now) {
        if (newcomer != null && rules.asksNewInstances) {
            if (isMissing && state.isAwaitingPush(now)) {
                // As in a broker, the instances that start a group are not all asked at once.
                state.restartBackoff(rules.settings, now);
            } else {
                awaitNewcomer(newcomer);
            }
            return;
        }
        if (state.phase() == Phase.UNKNOWN || (newcomer != null && rules.forgivesSize)) {
            state.enter(Phase.WANTED);
        }
        newcomer = null;
    }

    private void awaitNewcomer(Instance instance) {
        state.enter(instance.digest().isPresent() ? Phase.UNKNOWN : Phase.WANTED);
    }

    synchronized void lookedUp(Optional<String> storedDigest) {
        if (state.phase() == Phase.UNKNOWN) {
            boolean isCurrent =
                    storedDigest.isPresent() && (newcomer == null || storedDigest.equals(newcomer.digest()));
            state.lookedUp(isCurrent);
            newcomer = isCurrent ? null : newcomer;
        }
    }

    /**
     * Returns whether to ask a member for its description. Call this after {@link #heartbeat}, and only for a member
     * that can push. If the result is true, the caller must ask the member.
     */
    synchronized boolean tryAsk(String memberId, PushNeed need, Rules rules, long now) {
        boolean anyMemberWillDo = !rules.pluginDecides && (newcomer == null || need == PushNeed.NEEDED);
        boolean forProxy = (anyMemberWillDo || isOfNewcomer(memberId)) && state.tryRequest(rules.settings, now);
        boolean forPlugin = pluginWaits
                && state.phase() != Phase.REJECTED
                && (forProxy || newcomer == null || !state.isAwaitingPush(now));
        pluginWaits &= !forPlugin;
        askedForPlugin |= forPlugin;
        if (forProxy) {
            askedMember = memberId.hashCode();
        }
        return forProxy || forPlugin;
    }

    private boolean isOfNewcomer(String memberId) {
        return newcomer != null && newcomer.hasMember(memberId.hashCode());
    }

    /** Records that a push has passed its checks. The caller must pass the result to {@link #ended}. */
    synchronized Push started(String memberId, Rules rules, long now) {
        boolean isOfNewcomer = rules.asksNewInstances && isOfNewcomer(memberId);
        var push = new Push(isOfNewcomer ? newcomer : null, isOfNewcomer && !askedForPlugin);
        askedForPlugin = false;
        if (isOfNewcomer || !rules.pluginDecides) {
            state.pushStarted(rules.settings, now);
        }
        return push;
    }

    /** Records that the description store or plugin has accepted a push, or has failed to store it. */
    synchronized void ended(Push push, @Nullable Throwable failure, Rules rules, long now) {
        pluginWaits = false;
        if (failure == null) {
            settle(push.newcomer, Phase.STORED);
        } else if (rules.pluginDecides && push.newcomer == null) {
            // The plugin has its own backoff, and knows which failures are permanent.
            return;
        } else if (PushFailedException.isPermanent(failure)) {
            settle(push.newcomer, Phase.REJECTED);
        } else {
            state.pushFailed(rules.settings, now);
        }
    }

    /** Records that a member's description has exceeded the size limit of the proxy. */
    synchronized void tooLarge(String memberId) {
        settle(isOfNewcomer(memberId) ? newcomer : null, Phase.REJECTED);
    }

    /**
     * Enters the phase that results from a push. The phase stays unchanged if a newcomer has been asked in the
     * meantime, because the newcomer's push is still expected.
     */
    private void settle(@Nullable Instance sender, Phase result) {
        if (sender != null && sender.equals(newcomer)) {
            newcomer = null;
        }
        if (newcomer == null || !newcomer.hasMember(askedMember)) {
            state.enter(result);
        }
    }
}
