package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;

/**
 * What the brokers say about the topics that a {@link Growth} concerns. A topic that they do not show is missing.
 *
 * @param partitions as {@link dev.topoxy.filters.topology.layout.TaskLayout#of} expects them
 * @param cleanup the policies of the {@link #changelogs}
 * @param configs the configurations of the {@link #inputAndCopy}
 * @param replicas the replication factors of the {@link #inputAndCopy}
 */
public record BrokerFacts(
        Map<String, Integer> partitions,
        Map<String, CleanupPolicy> cleanup,
        Map<String, Config> configs,
        Map<String, Integer> replicas) {

    public static final BrokerFacts NONE = new BrokerFacts(Map.of(), Map.of(), Map.of(), Map.of());

    /** Returns the topics whose numbers of partitions matter to one user of a growing topic. */
    public static Stream<String> related(TopicUser user, String topic) {
        Stream<String> used = user.topics().uses().stream()
                .filter(use -> use.role().isRead() || use.role().isInternal())
                .map(Use::topic);
        return Stream.of(inputAndCopy(user, topic), used, changelogs(user)).flatMap(topics -> topics);
    }

    /** Returns the changelog of each store. That one does not exist is a fact too. */
    public static Stream<String> changelogs(TopicUser user) {
        return user.topology().stream()
                .flatMap(known -> known.topics().stream())
                .filter(name -> InternalTopics.isChangelog(user.name(), name));
    }

    /** Returns the growing topic, and the topic to which a Streams application would copy it. */
    public static Stream<String> inputAndCopy(TopicUser user, String topic) {
        Optional<String> copy = user.topology().map(any -> CopyTopic.nameFor(user.name(), topic));
        return Stream.concat(Stream.of(topic), copy.stream());
    }
}
