package dev.topoxy.filters.description.push;

import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.description.plugin.PushOutcome;
import dev.topoxy.filters.description.push.PushReason.GroupFacts;
import dev.topoxy.filters.description.push.PushReason.MemberFacts;
import dev.topoxy.filters.description.push.PushReason.Repair;
import dev.topoxy.filters.description.push.StoredDescription.Content;
import dev.topoxy.filters.description.push.StoredDescription.Read;
import dev.topoxy.filters.description.push.StoredDescription.Status;
import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.plugin.internal.PushState;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Collects, for one group and topology, the facts from which {@link PushReason} decides whether a member is asked for
 * its topology description. The methods named {@code on…} record events, and only {@link #tryAsk} starts a request.
 *
 * <p>The proxy has one request open at a time. If that gets lost or its push fails, the facts stay the same, so it is
 * repeated after a backoff. Members are identified by the hash codes of their ids, because ids can be long. Times are
 * in milliseconds. Thread-safe.
 */
final class GroupPushState {

    /** The time in which the slow write of an instance that has left is expected to arrive. */
    private static final long SETTLING_MS = Duration.ofSeconds(30).toMillis();

    /**
     * A push that has arrived.
     *
     * @param isOwn false if only the plugin wants it, which has its own backoff and knows which failures are permanent
     * @param isRefresh whether the plugin need not be called if nothing would change
     */
    record Push(int member, String digest, boolean isOwn, boolean isRefresh) {}

    /** The newest instance at this proxy, until its version is stored or rejected. */
    private record Newcomer(Instance instance, boolean isTagged) {}

    /** The instance that has joined the group last, if it uses this proxy and may differ from what is stored. */
    private record Repairer(Instance instance, Repair repair) {}

    private enum PluginRequest {
        NONE,
        WAITING,
        PASSED_ON
    }

    private final StoredDescription stored;
    private final JoinOrder members = new JoinOrder();
    private final HistoryGaps gaps = new HistoryGaps();
    private final PushState backoff;

    /** When the group's topology started anew with a join through this proxy, if it did; in nanoseconds. */
    private final OptionalLong startedAt;

    private @Nullable Newcomer newcomer;
    private @Nullable Repairer repairer;

    /** Whether the result of the last read has yet to be compared with the group's members. */
    private boolean mustCompare;

    private long changedAt;
    private boolean hasReplacedOnSuspicion;
    private boolean isRejected;
    private PluginRequest pluginRequest = PluginRequest.NONE;

    /** The member that has got the open request. */
    private OptionalInt asked = OptionalInt.empty();

    private int requests;

    GroupPushState(Uuid topologyId, Status status, OptionalLong startedAt, long now) {
        this.stored = new StoredDescription(status, now);
        this.backoff = new PushState(topologyId);
        this.startedAt = startedAt;
        this.changedAt = now;
        closeRequest();
    }

    Uuid topologyId() {
        return backoff.id();
    }

    boolean hasStartedSince(long nanoTime) {
        return startedAt.isPresent() && startedAt.getAsLong() - nanoTime >= 0;
    }

    /** Returns why the caller must ask a member that can push, or empty if it must not. */
    synchronized Optional<PushReason> tryAsk(int member, PushPolicy policy, long now) {
        Optional<PushReason> reason =
                PushReason.of(memberFacts(member, policy), groupFacts(now), backoff.isBackingOff(now));
        if (reason.isPresent() && pluginRequest == PluginRequest.WAITING) {
            pluginRequest = PluginRequest.PASSED_ON;
        }
        if (isOwn(reason)) {
            backoff.tryRequest(policy.settings(), now);
            asked = OptionalInt.of(member);
            requests++;
        }
        return reason;
    }

    private MemberFacts memberFacts(int member, PushPolicy policy) {
        boolean isVersionKnown = newcomer != null && newcomer.instance.digest().isPresent();
        return new MemberFacts(isNew(member, policy), isVersionKnown, repairBy(member), canFillGap(member));
    }

    private GroupFacts groupFacts(long now) {
        boolean pluginAsks = pluginRequest == PluginRequest.WAITING && !backoff.isAwaitingPush(now);
        return new GroupFacts(stored.status(), isRejected, mayReplaceOnSuspicion(now), pluginAsks);
    }

    private boolean mayReplaceOnSuspicion(long now) {
        return now - changedAt >= SETTLING_MS && !hasReplacedOnSuspicion;
    }

    /**
     * Without a history, the stored description is the only proof that the previous version has run, and a rollback
     * needs that proof. So an instance that {@code allow-safe} has tagged leaves it alone until it is outdated.
     */
    private boolean isNew(int member, PushPolicy policy) {
        return policy.followsVersions()
                && newcomer != null
                && newcomer.instance.hasMember(member)
                && (policy.keepsHistory() || !newcomer.isTagged);
    }

    private Repair repairBy(int member) {
        return repairer != null && repairer.instance.hasMember(member) && !repairer.instance.isDescriptionRejected()
                ? repairer.repair
                : Repair.NOT_NEEDED;
    }

    private boolean canFillGap(int member) {
        return gaps.lacksVersionOf(member)
                && members.instanceOf(member)
                        .filter(instance -> !instance.isDescriptionRejected())
                        .isPresent();
    }

    private static boolean isOwn(Optional<PushReason> reason) {
        return reason.filter(each -> each != PushReason.PLUGIN_REQUEST).isPresent();
    }

    /** Closes a request whose reason is gone, as when another proxy has stored the description. Returns if it has. */
    synchronized boolean closeNeedlessRequest(PushPolicy policy, long now) {
        boolean isNeedless = asked.isPresent()
                && stored.status() == Status.PRESENT
                && !isOwn(PushReason.of(memberFacts(asked.getAsInt(), policy), groupFacts(now), false));
        if (isNeedless) {
            closeRequest();
        }
        return isNeedless;
    }

    private void closeRequest() {
        asked = OptionalInt.empty();
        backoff.enter(PushState.Phase.WANTED);
    }

    private boolean wasAsked(int member) {
        return asked.equals(OptionalInt.of(member));
    }

    /** Records the join of a member that can push. */
    synchronized void onJoined(
            int member, Instance instance, boolean isFirst, boolean isTagged, PushPolicy policy, long now) {
        if (policy.isRead()) {
            members.add(member, instance);
        }
        if (isFirst) {
            newcomer = new Newcomer(instance, isTagged);
            isRejected &= !policy.asksAfterRejection();
        }
        // A member that repeats its join has not received the response that asked for its description.
        boolean startsOver = policy.followsVersions() && (isFirst || wasAsked(member));
        // As in a broker, the instances that start a group are not all asked at once.
        if (startsOver && !(stored.status() == Status.MISSING && backoff.isAwaitingPush(now))) {
            closeRequest();
            instance.digest().ifPresent(known -> stored.readSoon());
        }
    }

    synchronized boolean hasMember(int member) {
        return members.instanceOf(member).isPresent();
    }

    /** Returns whether the caller must call {@link #onAdopted} for a member. */
    synchronized boolean mustAdopt(int member) {
        return !members.isFull() && members.instanceOf(member).isEmpty();
    }

    /** Records a member that has joined before this proxy started, or through another one. */
    synchronized void onAdopted(int member, Instance instance, long now) {
        members.add(member, instance);
        // Its previous proxy may have left a repair unfinished.
        changedAt = now;
    }

    synchronized void onLeft(int member, long now) {
        // The proxy takes a reviewed member out again if another version has joined at the same time. The client never
        // sees the response to that join, so nobody needs to wait for its push.
        if (wasAsked(member)
                && backoff.isAwaitingPush(now)
                && members.instanceOf(member).flatMap(Instance::digest).isPresent()) {
            closeRequest();
        }
        members.remove(member);
    }

    /**
     * Records that members have joined or left. If the stored description follows new versions, this resets the
     * backoff, so that a failed request is repeated after at most {@code push.timeout.ms}.
     */
    synchronized void onGroupChanged(PushPolicy policy, long now) {
        changedAt = now;
        hasReplacedOnSuspicion = false;
        repairer = null;
        if (policy.followsVersions()) {
            backoff.restartBackoff(policy.settings(), now);
        }
    }

    /** Records the answer of the store or plugin at a heartbeat. */
    synchronized void onHeartbeat(PushNeed need, PushPolicy policy) {
        stored.onHeartbeat(need, policy);
        if (stored.status() == Status.MISSING) {
            gaps.onNothingStored();
        }
        if (policy.pluginDecides() && need == PushNeed.NEEDED) {
            pluginRequest = PluginRequest.WAITING;
        } else if (!policy.pluginDecides() && need == PushNeed.NOT_NEEDED) {
            // The store has accepted another version, which is worth asking for if it gets lost.
            isRejected = false;
        }
    }

    /** Starts a read of the stored description if one is due. The caller must then call {@link #onRead}. */
    synchronized Optional<Read> tryRead(boolean isPluginFailing, long now) {
        return stored.tryRead(isPluginFailing, changedAt, now);
    }

    /**
     * Records the result of a read.
     *
     * @param canReplace whether the store could take another version now
     */
    synchronized void onRead(Read read, Content result, boolean canReplace, PushPolicy policy, long now) {
        if (stored.hasLastReadFailed() && result.status() != Status.UNREADABLE) {
            // The store is back, so the next push will probably succeed.
            backoff.restartBackoff(policy.settings(), now);
        }
        if (!stored.onRead(read, result, policy)) {
            return;
        }
        stored.digest().ifPresent(gaps::onStored);
        if (newcomer != null && isStored(newcomer.instance)) {
            newcomer = null;
        }
        repairer = null;
        mustCompare = stored.status() == Status.UNREADABLE
                || (canReplace && stored.status() == Status.PRESENT && !members.allLocalMatch(this::isStored));
    }

    private boolean isStored(Instance instance) {
        return stored.digest().isPresent() && stored.digest().equals(instance.digest());
    }

    /** Returns whether the caller must describe the group, and call {@link #onDescribed} or {@link #onNotDescribed}. */
    synchronized boolean needsMembers(int member, boolean isJoin) {
        // A push describes the group anyway, so a new member gets until its next heartbeat to send one.
        return mustCompare || (!isJoin && members.lacksRank(member));
    }

    synchronized void onDescribed(RunningVersions running, PushPolicy policy) {
        Set<String> all = running.byMember().keySet();
        members.onDescribed(all);
        gaps.onDescribed(running, this::hasMember);
        stored.digest().ifPresent(gaps::onStored);
        // Members without a tag may run the previous version, which only a history would remember.
        Set<String> untagged = running.unknownMembers();
        compare(members.youngestAmong(policy.keepsHistory() || untagged.isEmpty() ? all : untagged)
                .map(youngest -> new Repairer(youngest, needOfRepair(running, youngest, policy))));
    }

    private Repair needOfRepair(RunningVersions running, Instance youngest, PushPolicy policy) {
        // What cannot be read now may be the only proof that the previous version has run.
        boolean mayBeOnlyProof = !policy.keepsHistory()
                && youngest.digest().filter(running::hasOtherThan).isPresent();
        if (stored.digest().map(running::includes).orElse(mayBeOnlyProof)) {
            return Repair.NOT_NEEDED;
        }
        return stored.isComparable()
                        && running.unknownMembers().stream().allMatch(id -> youngest.hasMember(id.hashCode()))
                ? Repair.NEEDED
                : Repair.SUSPECTED;
    }

    /**
     * Records that the broker has not listed the members.
     *
     * @param isPermanent whether it never will. The proxy then assumes that the given member has joined last.
     */
    synchronized void onNotDescribed(int member, boolean isPermanent) {
        members.onNotDescribed(member);
        compare(members.instanceOf(member)
                .filter(any -> isPermanent)
                .map(instance -> new Repairer(instance, Repair.SUSPECTED)));
    }

    private void compare(Optional<Repairer> youngest) {
        if (mustCompare) {
            repairer = youngest.filter(each -> !isStored(each.instance)).orElse(null);
        }
        mustCompare = false;
    }

    /** Returns whether the caller must read the history, and call {@link #onLookedUp} or {@link #onLookUpFailed}. */
    synchronized boolean tryLookUp(PushPolicy policy) {
        // Most groups run one version, which is the stored one. The cheaper read of that digest comes first.
        return policy.followsVersions() && stored.digest().isPresent() && gaps.tryLookUp();
    }

    synchronized void onLookedUp(Set<String> digests) {
        gaps.onLookedUp(digests);
    }

    synchronized void onLookUpFailed() {
        gaps.onLookUpFailed();
    }

    /** Records that a push has passed its checks. The caller must pass the result to {@link #onPushEnded}. */
    synchronized Push onPushArrived(int member, String digest, PushPolicy policy, long now) {
        members.instanceOf(member).ifPresent(instance -> instance.describedAs(digest));
        boolean isRequested = wasAsked(member) || isNew(member, policy);
        // A broker asks once for each topology. Only the proxy that has seen the topology start knows that no other
        // proxy has asked before, and only at its first request.
        boolean isRefresh = policy.pluginDecides()
                ? isRequested && pluginRequest == PluginRequest.NONE
                : startedAt.isEmpty() || requests > 1;
        boolean isOwn = isRequested || stored.status() == Status.MISSING || !policy.pluginDecides();
        if (isOwn) {
            backoff.pushStarted(policy.settings(), now);
        }
        return new Push(member, digest, isOwn, isRefresh);
    }

    /** Records the outcome of a push. If that starts a read, the caller must call {@link #onReadBack}. */
    synchronized Optional<Read> onPushEnded(Push push, PushOutcome outcome, PushPolicy policy, long now) {
        pluginRequest = PluginRequest.NONE;
        if (outcome instanceof PushOutcome.Stored) {
            hasReplacedOnSuspicion |= repairBy(push.member) == Repair.SUSPECTED
                    && mayReplaceOnSuspicion(now)
                    && !stored.digest().equals(Optional.of(push.digest));
            isRejected = false;
            repairer = null;
            mustCompare = false;
            gaps.onStored(push.digest);
            onAnswered(push.member);
            return stored.onWritten(push.digest, policy, now);
        }
        if (push.isOwn && outcome instanceof PushOutcome.Rejected) {
            onRejected(push.member);
        } else if (push.isOwn) {
            backoff.pushFailed(policy.settings(), now);
        }
        return Optional.empty();
    }

    /** Records the result of a read that follows a write. Returns the time until the next one, if there is one. */
    synchronized OptionalLong onReadBack(Read read, Content result, long now) {
        return stored.onReadBack(read, result, now);
    }

    /** Records that a member's description is too large or invalid, so that another push would fail too. */
    synchronized void onRejected(int member) {
        isRejected = true;
        members.instanceOf(member).ifPresent(Instance::rejectDescription);
        onAnswered(member);
    }

    private void onAnswered(int member) {
        if (newcomer != null && newcomer.instance.hasMember(member)) {
            newcomer = null;
        }
        // If a newer instance has been asked in the meantime, its push is still expected.
        if (asked.isEmpty() || wasAsked(member)) {
            closeRequest();
        }
    }
}
