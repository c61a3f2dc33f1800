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
 * The state machine that decides, for one group and topology, which member is asked to push the topology description,
 * and when. {@link PushState} shows how such a request proceeds, and has the timeouts and the backoff. This class adds
 * the events that start a request:
 *
 * <pre>
 * UNKNOWN, STORED --- the store lacks the description ----------> WANTED   from any member
 * UNKNOWN ----------- a member joins, so the group may be new --> WANTED   from any member
 * any phase --------- a new instance joins ---------------------> WANTED   from that instance
 * any phase --------- a new, reviewed instance joins -----------> UNKNOWN  until its digest is compared
 * any phase --------- the store has it, and no instance is new -> STORED
 * </pre>
 *
 * <p>A new instance may be of a new version, which the broker cannot tell if the topics are the same. The instance that
 * joined last is called the newcomer, until it has pushed. Example: version 2 joins beside version 1, and the request
 * for its description is lost. It is asked again when it repeats its join, or else after the backoff. Version 1 is not
 * asked.
 *
 * <p>A plugin with the KIP's interface decides by itself about a missing description. Its request is only held back in
 * the phase REJECTED, and while the newcomer's push is awaited. Times are in milliseconds. Thread-safe.
 */
final class GroupPushState {

    /**
     * How the store or plugin wants to be treated.
     *
     * @param pluginDecides whether the plugin has the KIP's interface
     * @param asksNewInstances whether a new instance is asked although a description is stored
     * @param forgivesSize whether a plugin may ask a new instance although the last description was too large
     */
    record Rules(boolean pluginDecides, boolean asksNewInstances, boolean forgivesSize, StoreSettings settings) {}

    /**
     * A push that has arrived.
     *
     * @param newcomer the sender, if it is the newcomer
     * @param isRefresh whether only the proxy wants it, so that it need not be stored if nothing has changed
     */
    record Push(@Nullable Instance newcomer, boolean isRefresh) {}

    private final PushState state;
    private @Nullable Instance newcomer;

    /** Whether a join has not been acted on. That waits for the store or plugin, which may still be starting. */
    private boolean hasJoin;

    /** The hash code of the member that was asked last. Ids can be long. */
    private int askedMember;

    /** Whether the plugin has requested a push, and no member has been asked yet. */
    private boolean pluginWaits;

    /** Whether a member was asked for the plugin, and no push has arrived yet. */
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
        // A member that repeats its join has not received the response.
        hasJoin |= isNew || state.phase() == Phase.UNKNOWN || (instance.equals(newcomer) && wasAsked(memberId));
    }

    private boolean wasAsked(String memberId) {
        return state.phase() == Phase.REQUESTED && askedMember == memberId.hashCode();
    }

    /** Records a heartbeat. Returns whether the caller must read the stored digest, and pass it to {@link #lookedUp}. */
    synchronized boolean heartbeat(String memberId, PushNeed need, Rules rules, long now) {
        boolean isMissing = need == PushNeed.NEEDED && !rules.pluginDecides;
        if (hasJoin) {
            hasJoin = false;
            afterJoin(isMissing, rules, now);
        }
        boolean isSettled = state.phase() == Phase.STORED || state.phase() == Phase.REJECTED;
        if (isSettled && newcomer != null && isOfNewcomer(memberId)) {
            // The push that has ended came from an earlier instance, so the newcomer's description is still missing.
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

    /** Returns whether to ask a member that can push, after its {@link #heartbeat}. The caller must then ask it. */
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

    /** Records that the store or plugin has accepted a push, or has failed. */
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

    /** Ends the request with the result of a push. If a newcomer was asked meanwhile, its request stays open. */
    private void settle(@Nullable Instance sender, Phase result) {
        if (sender != null && sender.equals(newcomer)) {
            newcomer = null;
        }
        if (newcomer == null || !newcomer.hasMember(askedMember)) {
            state.enter(result);
        }
    }
}
