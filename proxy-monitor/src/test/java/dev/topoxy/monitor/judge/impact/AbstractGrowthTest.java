package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.TopicCollector;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.KStream;

/** An application shop with a topology that Kafka Streams has built. Its input {@code in} is to get 8 partitions. */
abstract class AbstractGrowthTest {

    static final String COPY = "shop-in-by-key";
    static final Duration MINUTE = Duration.ofMinutes(1);
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    /** The topics that the application reads through a pattern, with their partitions. */
    final Map<String, Integer> matched = new HashMap<>();

    /** The topics that do not have 4 partitions. The brokers do not show those with a negative number. */
    final Map<String, Integer> sizes = new HashMap<>(Map.of(COPY, 0));

    final List<TopicUse.Use> earlier = new ArrayList<>();
    final Set<Name> confirmed = EnumSet.of(Name.EARLIEST);
    List<GroupType> protocols = List.of(GroupType.CLASSIC);
    OptionalLong backlog = OptionalLong.of(0);
    int runningTasks = 4;
    boolean isDescribed = true;
    boolean isOptimized = true;
    boolean isChanging;
    boolean isCompacted;
    boolean feedsState;
    Optional<TopologyChanges> review = Optional.of(TopologyChanges.REJECT);
    long recordsPerPartition = 5;

    /** What the owner of the topic has confirmed. */
    final Set<Name> confirmedForTopic = EnumSet.noneOf(Name.class);

    /** The settings in which a topic differs from the brokers' defaults. */
    final Map<String, Map<String, String>> settings = new HashMap<>();

    final Map<String, Integer> replicas = new HashMap<>();

    /** What other applications require. */
    final List<Function<Growth, Growth.Needs>> others = new ArrayList<>();

    /** Replaces the reading that only has the {@link #backlog}. */
    Optional<Reading> reading = Optional.empty();

    static KStream<String, String> in(StreamsBuilder builder) {
        return builder.stream("in");
    }

    Impact impact(Consumer<StreamsBuilder> logic) {
        return verdict(logic).impact();
    }

    GrowthPlan.Verdict verdict(Consumer<StreamsBuilder> logic) {
        return verdict(plan(logic), "shop");
    }

    static GrowthPlan.Verdict verdict(GrowthPlan plan, String application) {
        return Objects.requireNonNull(plan.verdicts().get(application));
    }

    GrowthPlan plan(Consumer<StreamsBuilder> logic) {
        StreamsBuilder builder = new StreamsBuilder();
        logic.accept(builder);
        Properties optimized = new Properties();
        optimized.put(
                StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG,
                isOptimized ? StreamsConfig.OPTIMIZE : StreamsConfig.NO_OPTIMIZATION);
        ClientTopology client = ClientTopology.of("shop", builder.build(optimized));
        TopicFlow flow = TopicFlow.of("shop", client.description());
        List<String> changelogs = PartialTopology.of(client.joined()).changelogs();
        TopicCollector topics = new TopicCollector("shop").described(summary(client, flow));
        topics.allChangelogs(changelogs);
        TopicUser user = new TopicUser(
                topics.traffic(snapshot()).collect(),
                Optional.of(new DescribedTopology(
                        "shop",
                        flow,
                        Set.copyOf(InternalTopics.of(client.description()).all()),
                        isDescribed)),
                flow.subtopologies().stream().collect(Collectors.toMap(TopicFlow.Subtopology::id, any -> runningTasks)),
                protocols,
                reading(),
                feedsState,
                isChanging,
                review);
        Map<String, Integer> partitions = new HashMap<>();
        BrokerFacts.related(user, "in").forEach(topic -> {
            boolean isMissing = InternalTopics.isChangelog("shop", topic) && !changelogs.contains(topic);
            partitions.put(topic, isMissing ? 0 : matched.getOrDefault(topic, sizes.getOrDefault(topic, 4)));
        });
        partitions.values().removeIf(size -> size < 0);
        Map<String, CleanupPolicy> cleanup = new HashMap<>();
        client.joined().subtopologies().stream()
                .flatMap(each -> each.stateChangelogTopics().stream())
                .forEach(topic -> cleanup.put(
                        topic.name(),
                        CleanupPolicy.of(topic.topicConfigs().stream()
                                .collect(Collectors.toMap(each -> each.key(), each -> each.value())))));
        return plan(user, partitions, cleanup);
    }

    /** Returns the plan if shop has no known topology. */
    GrowthPlan planForConsumer() {
        var read = new ApplicationTopics.Use("in", Role.INPUT, Source.OBSERVED, Optional.of(NOW));
        var topics = new ApplicationTopics("shop", false, false, List.of(read), List.of());
        var user = new TopicUser(topics, Optional.empty(), Map.of(), protocols, reading(), feedsState, false, review);
        return plan(user, Map.of(), Map.of());
    }

    private Reading reading() {
        return reading.orElse(
                new Reading(backlog, backlog, false, Optional.empty(), OptionalInt.empty(), OptionalLong.empty()));
    }

    private GrowthPlan plan(TopicUser user, Map<String, Integer> partitions, Map<String, CleanupPolicy> cleanup) {
        var facts = new BrokerFacts(
                partitions,
                cleanup,
                Map.of("in", config("in"), COPY, config(COPY)),
                Map.of("in", replicas.getOrDefault("in", 1), COPY, replicas.getOrDefault(COPY, 1)));
        List<Long> ends = Collections.nCopies(sizes.getOrDefault("in", 4), recordsPerPartition);
        Growth growth = Growth.of(new GrowingTopic("in", 8, ends, isCompacted));
        List<Growth.Needs> needs = new ArrayList<>();
        others.forEach(other -> needs.add(other.apply(growth)));
        needs.add(growth.needsOf(user, facts));
        return new GrowthPlan(
                growth, needs, List.of(), new Confirmations(Map.of("shop", confirmed, "in", confirmedForTopic)));
    }

    private Config config(String topic) {
        Map<String, String> own = settings.getOrDefault(topic, Map.of());
        Map<String, String> all = new HashMap<>(Map.of(
                "cleanup.policy", "delete",
                "retention.ms", "604800000",
                "retention.bytes", "-1",
                "min.insync.replicas", "1",
                "unclean.leader.election.enable", "false",
                "max.message.bytes", "1048588",
                "message.timestamp.type", "CreateTime",
                "message.timestamp.before.max.ms", String.valueOf(Long.MAX_VALUE),
                "message.timestamp.after.max.ms", "3600000"));
        all.putAll(own);
        return new Config(all.keySet().stream()
                .map(name -> new ConfigEntry(
                        name,
                        all.get(name),
                        own.containsKey(name) ? ConfigSource.DYNAMIC_TOPIC_CONFIG : ConfigSource.DEFAULT_CONFIG,
                        false,
                        false,
                        List.of(),
                        ConfigEntry.ConfigType.UNKNOWN,
                        null))
                .toList());
    }

    private static TopologySummary summary(ClientTopology client, TopicFlow flow) {
        InternalTopics internal = InternalTopics.of(client.description());
        List<String> reads = internal.excludeFrom(TopologyNames.allSourceTopics(client.description()));
        List<String> writes = internal.excludeFrom(
                TopologyNames.sinkTopics(client.description().subtopologies()));
        return new TopologySummary(
                "",
                0,
                NOW,
                1,
                0,
                0,
                reads,
                Set.of(),
                writes,
                List.copyOf(internal.all()),
                List.of(),
                Map.of(),
                false,
                flow);
    }

    private Application snapshot() {
        List<TopicUse.Use> uses = new ArrayList<>(earlier);
        matched.keySet().forEach(topic -> uses.add(new TopicUse.Use(topic, TopicUse.Kind.READ, NOW)));
        return Application.builder("shop", NOW)
                .topicUse(new TopicUse(uses, List.of(), Optional.empty(), Optional.empty()))
                .build();
    }
}
