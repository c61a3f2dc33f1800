package dev.topoxy.filters.topology.layout;

import dev.topoxy.filters.testkit.ClientTopology;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.internals.StreamsRebalanceData;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.ChangelogTopics;
import org.apache.kafka.streams.processor.internals.DefaultStreamsRebalanceListener;
import org.apache.kafka.streams.processor.internals.InternalTopicConfig;
import org.apache.kafka.streams.processor.internals.InternalTopicManager;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.PartitionGrouper;
import org.apache.kafka.streams.processor.internals.RepartitionTopics;
import org.apache.kafka.streams.processor.internals.TopologyMetadata;
import org.apache.kafka.streams.processor.internals.assignment.CopartitionedTopicsEnforcer;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;
import org.slf4j.helpers.NOPLogger;

/** Runs the code with which Kafka's classic leader and its group coordinator derive tasks and internal topics. */
final class KafkaLayout {

    private static final StreamsConfig CONFIG = new StreamsConfig(
            Map.of(StreamsConfig.APPLICATION_ID_CONFIG, "any", StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:1"));

    private static final DefaultStreamsRebalanceListener LISTENER = new DefaultStreamsRebalanceListener(
            NOPLogger.NOP_LOGGER,
            Time.SYSTEM,
            null,
            null,
            null,
            new StreamsMetricsImpl(new Metrics(), "client", Time.SYSTEM),
            "thread");

    /** Creating a manager takes longer than an assignment. */
    private static final ThreadLocal<SimulatedTopicManager> MANAGER =
            ThreadLocal.withInitial(SimulatedTopicManager::new);

    /**
     * What Kafka has decided if it has not refused.
     *
     * @param stalls whether a task reads or restores a partition that does not exist
     */
    record Assignment(Map<String, Integer> tasks, Map<String, Integer> internalTopics, boolean stalls) {}

    /** Checks the sizes of existing topics as its superclass does, but without a broker. */
    private static final class SimulatedTopicManager extends InternalTopicManager {
        Map<String, Integer> existing = Map.of();
        Map<String, Integer> ready = Map.of();

        SimulatedTopicManager() {
            super(Time.SYSTEM, null, CONFIG);
        }

        @Override
        public Set<String> makeReady(Map<String, InternalTopicConfig> configs) {
            configs.forEach((name, config) -> {
                int needed = config.numberOfPartitions().orElseThrow();
                if (existing.getOrDefault(name, needed) != needed) {
                    throw new StreamsException("Existing internal topic " + name + " has invalid partitions");
                }
                ready.put(name, needed);
            });
            return Set.of();
        }
    }

    final ClientTopology client;
    private final TopologyMetadata metadata;

    KafkaLayout(String applicationId, Topology topology) {
        client = ClientTopology.of(applicationId, topology);
        try {
            Field field = Topology.class.getDeclaredField("internalTopologyBuilder");
            field.setAccessible(true);
            metadata = new TopologyMetadata((InternalTopologyBuilder) field.get(topology), CONFIG);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The internals of Kafka Streams have changed", e);
        }
    }

    /** Returns empty if Kafka refuses. The map has the partitions of the topics that exist. */
    Optional<Assignment> assign(Map<String, Integer> topics, GroupType protocol) {
        try {
            return protocol == GroupType.CLASSIC ? byLeader(topics) : byCoordinator(topics);
        } catch (StreamsException e) {
            return Optional.empty();
        }
    }

    /** Takes the steps of {@code StreamsPartitionAssignor}. */
    private Optional<Assignment> byLeader(Map<String, Integer> topics) {
        Map<String, Integer> internal = new HashMap<>();
        SimulatedTopicManager manager = MANAGER.get();
        manager.existing = topics;
        manager.ready = internal;
        Cluster cluster = cluster(topics);
        var repartitionTopics =
                new RepartitionTopics(metadata, manager, new CopartitionedTopicsEnforcer(""), cluster, "");
        repartitionTopics.setup();
        if (!repartitionTopics.missingSourceTopics().isEmpty()) {
            return Optional.empty();
        }
        var subtopologies = metadata.subtopologyTopicsInfoMapExcluding(new HashSet<>());
        Map<TopologyMetadata.Subtopology, Set<String>> sources = new HashMap<>();
        subtopologies.forEach((id, info) -> sources.put(id, info.sourceTopics));
        Map<TaskId, Set<TopicPartition>> tasks = new PartitionGrouper()
                .partitionGroups(sources, cluster.withPartitions(repartitionTopics.topicPartitionsInfo()));
        var tasksById = tasks.keySet().stream()
                .collect(Collectors.groupingBy(
                        task -> new TopologyMetadata.Subtopology(task.subtopology(), null), Collectors.toSet()));
        var changelogs = new ChangelogTopics(manager, subtopologies, tasksById, "");
        changelogs.setup();
        Set<TopicPartition> used = new HashSet<>();
        tasks.values().forEach(used::addAll);
        changelogs.changelogPartionsForTask().values().forEach(used::addAll);
        return Optional.of(new Assignment(
                tasks.keySet().stream()
                        .collect(Collectors.toMap(task -> String.valueOf(task.subtopology()), task -> 1, Integer::sum)),
                internal,
                lacksAny(used, topics, internal)));
    }

    private static Cluster cluster(Map<String, Integer> topics) {
        List<PartitionInfo> partitions = new ArrayList<>();
        topics.forEach((topic, count) -> {
            for (int number = 0; number < count; number++) {
                partitions.add(new PartitionInfo(topic, number, null, new Node[0], new Node[0]));
            }
        });
        return new Cluster("cluster", List.of(), partitions, Set.of(), Set.of());
    }

    private Optional<Assignment> byCoordinator(Map<String, Integer> topics) {
        return CoordinatorTopics.configure(client.joined(), topics).map(subtopologies -> {
            Map<String, Integer> tasks = new HashMap<>();
            Map<String, Integer> internal = new HashMap<>();
            Set<TopicPartition> used = new HashSet<>();
            subtopologies.forEach((id, each) -> {
                tasks.put(id, each.tasks());
                internal.putAll(each.repartitionSources());
                internal.putAll(each.changelogs());
                used.addAll(partitionsOfLastTask(id, each));
            });
            return new Assignment(tasks, internal, lacksAny(used, topics, internal));
        });
    }

    /** Returns the partitions that a client with the streams protocol gives to the last task of a subtopology. */
    private static List<TopicPartition> partitionsOfLastTask(String id, CoordinatorTopics.Subtopology configured) {
        var info = new StreamsRebalanceData.TopicInfo(Optional.empty(), Optional.empty(), Map.of());
        var subtopology = new StreamsRebalanceData.Subtopology(
                configured.inputs(),
                Set.of(),
                configured.repartitionSources().keySet().stream().collect(Collectors.toMap(name -> name, name -> info)),
                Map.of(),
                List.of());
        try {
            Method method = DefaultStreamsRebalanceListener.class.getDeclaredMethod(
                    "toTopicPartitions", StreamsRebalanceData.TaskId.class, StreamsRebalanceData.Subtopology.class);
            method.setAccessible(true);
            var task = new StreamsRebalanceData.TaskId(id, configured.tasks() - 1);
            return ((Set<?>) method.invoke(LISTENER, task, subtopology))
                    .stream().map(TopicPartition.class::cast).toList();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The internals of Kafka Streams have changed", e);
        }
    }

    private static boolean lacksAny(
            Set<TopicPartition> used, Map<String, Integer> topics, Map<String, Integer> created) {
        return used.stream()
                .anyMatch(each ->
                        each.partition() >= topics.getOrDefault(each.topic(), created.getOrDefault(each.topic(), 0)));
    }
}
