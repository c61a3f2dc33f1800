package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics that a group of plain consumers read before this proxy started. If the only consumer of such a topic has
 * ended, no traffic shows the topic, and the group would look healthy. The group's checkpoint names the topics. Without
 * one, any topic in which the group has offsets may be among them.
 *
 * <p>Unless the checkpoint has a topic's {@link TopicCompanions}, the members that are older than this proxy take their
 * place. That is a guess, because a deployment may have dropped the topic, so the topic raises no alarm.
 */
final class TopicsBeforeStart {

    private final Set<String> olderMembers = new HashSet<>();

    /** The number of partitions of each saved topic that may still count. */
    private final Map<String, Integer> saved = new HashMap<>();

    private Set<String> withSavedCompanions = Set.of();
    private boolean hasCheckpoint;

    /** Outlasts their ids, because a classic consumer stays a companion when it returns under a new one. */
    private boolean hasHadOlderMembers;

    boolean hasCheckpoint() {
        return hasCheckpoint;
    }

    void restore(SavedProgress progress) {
        hasCheckpoint = true;
        saved.putAll(progress.topics());
        withSavedCompanions = Set.copyOf(progress.companions().keySet());
    }

    /** Notes which members are older than this proxy. */
    void noteMembers(GroupSituation group, Duration followedFor) {
        Application application = group.application();
        // Later, the start of a member may just have been forgotten.
        if (!DiagnosisTimeouts.RESTART.isOverAfter(followedFor)) {
            TopicCompanions.ofUnknownAge(application).forEach(olderMembers::add);
        }
        olderMembers.removeIf(id -> !group.hasPlainConsumers()
                || application.discovered().isPresent()
                || application.stateOf(id) == MemberState.GONE);
        hasHadOlderMembers |= !olderMembers.isEmpty();
    }

    /** Forgets the saved topics that no longer count, once the members have had time to connect. */
    void retain(Set<String> counted, Duration followedFor) {
        if (!isSettling(followedFor)) {
            saved.keySet().retainAll(counted);
        }
    }

    /** Returns whether the members that read the saved topics may not have connected yet. */
    boolean isSettling(Duration followedFor) {
        return hasCheckpoint && !DiagnosisTimeouts.RESTART.isOverAfter(followedFor);
    }

    /** Returns whether only the brokers' list of the group's offsets can name the topics. */
    boolean needList() {
        return !hasCheckpoint && !olderMembers.isEmpty();
    }

    Map<String, Integer> saved() {
        return Map.copyOf(saved);
    }

    Stream<TopicPartition> savedPartitions(int limit) {
        return saved.entrySet().stream()
                .flatMap(topic ->
                        IntStream.range(0, topic.getValue()).mapToObj(each -> new TopicPartition(topic.getKey(), each)))
                .limit(limit);
    }

    /** Returns the members that may have run beside the consumer of a topic that this proxy has never seen read. */
    Set<String> guessCompanions(String topic, List<ReadPartition> partitions) {
        boolean mayHaveBeenRead =
                hasCheckpoint ? saved.containsKey(topic) : partitions.stream().allMatch(ReadPartition::isOnlyListed);
        return mayHaveBeenRead && isGuessed(topic) ? olderMembers : Set.of();
    }

    /** Returns whether the companions of a topic that this proxy has never seen read are only a guess. */
    boolean isGuessed(String topic) {
        return hasHadOlderMembers && !withSavedCompanions.contains(topic);
    }
}
