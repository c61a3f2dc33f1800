package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.restore.Restore;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Request;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The context that all partitions of a group share during one diagnosis: the states of the members, the restores,
 * whether the group commits, and the time up to which it was observed. Times in milliseconds are readings of the
 * monotonic clock in {@link #now}.
 *
 * @param application all that is known besides the offsets
 * @param facts the merged offset observations of all proxies
 * @param hasHadMembers false for consumers that assign their partitions themselves
 * @param commits whether the group commits offsets. If it does not, only its fetches show its progress.
 * @param restores the restores of active tasks
 */
record GroupSituation(
        Application application,
        ObservedOffsets facts,
        ClockReading now,
        boolean hasHadMembers,
        boolean commits,
        Set<MemberState> memberStates,
        List<Restore> restores) {

    static GroupSituation of(Application application, ObservedOffsets facts, ClockReading now) {
        Membership group = application.membership();
        boolean hasHadMembers = facts.hasHadMembers() || facts.isShareGroup() || !group.equals(Membership.NONE);
        boolean commits = facts.partitions().stream()
                        .anyMatch(each ->
                                each.committed() >= 0 || each.committer().isPresent())
                || group.members().stream().anyMatch(member -> member.tasks().isPresent())
                || group.kind().equals(Optional.of(GroupKind.STREAMS));
        var states = group.members().stream().map(application::stateOf).collect(Collectors.toSet());
        List<Restore> restores = application.restores().of(Restore.Role.ACTIVE);
        return new GroupSituation(application, facts, now, hasHadMembers, commits, states, restores);
    }

    /** Returns this situation for a group that is known to commit, even if no current observation shows a commit. */
    GroupSituation withCommits() {
        return new GroupSituation(application, facts, now, hasHadMembers, true, memberStates, restores);
    }

    /**
     * Returns the time up to which the observations of all proxies have arrived. If observations are missing, the
     * brokers must supply the offsets, and the current time is returned.
     */
    long observedUntil() {
        ObservedPeriod observed = application.observed();
        return observed.isComplete() ? now.toMillis(observed.to()) : now.millis();
    }

    /** Returns how much observed time has passed since the given time, or zero if that time is {@code NEVER}. */
    Duration observedSince(long time) {
        return time == ClockReading.NEVER
                ? Duration.ZERO
                : application.observed().since(now.toInstant(time));
    }

    /** Returns whether an offset that was last confirmed at the given time is recent enough to count as known. */
    boolean isCurrent(long confirmedAt) {
        return observedUntil() - confirmedAt
                < DiagnosisTimeouts.OFFSETS.duration().toMillis();
    }

    /** Returns whether an offset that counts as current may have been read late, and so be older than it seems. */
    boolean mayHaveLateOffsets() {
        return !DiagnosisTimeouts.OFFSETS.hasPassed(application.observed().readLateAt(), application.time());
    }

    /** Returns why Topoxy cannot find out the offsets that are missing. */
    Optional<String> whyUnknown() {
        return application.observed().whyIncomplete().or(facts::whyUnknown);
    }

    /**
     * Returns whether this is a share group. Its members acknowledge records instead of committing offsets, so only
     * queries to the brokers show its progress.
     */
    boolean isShareGroup() {
        Optional<Protocol> protocol = application.membership().protocol();
        return protocol.isPresent() ? protocol.get() == Protocol.SHARE : facts.isShareGroup();
    }

    /** Returns whether the members are consumers that may each subscribe to topics of their own. */
    boolean hasPlainConsumers() {
        return hasHadMembers && !isStreams() && !isShareGroup();
    }

    boolean hasMembers() {
        return !memberStates.isEmpty();
    }

    boolean hasLiveMembers() {
        return memberStates.contains(MemberState.RUNNING) || isRebalancing();
    }

    /** Returns whether the group has no members left, and the last member did not simply time out. */
    boolean hasEndedCleanly() {
        return !hasMembers()
                && application.membership().rebalances().stream()
                        .limit(1)
                        .noneMatch(last -> last.cause() == Rebalance.Cause.TIMED_OUT);
    }

    boolean isStreams() {
        return application.membership().kind().equals(Optional.of(GroupKind.STREAMS));
    }

    boolean isRebalancing() {
        return memberStates.contains(MemberState.JOINING);
    }

    /** Returns whether a member processes none of its tasks, because its thread is restoring one of them. */
    boolean isHeldUpByRestore(Optional<String> member) {
        return restores.stream()
                .anyMatch(restore -> restore.blocksThread() && restore.member().equals(member));
    }

    /**
     * Returns when the restore of the active task for an input partition began. The task is recognized by a changelog
     * partition that has the same number.
     */
    Optional<Instant> restoreOf(ObservedPartition partition, Optional<String> member) {
        return restores.stream()
                .filter(restore -> member.isEmpty() || restore.member().equals(member))
                .filter(restore ->
                        restore.unfinished().stream().anyMatch(part -> part.partition() == partition.partition()))
                .map(Restore::since)
                .findFirst();
    }

    /**
     * Returns the time of the last commit that a consumer of the partition has sent through a proxy. The commits of
     * tools are excluded, and are recognized by their missing member id.
     */
    Optional<Instant> lastCommitOfReader(ObservedPartition partition) {
        Optional<Request> committer = partition.committer();
        return committer
                .filter(each -> !each.sender().isEmpty() || !hasHadMembers)
                .map(Request::at);
    }

    /** Returns whether the committed offset of a partition comes from a reader that uses a proxy. */
    boolean isCommitOfReader(ObservedPartition partition) {
        return isShareGroup() || isPresentCommit(partition, lastCommitOfReader(partition));
    }

    /** Returns whether the committed offset of a partition comes from a tool that uses a proxy. */
    boolean isCommitOfTool(ObservedPartition partition) {
        return !isCommitOfReader(partition)
                && isPresentCommit(partition, partition.committer().map(Request::at));
    }

    /**
     * Returns the last time at which a reader was seen at the committed offset, because it committed the offset or looked
     * it up in order to begin there. Returns {@code NEVER} if only the brokers have named the offset.
     */
    long seenAtCommit(ObservedPartition partition) {
        if (isShareGroup()) {
            // The brokers move the offset of a share group with each acknowledgement.
            return now.toMillis(partition.commit().map(ObservedPartition.Commit::confirmedAt));
        }
        Optional<Instant> lookup =
                partition.lookup().filter(each -> !each.sender().isEmpty()).map(Request::at);
        long seenAt = Math.max(now.toMillis(lastCommitOfReader(partition)), now.toMillis(lookup));
        return isPresentCommit(partition, now.toOptional(seenAt)) ? seenAt : ClockReading.NEVER;
    }

    private static boolean isPresentCommit(ObservedPartition partition, Optional<Instant> sentAt) {
        Optional<Instant> since = partition.commit().map(ObservedPartition.Commit::since);
        return since.isPresent() && sentAt.isPresent() && !sentAt.get().isBefore(since.get());
    }

    /** Returns the last time at which the group fetched, committed or looked up a partition through a proxy. */
    long readAt(ObservedPartition partition) {
        return Math.max(
                now.toMillis(partition.lastClient().map(Request::at)), now.toMillis(lastCommitOfReader(partition)));
    }
}
