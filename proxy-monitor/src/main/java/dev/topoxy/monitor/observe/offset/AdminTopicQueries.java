package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.offset.BrokerQueries.Answers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** Implements Topoxy's own queries about the settings, replicas and sizes of topics with Kafka's admin client. */
record AdminTopicQueries(AdminQueries queries) implements TopicQueries {

    /** Keeps responses small. The settings of one topic take about 10 kB when they are decoded. */
    private static final int NAMES_PER_REQUEST = 100;

    private static final String OFFSETS_RETENTION = "offsets.retention.minutes";

    @Override
    public Answers<String, LogSettings> settings(Set<String> topics) {
        return queries.inBatches(topics, NAMES_PER_REQUEST, (admin, batch) -> {
            var result = admin.describeConfigs(
                            batch.stream().map(AdminTopicQueries::topic).toList())
                    .values();
            return name -> AdminQueries.future(result, topic(name)).thenApply(AdminTopicQueries::settingsOf);
        });
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static LogSettings settingsOf(Config config) {
        Map<String, String> values = config.entries().stream()
                .filter(entry -> entry.value() != null)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
        required(config, TopicConfig.CLEANUP_POLICY_CONFIG);
        return new LogSettings(
                CleanupPolicy.of(values),
                isOwn(required(config, TopicConfig.RETENTION_MS_CONFIG)),
                isOwn(config.get(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG)),
                Optional.ofNullable(values.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG))
                        .map(Integer::valueOf),
                Optional.ofNullable(values.get(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG))
                        .map(Boolean::valueOf),
                Boolean.parseBoolean(values.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)),
                Optional.ofNullable(values.get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG))
                        .map(Integer::valueOf));
    }

    private static boolean isOwn(@Nullable ConfigEntry setting) {
        return setting != null && setting.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }

    /** Returns a setting, or throws if the brokers do not show it, as some managed services do. */
    private static ConfigEntry required(Config config, String name) {
        return Optional.ofNullable(config.get(name))
                .filter(entry -> entry.value() != null)
                .orElseThrow(() -> new UnsupportedVersionException("The brokers do not show " + name));
    }

    @Override
    public Answers<String, Integer> replicas(Set<String> topics) {
        return queries.inBatches(topics, NAMES_PER_REQUEST, (admin, batch) -> {
            var result = admin.describeTopics(batch).topicNameValues();
            return name -> AdminQueries.future(result, name)
                    .thenApply(topic -> topic.partitions().stream()
                            .mapToInt(partition -> partition.replicas().size())
                            .min()
                            .orElseThrow());
        });
    }

    @Override
    public Answers<String, RequestedTopics> requestedTopics(Set<String> groups) {
        return queries.inBatches(groups, NAMES_PER_REQUEST, (admin, batch) -> {
            var result = admin.describeStreamsGroups(batch).describedGroups();
            return group -> AdminQueries.future(result, group).thenApply(AdminTopicQueries::topicsOf);
        });
    }

    private static RequestedTopics topicsOf(StreamsGroupDescription group) {
        if (group.subtopologies().isEmpty()) {
            throw new IllegalStateException("The group has no topology");
        }
        Map<String, CleanupPolicy> changelogs = new HashMap<>();
        Set<String> repartitionTopics = new HashSet<>();
        for (StreamsGroupSubtopologyDescription each : group.subtopologies()) {
            each.stateChangelogTopics()
                    .forEach((name, topic) -> changelogs.put(name, CleanupPolicy.of(topic.topicConfigs())));
            repartitionTopics.addAll(each.repartitionSourceTopics().keySet());
        }
        return new RequestedTopics(changelogs, repartitionTopics);
    }

    @Override
    public Answers<String, Set<Integer>> brokers() {
        return queries.aboutCluster(admin -> admin.describeCluster()
                .nodes()
                .thenApply(nodes -> nodes.stream().map(Node::id).collect(Collectors.toSet())));
    }

    @Override
    public Answers<String, Duration> offsetsRetention(int broker) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker));
        return queries.aboutCluster(admin -> AdminQueries.future(
                        admin.describeConfigs(List.of(resource)).values(), resource)
                .thenApply(config -> Duration.ofMinutes(
                        Integer.parseInt(required(config, OFFSETS_RETENTION).value()))));
    }

    @Override
    public Answers<String, Set<String>> topicNames() {
        return queries.aboutCluster(admin -> admin.listTopics().names());
    }

    /** Asks one broker at a time, because each describes all of its partitions. */
    @Override
    public Answers<String, Map<TopicPartition, Long>> sizes(Set<Integer> brokers) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        for (int broker : brokers) {
            Answers<String, Map<String, LogDirDescription>> answer = queries.aboutCluster(admin ->
                    AdminQueries.future(admin.describeLogDirs(List.of(broker)).descriptions(), broker));
            if (answer.values().isEmpty()) {
                return new Answers<>(Map.of(), answer.errors());
            }
            for (LogDirDescription directory : answer.ofCluster().orElseThrow().values()) {
                directory.replicaInfos().forEach((name, replica) -> sizes.merge(name, replica.size(), Math::max));
            }
        }
        return new Answers<>(Map.of(CLUSTER, sizes), Map.of());
    }
}
