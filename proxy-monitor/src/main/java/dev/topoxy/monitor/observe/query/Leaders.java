package dev.topoxy.monitor.observe.query;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/**
 * Finds out which broker is responsible for a query that has timed out, because the admin client does not tell. If
 * Topoxy cannot describe the topic, the timeout stays as it is.
 */
record Leaders(AdminTopicQueries topics) {

    /** Returns the answers with a {@link NoResponseException} for each partition that has timed out. Blocks. */
    <V> Answers<TopicPartition, V> explainPartitions(Answers<TopicPartition, V> answers) {
        Set<String> names =
                answers.timedOut().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        Map<String, TopicDescription> described = topics.describe(names).values();
        return explain(
                answers,
                name -> Optional.ofNullable(described.get(name.topic()))
                        .map(topic -> reason(topic, name.partition(), "the leader of " + name)));
    }

    /** Like {@link #explainPartitions}, for groups. A coordinator is the leader of the group's offsets partition. */
    <V> Answers<String, V> explainGroups(Answers<String, V> answers) {
        Set<String> names = answers.timedOut().isEmpty() ? Set.of() : Set.of(Topic.GROUP_METADATA_TOPIC_NAME);
        Optional<TopicDescription> offsets =
                topics.describe(names).values().values().stream().findAny();
        return explain(
                answers,
                group -> offsets.map(topic -> reason(
                        topic, Utils.abs(group.hashCode()) % topic.partitions().size(), "the group's coordinator")));
    }

    private static <K, V> Answers<K, V> explain(Answers<K, V> answers, Function<K, Optional<String>> reasonOf) {
        Map<K, Throwable> errors = new HashMap<>(answers.errors());
        for (K key : answers.timedOut()) {
            reasonOf.apply(key).ifPresent(reason -> errors.put(key, new NoResponseException(reason)));
        }
        return new Answers<>(answers.values(), errors, answers.late());
    }

    private static String reason(TopicDescription topic, int number, String role) {
        TopicPartition name = new TopicPartition(topic.name(), number);
        if (number < 0 || number >= topic.partitions().size()) {
            return "The partition " + name + " does not exist.";
        }
        TopicPartitionInfo partition = topic.partitions().get(number);
        Node leader = partition.leader();
        if (leader != null && !leader.isEmpty()) {
            return "Broker " + leader.id() + ", " + role + ", does not respond to Topoxy's queries.";
        }
        List<String> replicas =
                partition.replicas().stream().map(Node::idString).toList();
        return "The partition " + name + (topic.isInternal() ? ", which has the group's offsets," : "")
                + " has no leader. Check " + (replicas.size() == 1 ? "broker " : "the brokers ")
                + HumanReadable.names(replicas) + ".";
    }
}
