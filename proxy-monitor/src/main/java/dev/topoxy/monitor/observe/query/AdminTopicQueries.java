package dev.topoxy.monitor.observe.query;

import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** Implements Topoxy's own queries about the settings, replicas and sizes of topics with Kafka's admin client. */
record AdminTopicQueries(AdminQueries queries) implements TopicQueries {

    /** Keeps responses small. The settings of one topic take about 10 kB when they are decoded. */
    static final int NAMES_PER_REQUEST = 100;

    private static final String OFFSETS_RETENTION = "offsets.retention.minutes";
    private static final String AUTO_CREATE_TOPICS = "auto.create.topics.enable";

    @Override
    public Answers<String, LogSettings> settings(Set<String> topics) {
        return describeConfigs(topics, AdminTopicQueries::settingsOf);
    }

    @Override
    public Answers<String, Config> configs(Set<String> topics) {
        return describeConfigs(topics, config -> config);
    }

    private <V> Answers<String, V> describeConfigs(Set<String> topics, KafkaFuture.BaseFunction<Config, V> result) {
        return queries.inBatches(topics, NAMES_PER_REQUEST, (admin, batch) -> {
            var configs = admin.describeConfigs(
                            batch.stream().map(AdminTopicQueries::topic).toList())
                    .values();
            return name -> AdminQueries.future(configs, topic(name)).thenApply(result);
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
        return describe(
                topics,
                topic -> topic.partitions().stream()
                        .mapToInt(partition -> partition.replicas().size())
                        .min()
                        .orElseThrow());
    }

    @Override
    public Answers<String, Integer> partitionCounts(Set<String> topics) {
        return describe(topics, topic -> topic.partitions().size());
    }

    Answers<String, TopicDescription> describe(Set<String> topics) {
        return describe(topics, topic -> topic);
    }

    private <V> Answers<String, V> describe(Set<String> topics, Function<TopicDescription, V> convert) {
        return queries.inBatches(topics, NAMES_PER_REQUEST, (admin, batch) -> {
            var result = admin.describeTopics(batch).topicNameValues();
            return name -> AdminQueries.future(result, name).thenApply(convert::apply);
        });
    }

    @Override
    public Answers<String, Set<Integer>> brokers() {
        return queries.aboutCluster(admin -> admin.describeCluster()
                .nodes()
                .thenApply(nodes -> nodes.stream().map(Node::id).collect(Collectors.toSet())));
    }

    @Override
    public Answers<String, ClusterFeatures> features() {
        return queries.aboutCluster(
                admin -> admin.describeFeatures().featureMetadata().thenApply(ClusterFeatures::of));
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
    public Answers<String, Boolean> createsTopics() {
        Answers<String, Set<Integer>> brokers = brokers();
        List<ConfigResource> resources = brokers.ofCluster().orElse(Set.of()).stream()
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id)))
                .toList();
        if (resources.isEmpty()) {
            return new Answers<>(Map.of(), brokers.errors());
        }
        return queries.aboutCluster(admin -> admin.describeConfigs(resources)
                .all()
                .thenApply(configs -> configs.values().stream()
                        .anyMatch(config -> Boolean.parseBoolean(
                                required(config, AUTO_CREATE_TOPICS).value()))));
    }

    /** Brokers silently leave out the groups that a user may not describe, unless it may describe the cluster. */
    @Override
    public Answers<String, Map<String, GroupType>> groups() {
        Answers<String, Map<String, GroupType>> listed = queries.aboutCluster(admin -> admin.listGroups()
                .all()
                .thenApply(all -> all.stream()
                        .collect(Collectors.toMap(
                                GroupListing::groupId,
                                group -> group.type().orElse(GroupType.CLASSIC),
                                (one, moved) -> one))));
        if (listed.values().isEmpty()) {
            return listed;
        }
        var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
        Answers<String, Boolean> mayDescribe = queries.aboutCluster(admin -> admin.describeCluster(options)
                .authorizedOperations()
                .thenApply(allowed -> allowed != null && allowed.contains(AclOperation.DESCRIBE)));
        if (mayDescribe.ofCluster().orElse(false)) {
            return listed;
        }
        Throwable error = mayDescribe.errors().getOrDefault(CLUSTER, new ClusterAuthorizationException("DESCRIBE"));
        return new Answers<>(listed.values(), Map.of(CLUSTER, error));
    }

    @Override
    public Answers<String, Set<String>> topicNames() {
        return queries.aboutCluster(admin -> admin.listTopics().names());
    }

    /** Asks one broker at a time, because each describes all of its partitions. */
    @Override
    public Answers<String, Map<TopicPartition, Long>> sizes(Set<Integer> brokers) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        Map<String, Throwable> errors = new HashMap<>();
        for (int broker : brokers) {
            Answers<String, Map<String, LogDirDescription>> answer = queries.aboutCluster(admin ->
                    AdminQueries.future(admin.describeLogDirs(List.of(broker)).descriptions(), broker));
            if (answer.values().isEmpty() && answer.timedOut().isEmpty()) {
                return new Answers<>(Map.of(), answer.errors());
            }
            errors.putAll(answer.errors());
            for (LogDirDescription directory :
                    answer.ofCluster().orElse(Map.of()).values()) {
                directory.replicaInfos().forEach((name, replica) -> sizes.merge(name, replica.size(), Math::max));
            }
        }
        return new Answers<>(Map.of(CLUSTER, sizes), errors);
    }
}
