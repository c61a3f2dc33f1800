package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.client.ClientSecurityValidator;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.client.PluginClasses;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.StoreConfigKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The settings of one topic of the {@code kafka} description store, and of the admin client, producer and consumer that
 * use the topic. The settings are parsed from {@code plugin.config}.
 *
 * <p>The request timeout is 6 seconds for the store's producer, and 15 seconds for its other clients.
 * {@code client.request.timeout.ms} overrides both.
 *
 * @param purpose what the topic contains
 * @param teams the topic's name, and the topics of the teams that a viewer reads besides
 * @param partitions the number of partitions if the topic is created
 * @param replicationFactor the replication factor if the topic is created; -1 for the broker's default
 * @param maxMessageBytes {@code max.message.bytes} if the topic is created
 * @param startTimeoutMs how long the proxy waits for the topic when it starts and must fail fast, in milliseconds
 * @param isInProxiedCluster whether the clients use the bootstrap servers of the proxied cluster
 * @param clusterId the id of the proxied cluster, if it is configured
 * @param access creates the clients, with the settings {@code admin}, {@code producer} and {@code consumer}
 */
public record TopicSettings(
        Purpose purpose,
        TeamTopics teams,
        int partitions,
        short replicationFactor,
        int maxMessageBytes,
        long startTimeoutMs,
        boolean isInProxiedCluster,
        Optional<String> clusterId,
        KafkaAccess access,
        Map<String, Object> admin,
        Map<String, Object> producer,
        Map<String, Object> consumer) {

    static final String TOPIC = "topic";
    static final String TEAM = "team";
    static final String FLEET_TOPIC = "fleet.topic";
    static final String FLEET_PARTITIONS = "fleet.partitions";
    static final String PARTITIONS = "partitions";
    static final String REPLICATION_FACTOR = "replication.factor";
    static final String MAX_MESSAGE_BYTES = "max.message.bytes";
    static final String START_TIMEOUT_MS = "start.timeout.ms";
    static final String CLUSTER_ID = "cluster.id";

    static final String CLIENT = "client.";
    private static final String ADMIN = "admin.";
    private static final String PRODUCER = "producer.";
    private static final String CONSUMER = "consumer.";
    private static final Pattern CLIENT_SETTING =
            Pattern.compile("bootstrap\\.servers|(client|admin|producer|consumer)\\..*");
    private static final Pattern SECURITY_SETTING = Pattern.compile("\\w+\\.(security\\.protocol|ssl\\..*|sasl\\..*)");

    static final String DEFAULT_TOPIC = "__topoxy_topologies";
    static final String DEFAULT_FLEET_TOPIC = "__topoxy_fleet";

    /**
     * The default partition count of the fleet topic, through which proxies share members and metrics, if sidecar
     * proxies read that topic. A sidecar follows only the partitions with the index records of its own groups. With 200
     * applications, a sidecar then also reads the index records of about four other applications.
     */
    public static final int PARTITIONS_FOR_SIDECARS = 50;

    private static final int FLEET_LINGER_MS = 25;

    /**
     * A request that times out closes its connection. A sidecar that is short of CPU would then spend what it has on
     * handshakes and logins, so this is far more than a broker needs.
     */
    private static final int PATIENT_REQUEST_MS = 15_000;

    /** The {@code metadata.max.age.ms} of clients that need not notice new partitions soon. */
    static final int QUIET_METADATA_AGE_MS = 180_000;

    /** What a topic contains. The purpose decides how the topic is created and read. */
    enum Purpose {
        DESCRIPTIONS(TOPIC, "topology descriptions", TopicConfig.CLEANUP_POLICY_COMPACT, Duration.ofMinutes(1)),
        /**
         * The topic through which proxies share group members and metrics. The proxy works without this topic, so
         * problems with it are logged less often.
         */
        FLEET(
                FLEET_TOPIC,
                "live metrics and members of other proxies",
                TopicConfig.CLEANUP_POLICY_DELETE,
                Duration.ofHours(1));

        private final String setting;
        private final String content;
        private final String cleanupPolicy;
        private final Duration warningInterval;

        Purpose(String setting, String content, String cleanupPolicy, Duration warningInterval) {
            this.setting = setting;
            this.content = content;
            this.cleanupPolicy = cleanupPolicy;
            this.warningInterval = warningInterval;
        }

        /** Returns the setting that names the topic. */
        String setting() {
            return setting;
        }

        /** Returns a description of the content for messages. */
        String content() {
            return content;
        }

        String cleanupPolicy() {
            return cleanupPolicy;
        }

        /** Returns the time between two identical warnings. */
        Duration warningInterval() {
            return warningInterval;
        }

        /** Returns how long a new topic keeps records. Empty if they are kept until they are replaced. */
        Optional<Duration> retention() {
            return this == FLEET ? Optional.of(Duration.ofMinutes(10)) : Optional.empty();
        }
    }

    private static final String BOOTSTRAP_SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
    private static final String REQUEST_TIMEOUT = CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;

    private static final ConfigDef DEFINITION = HistoryStore.configDef()
            .define(
                    TOPIC,
                    ConfigDef.Type.STRING,
                    DEFAULT_TOPIC,
                    Importance.MEDIUM,
                    "Name of the topic. It is created if it does not exist.")
            .define(
                    FLEET_TOPIC,
                    ConfigDef.Type.STRING,
                    DEFAULT_FLEET_TOPIC,
                    Importance.MEDIUM,
                    "Name of the topic through which proxies share live metrics and members. Empty to disable this.")
            .define(
                    TEAM,
                    ConfigDef.Type.STRING,
                    TeamTopics.NO_TEAM,
                    Importance.MEDIUM,
                    "Name of a team with topics of its own. For a viewer, * reads the topics of all teams.")
            .define(
                    FLEET_PARTITIONS,
                    ConfigDef.Type.INT,
                    0,
                    Range.atLeast(0),
                    Importance.LOW,
                    "Number of partitions of a new fleet topic. 0 means 1 for a gateway or a team, and otherwise "
                            + PARTITIONS_FOR_SIDECARS + ".")
            .define(
                    PARTITIONS,
                    ConfigDef.Type.INT,
                    1,
                    Range.atLeast(1),
                    Importance.LOW,
                    "Number of partitions of a new topic.")
            .define(
                    REPLICATION_FACTOR,
                    ConfigDef.Type.SHORT,
                    (short) -1,
                    Importance.MEDIUM,
                    "Replication factor of a new topic. -1 means the default of the brokers.")
            .define(
                    MAX_MESSAGE_BYTES,
                    ConfigDef.Type.INT,
                    5 * 1024 * 1024,
                    Range.atLeast(1),
                    Importance.LOW,
                    "Largest record of a new topic, in bytes.")
            .define(
                    START_TIMEOUT_MS,
                    ConfigDef.Type.LONG,
                    5_000L,
                    Range.atLeast(0),
                    Importance.LOW,
                    "Time limit for checking the topic when the proxy starts with startup.fail.fast, in milliseconds.")
            .define(
                    BOOTSTRAP_SERVERS,
                    ConfigDef.Type.STRING,
                    "",
                    Importance.MEDIUM,
                    "Brokers of the cluster that has the topic. By default, the brokers of the proxied cluster.")
            .define(
                    CLUSTER_ID,
                    ConfigDef.Type.STRING,
                    "",
                    Importance.LOW,
                    "Id of the proxied cluster. By default, the id that its brokers report.");

    public TopicSettings {
        admin = Map.copyOf(admin);
        producer = Map.copyOf(producer);
        consumer = Map.copyOf(consumer);
    }

    /** Returns the name of the topic that the store creates. */
    public String topic() {
        return teams.own();
    }

    /** Returns the configuration keys. Their validation does not connect to anything. */
    static StoreConfigKeys keys(KafkaAccess cluster) {
        Supplier<ConfigDef> admin = AdminClientConfig::configDef;
        Supplier<ConfigDef> producer = ProducerConfig::configDef;
        Supplier<ConfigDef> consumer = ConsumerConfig::configDef;
        return StoreConfigKeys.of(DEFINITION)
                .with(CLIENT, List.of(admin, producer, consumer))
                .with(ADMIN, List.of(admin))
                .with(PRODUCER, List.of(producer))
                .with(CONSUMER, List.of(consumer))
                .withCheck(config -> of(config, cluster))
                .withFileCheck(config -> of(config, cluster).unusable(config));
    }

    /**
     * Parses {@code plugin.config} for the topic with the topology descriptions. Settings with the prefix
     * {@code client.} apply to all Kafka clients. Settings with the prefix {@code producer.}, {@code consumer.} or
     * {@code admin.} apply only to that client.
     *
     * @param cluster how to reach the proxied cluster. The clients connect in this way, unless {@code configs} has its
     *     own connection settings. The bootstrap servers may be empty.
     */
    static TopicSettings of(Map<String, ?> configs, KafkaAccess cluster) {
        String clusterServers = cluster.bootstrapServers();
        var config = new AbstractConfig(DEFINITION, configs, false);
        String named = config.getString(BOOTSTRAP_SERVERS);
        String servers = named.isBlank() ? clusterServers : named;
        if (servers.isBlank()) {
            throw new ConfigException(BOOTSTRAP_SERVERS + " is missing: list brokers of the cluster with the topic");
        }
        short replicas = config.getShort(REPLICATION_FACTOR);
        if (replicas != -1 && replicas < 1) {
            throw new ConfigException(REPLICATION_FACTOR, replicas, "must be -1 or at least 1");
        }
        String team = config.getString(TEAM);
        if (!List.of(TeamTopics.NO_TEAM, TeamTopics.ALL).contains(team)
                && !TeamTopics.NAME.matcher(team).matches()) {
            throw new ConfigException(TEAM, team, "must be * or up to 63 letters, digits, '-' and '_'");
        }
        Map<String, Object> common = new HashMap<>();
        common.put(BOOTSTRAP_SERVERS, servers);
        // The client id must be unique, because Kafka registers each client id in the JVM and several clusters may have
        // this store.
        common.put(CommonClientConfigs.CLIENT_ID_CONFIG, "topoxy-store-" + UUID.randomUUID());
        // Limits how often the clients reconnect to a broker that is down, and how often they log it.
        common.put(CommonClientConfigs.RECONNECT_BACKOFF_MS_CONFIG, 250);
        common.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, 10_000);
        // Limits how often the clients ask for metadata while a partition has no leader.
        common.put(CommonClientConfigs.RETRY_BACKOFF_MAX_MS_CONFIG, 3_000);
        // Azure silently drops connections that are idle for four minutes. Asking for metadata keeps them open.
        common.put(CommonClientConfigs.METADATA_MAX_AGE_CONFIG, QUIET_METADATA_AGE_MS);
        common.put(CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG, 220_000);
        common.put(CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG, false);
        Map<String, Object> admin = adminSettings(config, common);
        Map<String, Object> producer = producerSettings(config, common);
        Map<String, Object> consumer = consumerSettings(config, common);
        ClientSecurityValidator.preferKafkasTlsIfNeeded(List.of(admin, producer, consumer), cluster.plugins());
        var settings = new TopicSettings(
                Purpose.DESCRIPTIONS,
                new TeamTopics(config.getString(TOPIC), team),
                config.getInt(PARTITIONS),
                replicas,
                config.getInt(MAX_MESSAGE_BYTES),
                config.getLong(START_TIMEOUT_MS),
                clusterServers.equals(admin.get(BOOTSTRAP_SERVERS)),
                Optional.of(config.getString(CLUSTER_ID)).filter(id -> !id.isEmpty()),
                hasOwnConnection(configs, cluster)
                        ? StoreLogin.addTo(cluster.withoutSecurity(), config, admin)
                        : cluster,
                admin,
                producer,
                consumer);
        // Topoxy's own defaults need no check, which would delay the start.
        if (configs.keySet().stream().anyMatch(CLIENT_SETTING.asMatchPredicate())) {
            settings.checkClientSettings();
        }
        return settings;
    }

    /**
     * Returns the settings of the topic through which proxies share members and metrics. Empty if it is disabled.
     *
     * @param forSidecars whether sidecars are known to read the topic
     */
    public static Optional<TopicSettings> fleet(Map<String, ?> configs, KafkaAccess cluster, boolean forSidecars) {
        var config = new AbstractConfig(DEFINITION, configs, false);
        String name = config.getString(FLEET_TOPIC);
        int partitions = config.getInt(FLEET_PARTITIONS);
        if (name.isBlank()) {
            return Optional.empty();
        }
        TopicSettings store = of(configs, cluster);
        // The order of these records does not matter, because a proxy sends only one record per group in each round of
        // updates.
        Map<String, Object> producer = new HashMap<>(store.producer);
        producer.remove(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION);
        if (!forSidecars) {
            sendInBatches(producer);
        }
        return Optional.of(new TopicSettings(
                Purpose.FLEET,
                new TeamTopics(name, config.getString(TEAM)),
                partitions > 0 ? partitions : forSidecars && !store.teams.isOfOneTeam() ? PARTITIONS_FOR_SIDECARS : 1,
                store.replicationFactor,
                store.maxMessageBytes,
                store.startTimeoutMs,
                store.isInProxiedCluster,
                store.clusterId,
                store.access,
                store.admin,
                producer,
                store.consumer));
    }

    /**
     * Returns the settings of a consumer whose fetches wait up to {@code fetchWait} for new records. The request and
     * API timeouts are raised by the fetch wait, because a broker handles the requests of a connection one at a time.
     */
    public Map<String, Object> waitingConsumer(Duration fetchWait) {
        Map<String, Object> settings = new HashMap<>(consumer);
        settings.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, Math.toIntExact(fetchWait.toMillis()));
        long waitMs = millis(settings, ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG);
        for (String timeout : List.of(REQUEST_TIMEOUT, ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG)) {
            settings.put(timeout, toInt(millis(settings, timeout) + waitMs));
        }
        return settings;
    }

    private static long millis(Map<String, Object> settings, String name) {
        return (Long) ConfigDef.parseType(name, String.valueOf(settings.get(name)), ConfigDef.Type.LONG);
    }

    private static int toInt(long millis) {
        return (int) Math.min(Integer.MAX_VALUE, millis);
    }

    /**
     * Returns whether the settings name different brokers, or have any TLS or SASL setting. In that case, the clients
     * do not use the credentials of the proxied cluster.
     */
    static boolean hasOwnConnection(Map<String, ?> configs, KafkaAccess cluster) {
        return configs.entrySet().stream()
                .anyMatch(entry -> entry.getKey().endsWith(BOOTSTRAP_SERVERS)
                        ? !List.of("", cluster.bootstrapServers())
                                .contains(String.valueOf(entry.getValue()).strip())
                        : SECURITY_SETTING.matcher(entry.getKey()).matches());
    }

    /**
     * Makes the producer linger, so that the records of many groups share one request. Otherwise a proxy with many
     * applications would cause a request for each group in each round of updates, both to the brokers and from the
     * other proxies that read the topic.
     */
    private static void sendInBatches(Map<String, Object> producer) {
        // The delivery timeout must grow too, because it includes the linger time.
        for (String setting : List.of(ProducerConfig.LINGER_MS_CONFIG, ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG)) {
            producer.put(setting, toInt(millis(producer, setting) + FLEET_LINGER_MS));
        }
    }

    /** Returns how long a write waits for the producer to connect and to find the topic. */
    Duration maxBlock() {
        return Duration.ofMillis(millis(producer, ProducerConfig.MAX_BLOCK_MS_CONFIG));
    }

    /** Checks the settings of the Kafka clients, so that an invalid value is rejected before any client connects. */
    private void checkClientSettings() {
        PluginClasses.during(access.plugins(), admin, () -> new AdminClientConfig(admin));
        PluginClasses.during(access.plugins(), producer, () -> new ProducerConfig(producer));
        PluginClasses.during(access.plugins(), consumer, () -> new ConsumerConfig(consumer));
    }

    /** Returns the problems with the security settings and the codec of the clients, by the keys that the user configured. */
    private Map<String, String> unusable(Map<String, String> written) {
        Map<String, String> problems = new TreeMap<>();
        BiConsumer<String, AbstractConfig> check = (prefix, config) -> new ClientSecurityValidator(config)
                .problem()
                .ifPresent(problem -> problems.put(
                        (written.containsKey(prefix + problem.key()) ? prefix : CLIENT) + problem.key(),
                        problem.text()));
        String codec = ProducerConfig.COMPRESSION_TYPE_CONFIG;
        String chosen = String.valueOf(producer.getOrDefault(codec, "none")).strip();
        if (!List.of("none", "gzip").contains(chosen)) {
            problems.put(
                    (written.containsKey(PRODUCER + codec) ? PRODUCER : CLIENT) + codec,
                    "'" + chosen + "' needs a library that Topoxy does not include: specify none or gzip");
        }
        return PluginClasses.during(access.plugins(), written, () -> {
            check.accept(ADMIN, new AdminClientConfig(admin));
            check.accept(PRODUCER, new ProducerConfig(producer));
            check.accept(CONSUMER, new ConsumerConfig(consumer));
            return problems;
        });
    }

    private static Map<String, Object> adminSettings(AbstractConfig config, Map<String, Object> common) {
        Map<String, Object> settings = new HashMap<>(common);
        addUserSettings(settings, config, ADMIN);
        addTimeouts(settings, PATIENT_REQUEST_MS, AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, 30_000);
        return settings;
    }

    private static Map<String, Object> producerSettings(AbstractConfig config, Map<String, Object> common) {
        Map<String, Object> settings = new HashMap<>(common);
        // Each of the producer's timeouts ends before the default plugin.timeout.ms. Unless a write runs into both,
        // Kafka clients therefore receive the broker's error, not a plugin timeout.
        settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 4_000);
        settings.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        // Set high limits, so that only the topic's max.message.bytes limits the size of descriptions.
        settings.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 64 * 1024 * 1024);
        settings.put(ProducerConfig.BUFFER_MEMORY_CONFIG, 64L * 1024 * 1024);
        // Idempotence needs an additional permission on some managed services. A duplicate record is harmless, because
        // readers merge it like a concurrent write.
        settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
        addUserSettings(settings, config, PRODUCER);
        addTimeouts(settings, 6_000, ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 8_000);
        settings.put(ProducerConfig.ACKS_CONFIG, "all");
        // Otherwise a retry could put an older record after a newer record.
        settings.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        settings.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        settings.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        return settings;
    }

    private static Map<String, Object> consumerSettings(AbstractConfig config, Map<String, Object> common) {
        Map<String, Object> settings = new HashMap<>(common);
        settings.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 30_000);
        // The consumer keeps a whole fetch in memory, and the heap may be small. A larger record arrives alone in its
        // fetch.
        settings.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 512 * 1024);
        settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, 512 * 1024);
        // This setting has no effect without a consumer group, but Kafka warns if it exceeds connections.max.idle.ms.
        settings.put(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, 60_000);
        addUserSettings(settings, config, CONSUMER);
        // A call that times out keeps the connection, and is repeated. A long call would hold up the other partitions.
        addTimeouts(settings, PATIENT_REQUEST_MS, ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, 10_000);
        // Otherwise the consumer fetches more while the last records are still being processed.
        settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 1);
        // Otherwise the consumer would continue silently after the topic has lost records.
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        settings.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, StringDeserializer.class);
        settings.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        settings.remove(ConsumerConfig.GROUP_ID_CONFIG);
        return settings;
    }

    /**
     * Adds the timeouts of a request and of a whole call, unless the user has set them. Kafka may reject a call timeout
     * that is shorter than a request and its linger time, so each default adapts to what the user has set.
     */
    private static void addTimeouts(Map<String, Object> settings, int requestMs, String callTimeout, int callMs) {
        long lingerMs = settings.containsKey(ProducerConfig.LINGER_MS_CONFIG)
                ? millis(settings, ProducerConfig.LINGER_MS_CONFIG)
                : 0;
        if (settings.containsKey(REQUEST_TIMEOUT)) {
            settings.putIfAbsent(callTimeout, toInt(Math.max(callMs, 2 * millis(settings, REQUEST_TIMEOUT))));
        } else if (settings.containsKey(callTimeout)) {
            settings.put(REQUEST_TIMEOUT, toInt(Math.min(requestMs, millis(settings, callTimeout) - lingerMs)));
        } else {
            settings.put(REQUEST_TIMEOUT, requestMs);
            settings.put(callTimeout, toInt(callMs + lingerMs));
        }
    }

    private static void addUserSettings(Map<String, Object> settings, AbstractConfig config, String prefix) {
        settings.putAll(config.originalsWithPrefix(CLIENT));
        settings.putAll(config.originalsWithPrefix(prefix));
    }
}
