package dev.topoxy.filters.description.push;

import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.description.plugin.PushOutcome;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.plugin.internal.PushState;
import dev.topoxy.plugin.internal.PushState.Phase;
import dev.topoxy.plugin.internal.StoreSettings;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that decides, for one group and topology, which member is asked to send ("push") the topology
 * description, and when. {@link PushState} defines the phases of such a request, with the timeouts and the backoff.
 * This class adds the events that start a request. In the diagram, "the store" is the description store or plugin:
 *
 * <pre>
 * UNKNOWN, STORED --- the store lacks the description -----------------> WANTED   from any member
 * any phase --------- a new instance joins without a review -----------> WANTED   from that instance
 * any phase --------- {@link DescriptionCheck} finds an outdated one --> WANTED   from the instance that joined last
 * any phase --------- the store has what was wanted -------------------> STORED
 * </pre>
 *
 * <p>A new application instance may run a new version of the code. The broker cannot detect that if the topics are the
 * same. So the instance that joined last, called the newcomer, is asked until it has pushed. A reviewed instance has
 * already sent its description, so it is only asked if the check finds that another one is stored.
 *
 * <p>For example, an instance with version 2 joins a group that runs version 1, and the request for its description is
 * lost. The new instance is asked again when it repeats its join, or else after the backoff. The instances with version
 * 1 are not asked.
 *
 * <p>A plugin with {@code requiresTopologyPush} also requests descriptions by itself. This class only holds back the
 * plugin's request in the phase REJECTED, and while waiting for the newcomer's push. Times are in milliseconds.
 * Thread-safe.
 */
final class GroupPushState {

    /**
     * The rules for requesting descriptions, which depend on the description store or plugin and on the settings.
     *
     * @param keepsHistory whether the store, or a copy of the plugin, remembers earlier descriptions
     */
    record Rules(PluginKind kind, RefreshMode refresh, boolean keepsHistory, StoreSettings settings) {

        boolean pluginDecides() {
            return kind.decidesPushes();
        }

        boolean followsVersions() {
            return kind.followsVersions(refresh);
        }

        /**
         * Returns whether a new instance lets the plugin request a push although the last description was too large.
         */
        boolean forgivesSize() {
            return pluginDecides() && refresh != RefreshMode.NEVER;
        }

        /** Returns false if the plugin alone decides whether to ask. */
        boolean checksStore() {
            return kind != PluginKind.KIP_1331 || followsVersions();
        }
    }

    /**
     * A push that has arrived.
     *
     * @param newcomer the instance that sent the push, if that instance is the newcomer; otherwise null
     * @param isRefresh whether the plugin need not be called if nothing would change
     */
    record Push(@Nullable Instance newcomer, boolean isRefresh) {}

    private final PushState state;
    private final DescriptionCheck check;

    /** When the group's topology started anew with a join through this proxy, if it did; in nanoseconds. */
    private final OptionalLong startedAt;

    private @Nullable Instance newcomer;

    /**
     * Whether a join still has to be handled. Joins are handled with a heartbeat, once the description store or plugin
     * has started.
     */
    private boolean hasJoin;

    /** Whether the store is known to lack the description, so that any member may send it. */
    private boolean isMissing;

    /** The hash code of the id of the member that was asked last. The id itself is not kept, because it can be long. */
    private int askedMember;

    /** The number of requests that the proxy has made by itself. */
    private int requests;

    /** Whether the plugin has requested a push, and no member has been asked yet. */
    private boolean pluginWaits;

    /** Whether a member was asked on behalf of the plugin, and no push has arrived yet. */
    private boolean askedForPlugin;

    GroupPushState(Uuid topologyId, Phase phase, OptionalLong startedAt, long now) {
        this.state = new PushState(topologyId);
        this.check = new DescriptionCheck(now);
        this.startedAt = startedAt;
        state.enter(phase);
    }

    Uuid topologyId() {
        return state.id();
    }

    boolean hasStartedSince(long nanoTime) {
        return startedAt.isPresent() && startedAt.getAsLong() - nanoTime >= 0;
    }

    /** Records the join of a member that can push. */
    synchronized void joined(Instance instance, boolean isNew, String memberId, Rules rules) {
        if (rules.checksStore()) {
            check.members().add(memberId, instance);
        }
        if (isNew) {
            newcomer = instance;
        }
        // A member that repeats its join has not received the response that asked for its description.
        hasJoin |= isNew || (instance.equals(newcomer) && wasAsked(memberId));
    }

    /** Returns whether the caller must call {@link #adopt} for a member. */
    synchronized boolean mustAdopt(String memberId) {
        return !check.members().isFull() && check.members().instanceOf(memberId).isEmpty();
    }

    /** Records a member that has joined before this proxy started, or through another one. */
    synchronized void adopt(String memberId, Instance instance, long now) {
        check.members().add(memberId, instance);
        // Its previous proxy may have left a repair unfinished.
        check.watch(now);
    }

    synchronized void left(String memberId) {
        // The proxy takes a reviewed member out again if another version has joined at the same time. The client never
        // sees the response to that join, so nobody needs to wait for its push.
        if (wasAsked(memberId)
                && check.members()
                        .instanceOf(memberId)
                        .flatMap(Instance::digest)
                        .isPresent()) {
            state.enter(Phase.WANTED);
        }
        check.members().remove(memberId);
    }

    private boolean wasAsked(String memberId) {
        return state.phase() == Phase.REQUESTED && askedMember == memberId.hashCode();
    }

    /** Records that members have joined or left. A request that has failed so far is then repeated soon. */
    synchronized void groupChanged(Rules rules, long now) {
        check.groupChanged(now);
        if (rules.followsVersions()) {
            state.restartBackoff(rules.settings, now);
        }
    }

    /** Records a heartbeat, with the answer of the store or plugin. */
    synchronized void heartbeat(String memberId, PushNeed need, Rules rules, long now) {
        if (rules.pluginDecides()) {
            pluginWaits |= need == PushNeed.NEEDED;
        } else if (need != PushNeed.UNKNOWN) {
            isMissing = need == PushNeed.NEEDED;
        }
        if (hasJoin) {
            hasJoin = false;
            afterJoin(rules, now);
        }
        if (isSettled() && isOfNewcomer(memberId)) {
            // The last push came from an earlier instance, so the newcomer's description is still missing.
            state.enter(Phase.WANTED);
        }
        if (isMissing && (state.phase() == Phase.UNKNOWN || state.phase() == Phase.STORED)) {
            state.enter(Phase.WANTED);
        } else if (!rules.pluginDecides() && need == PushNeed.NOT_NEEDED && newcomer == null) {
            state.enter(Phase.STORED);
        } else if (!rules.pluginDecides() && state.phase() == Phase.UNKNOWN && !check.isFailing()) {
            check.readSoon();
        }
    }

    private boolean isSettled() {
        return state.phase() == Phase.STORED || state.phase() == Phase.REJECTED;
    }

    private void afterJoin(Rules rules, long now) {
        if (newcomer == null) {
            return;
        }
        if (!rules.followsVersions()) {
            newcomer = null;
            if (rules.forgivesSize()) {
                state.enter(Phase.UNKNOWN);
            }
        } else if (isMissing && state.isAwaitingPush(now)) {
            // As in a broker, the instances that start a group are not all asked at once.
            state.restartBackoff(rules.settings, now);
        } else if (newcomer.digest().isPresent()) {
            newcomer = null;
            state.enter(Phase.UNKNOWN);
            check.readSoon();
        } else {
            state.enter(Phase.WANTED);
        }
    }

    /**
     * Returns whether the caller must read the stored digest now, and then call {@link #read} or {@link #readFailed}.
     */
    synchronized boolean tryRead(boolean isPluginFailing, long now) {
        return check.tryRead(isPluginFailing, now);
    }

    /**
     * Records the digest of the stored description. Returns whether that makes an open request unnecessary.
     *
     * @param need the answer at the heartbeat that caused the read. A store that cannot answer could not take another
     *     version either.
     */
    synchronized boolean read(Optional<String> digest, PushNeed need, Rules rules, long now) {
        if (check.dropOvertakenRead()) {
            return false;
        }
        if (check.isFailing()) {
            // The store is back, so the next push will probably succeed.
            state.restartBackoff(rules.settings, now);
        }
        if (check.seemsDamaged()
                && digest.isPresent()
                && newcomer != null
                && newcomer.digest().isPresent()) {
            // It was only an outage. The check decides again whether this instance must replace what is stored.
            newcomer = null;
            check.watch(now);
        }
        check.read(digest, rules.followsVersions() && need != PushNeed.UNKNOWN);
        if (digest.isEmpty()) {
            if ((state.phase() == Phase.UNKNOWN || state.phase() == Phase.STORED) && check.tryRestore()) {
                state.enter(Phase.WANTED);
            }
            isMissing = state.phase() != Phase.STORED;
            return false;
        }
        isMissing = false;
        if (newcomer != null && rules.followsVersions() && !digest.equals(newcomer.digest())) {
            return false;
        }
        newcomer = null;
        if (isSettled()) {
            return false;
        }
        boolean wasWanted = state.phase() != Phase.UNKNOWN;
        state.enter(Phase.STORED);
        return wasWanted;
    }

    synchronized void readFailed(Rules rules) {
        // A built-in store knows by itself whether a description is damaged.
        check.readFailed(rules.kind != PluginKind.BUILT_IN);
    }

    /**
     * Returns whether the caller must describe the group, and then call {@link #described} or {@link #notDescribed}.
     */
    synchronized boolean needsMembers(String memberId, boolean isJoin) {
        // A push describes the group anyway, so a new member gets until its next heartbeat to send one.
        return check.hasSuspect() || (!isJoin && check.members().lacksRank(memberId));
    }

    synchronized void described(RunningVersions running, Rules rules) {
        check.described(running, rules.keepsHistory).ifPresent(this::replaceWith);
    }

    synchronized void notDescribed(String memberId, boolean isPermanent) {
        check.notDescribed(memberId, isPermanent).ifPresent(this::replaceWith);
    }

    private void replaceWith(Instance youngest) {
        if (!youngest.equals(newcomer)) {
            check.replacing();
            newcomer = youngest;
            state.enter(Phase.WANTED);
        }
    }

    /**
     * Returns whether to ask a member for its description. Call this after {@link #heartbeat}, and only for a member
     * that can push. If the result is true, the caller must ask the member.
     */
    synchronized boolean tryAsk(String memberId, Rules rules, long now) {
        boolean anyMemberWillDo = isMissing || (newcomer == null && !rules.pluginDecides());
        boolean forProxy = (anyMemberWillDo || isOfNewcomer(memberId)) && state.tryRequest(rules.settings, now);
        boolean forPlugin = pluginWaits
                && state.phase() != Phase.REJECTED
                && (forProxy || !(hasOwnRequest() && state.isAwaitingPush(now)));
        pluginWaits &= !forPlugin;
        askedForPlugin |= forPlugin;
        if (forProxy) {
            askedMember = memberId.hashCode();
            requests++;
        }
        return forProxy || forPlugin;
    }

    /** Returns whether the proxy wants a description, whatever the plugin says. */
    private boolean hasOwnRequest() {
        return newcomer != null || isMissing;
    }

    private boolean isOfNewcomer(String memberId) {
        return newcomer != null && newcomer.hasMember(memberId.hashCode());
    }

    /** Records that a push has passed its checks. The caller must pass the result to {@link #ended}. */
    synchronized Push started(String memberId, String digest, Rules rules, long now) {
        check.members().instanceOf(memberId).ifPresent(instance -> instance.describedAs(digest));
        boolean isOfNewcomer = isOfNewcomer(memberId);
        // A broker asks once for each topology. Only the proxy that has seen the topology start knows that no other
        // proxy has asked before, and only at its first request.
        boolean isRefresh = rules.kind == PluginKind.KAFKA_4_4
                ? startedAt.isEmpty() || requests > 1
                : isOfNewcomer && !askedForPlugin;
        askedForPlugin = false;
        if (isOfNewcomer || isMissing || !rules.pluginDecides()) {
            state.pushStarted(rules.settings, now);
        }
        return new Push(isOfNewcomer ? newcomer : null, isRefresh);
    }

    /** Records that the description store or plugin has accepted a push, or has failed to store it. */
    synchronized void ended(Push push, PushOutcome outcome, Rules rules, long now) {
        pluginWaits = false;
        check.watch(now);
        if (outcome instanceof PushOutcome.Stored) {
            isMissing = false;
            check.stored();
            settle(push.newcomer, Phase.STORED);
        } else if (rules.pluginDecides() && push.newcomer == null && !isMissing) {
            // The plugin has its own backoff, and knows which failures are permanent.
            return;
        } else if (outcome instanceof PushOutcome.Rejected) {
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
        if (sender != null && result == Phase.REJECTED) {
            sender.rejectDescription();
        }
        if (sender != null && sender.equals(newcomer)) {
            newcomer = null;
        }
        if (newcomer == null || !newcomer.hasMember(askedMember)) {
            state.enter(result);
        }
    }
}
