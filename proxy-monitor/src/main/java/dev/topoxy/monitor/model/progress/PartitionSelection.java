package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which partitions count towards the lag of a group. Normally all partitions of a topic count, including those
 * that no proxy has seen, so that a total never shrinks because one part is unknown. The exception is a sidecar that
 * does not know all instances of the application. It leaves out the partitions of the unknown instances, because
 * otherwise every sidecar would query the brokers for all partitions.
 *
 * <p>A topic that no member reads still counts until its offsets are deleted, or until a new version of the application
 * has dropped the topic (see {@link TopicCompanions}). If a Streams application has not committed in a topic yet, the
 * topic counts until it is deleted, or until the application's other offsets are.
 */
final class PartitionSelection {
    /** How long a topic without commits counts after a plain consumer has last read it. */
    private static final Duration UNCOMMITTED = Duration.ofMinutes(10);

    private final GroupSituation group;
    private final Application application;
    private final Map<TopicPartition, PartitionProgress> history;
    private final PartitionOwners owners;
    private final TopicCompanions companions;
    private final Map<TopicPartition, ReadPartition> known = new HashMap<>();
    private final long lastReadAt;

    /** The partitions whose committed offset or topic the brokers have dropped since they were last read. */
    private final Set<TopicPartition> lost;

    /** Whether the brokers have just dropped the last committed offsets of the group. */
    private final boolean hasLostAllCommits;

    /** Whether all instances of the group are known, or none runs. */
    private final boolean seesAllInstances;

    /**
     * Selects the partitions for one diagnosis.
     *
     * @param recalled the partitions that the group's checkpoint names
     */
    PartitionSelection(
            GroupSituation group,
            Map<TopicPartition, PartitionProgress> history,
            Map<String, List<String>> companions,
            TopicsBeforeStart beforeStart,
            Stream<TopicPartition> recalled,
            Predicate<ObservedPartition> isOfDeletedTopic) {
        this.group = group;
        this.history = history;
        application = group.application();
        this.companions = new TopicCompanions(application, companions, beforeStart, this::lastGain);
        owners = new PartitionOwners(application.membership().members(), application.observed());
        seesAllInstances = !group.hasMembers()
                || (application.membership().processes().isPresent()
                        && !application.instances().isPartial());
        group.facts().partitions().forEach(facts -> known.put(facts.name(), withOwner(facts)));
        Stream.concat(owners.assigned().stream(), recalled)
                .filter(name -> LegalTopicNames.isLegal(name.topic()) && name.partition() >= 0)
                .forEach(name -> known.computeIfAbsent(name, this::unseen));
        lastReadAt = readAt(known.values());
        lost = known.values().stream()
                .filter(each -> hasLostItsCommit(each) || isOfDeletedTopic.test(each.facts()))
                .map(ReadPartition::name)
                .collect(Collectors.toSet());
        hasLostAllCommits =
                known.values().stream().noneMatch(each -> each.facts().committed() >= 0)
                        && known.values().stream().anyMatch(each -> hadCommit(each) && hasLostItsCommit(each));
    }

    /** Returns when this proxy last saw a member get a partition that the member did not have before. */
    private Instant lastGain(Member member) {
        long now = group.now().millis();
        return group.now()
                .toInstant(known.values().stream()
                        .filter(each -> each.memberId().equals(member.id()))
                        .map(each -> history.get(each.name()))
                        .mapToLong(before -> before == null ? now : before.heldSince(member.id(), now))
                        .max()
                        .orElse(now));
    }

    private ReadPartition unseen(TopicPartition name) {
        return withOwner(ObservedPartition.unknown(name));
    }

    private ReadPartition withOwner(ObservedPartition facts) {
        Optional<PartitionProgress> before = Optional.ofNullable(history.get(facts.name()));
        Optional<Member> owner = owners.find(
                facts, before.flatMap(PartitionProgress::provenMember).orElse(""));
        long readAt = Math.max(
                Math.max(group.readAt(facts), group.now().toMillis(owner.map(Member::lastSeen))),
                before.map(PartitionProgress::readAt).orElse(ClockReading.NEVER));
        Optional<Member> guess = owner.isEmpty() && seesAllInstances ? owners.guess(facts) : Optional.empty();
        return new ReadPartition(facts, owner.or(() -> guess), guess.isPresent(), readAt, false);
    }

    /**
     * Returns the partitions in no particular order. The stream may be very long, because another proxy can report any
     * number of partitions for a topic.
     */
    Stream<ReadPartition> partitions(Mode mode) {
        if (application.discovered().isPresent()) {
            return known.values().stream();
        }
        if (!countsWholeTopics(mode)) {
            return known.values().stream().filter(each -> isStillRead(List.of(each), false));
        }
        var byTopic = known.values().stream()
                .collect(Collectors.groupingBy(each -> each.facts().topic()));
        return byTopic.values().stream()
                .filter(ofTopic -> isStillRead(ofTopic, isWanted(ofTopic)))
                .flatMap(ofTopic -> mayBeRetired(ofTopic)
                        ? withUnseen(ofTopic).map(ReadPartition::possiblyRetired)
                        : withUnseen(ofTopic));
    }

    /**
     * Returns whether only the brokers name a topic, while the group reads others. Its consumer may have died before this
     * proxy started, or a deployment may have dropped it. Both leave the same offsets and subscriptions behind.
     */
    private boolean mayBeRetired(List<ReadPartition> ofTopic) {
        String topic = ofTopic.get(0).facts().topic();
        return companions.beforeStart().isGuessed(topic)
                && ofTopic.stream().allMatch(ReadPartition::isOnlyListed)
                && !known.values().stream().allMatch(ReadPartition::isOnlyListed)
                && !isSubscribed(topic);
    }

    /** Returns whether partitions count even if no known client reads them. */
    boolean countsWholeTopics(Mode mode) {
        return group.hasHadMembers() && (mode != Mode.SIDECAR || seesAllInstances);
    }

    /** Returns whether a topic counts even if the group runs without reading it. */
    private boolean isWanted(List<ReadPartition> ofTopic) {
        String topic = ofTopic.get(0).facts().topic();
        return companions.update(topic, ofTopic, group.now().toInstant(readAt(ofTopic))) || isSubscribed(topic);
    }

    private static long readAt(Collection<ReadPartition> partitions) {
        return partitions.stream().mapToLong(ReadPartition::readAt).max().orElse(ClockReading.NEVER);
    }

    /**
     * Returns whether a live member has subscribed to a topic, and no later join with another subscription can have
     * been missed.
     */
    private boolean isSubscribed(String topic) {
        return application.topicUse().subscription().stream()
                .anyMatch(last -> last.topics().contains(topic)
                        && last.at().isAfter(application.observed().from())
                        && application.stateOf(last.member()).isAlive());
    }

    private Stream<ReadPartition> withUnseen(List<ReadPartition> ofTopic) {
        String topic = ofTopic.get(0).facts().topic();
        TopicUse use = application.topicUse();
        int size = use.size(topic).map(TopicUse.Size::partitions).orElse(0);
        Stream<TopicPartition> all = IntStream.range(0, size).mapToObj(number -> new TopicPartition(topic, number));
        return Stream.concat(
                ofTopic.stream(), all.filter(name -> !known.containsKey(name)).map(this::unseen));
    }

    /** Returns whether the group reads any of these partitions, or will when it runs again. */
    private boolean isStillRead(List<ReadPartition> partitions, boolean isWanted) {
        if (partitions.stream().anyMatch(each -> each.provenMember().isPresent())) {
            return true;
        }
        long readAt = readAt(partitions);
        boolean runsWithoutThem = !isWanted && runsWithout(partitions);
        // For a partition that comes from the monitor's saved state, nothing is known until the brokers have answered.
        boolean isRecalled = isWanted && readAt == ClockReading.NEVER;
        boolean hasCommits = partitions.stream()
                .map(each -> each.facts().commit())
                .anyMatch(commit -> commit.isPresent() ? commit.get().offset() >= 0 : isRecalled);
        return !runsWithoutThem && (hasCommits || awaitFirstCommit(partitions, readAt));
    }

    /** Returns whether the group has gone on reading for some time since it last read any of these partitions. */
    boolean runsWithout(List<ReadPartition> partitions) {
        return group.hasHadMembers()
                && DiagnosisTimeouts.RESTART.isOverAfter(Duration.ofMillis(lastReadAt - readAt(partitions)));
    }

    private boolean awaitFirstCommit(List<ReadPartition> partitions, long readAt) {
        Duration unread = Duration.ofMillis(group.observedUntil() - readAt);
        // A fetch alone is not enough, because another consumer in the process may use the client id of a member. Such
        // a consumer does not ask for the group's offsets.
        return partitions.stream()
                        .anyMatch(each -> each.facts().lookup().isPresent()
                                || each.facts().offeredAt().isPresent()
                                || each.facts().committer().isPresent())
                && partitions.stream().noneMatch(each -> lost.contains(each.name()))
                && (group.isStreams()
                        ? !hasLostAllCommits
                        : unread.compareTo(group.commits() ? UNCOMMITTED : DiagnosisTimeouts.OFFSETS.duration()) < 0);
    }

    /** Returns whether the brokers have dropped the committed offset or the topic of any partition. */
    boolean hasLostPartitions() {
        return !lost.isEmpty();
    }

    private boolean hasLostItsCommit(ReadPartition partition) {
        // If no client has asked for the offset, the first query that finds none does not show that there ever was one.
        return (partition.facts().isCarried() || hadCommit(partition)) && partition.hasLostItsCommit(group);
    }

    /** Returns whether a partition had a committed offset at the last diagnosis. */
    private boolean hadCommit(ReadPartition partition) {
        PartitionProgress before = history.get(partition.name());
        return before != null && before.hasCommit();
    }
}
