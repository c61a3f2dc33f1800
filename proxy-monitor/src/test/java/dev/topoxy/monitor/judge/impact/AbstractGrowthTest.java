package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.TopicCollector;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.KStream;

/** An application shop with a topology that Kafka Streams has built. Its input {@code in} is to get 8 partitions. */
abstract class AbstractGrowthTest {

    static final TopicChange CHANGE = new TopicChange.AddPartitions("in", 8);
    static final Duration MINUTE = Duration.ofMinutes(1);
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    /** The topics that the application reads through a pattern, with their partitions. */
    final Map<String, Integer> matched = new HashMap<>();

    /** The topics that do not have 4 partitions. The brokers do not show those with a negative number. */
    final Map<String, Integer> sizes = new HashMap<>();

    final List<TopicUse.Use> earlier = new ArrayList<>();
    final Set<Name> confirmed = EnumSet.of(Name.EARLIEST);
    List<GroupType> protocols = List.of(GroupType.CLASSIC);
    OptionalLong backlog = OptionalLong.of(0);
    int runningTasks = 4;
    boolean isDescribed = true;
    boolean isOptimized = true;
    boolean isChanging;
    boolean isCompacted;
    List<String> downstream = List.of();

    /** Replaces the reading that only has the {@link #backlog}. */
    Optional<Reading> reading = Optional.empty();

    static KStream<String, String> in(StreamsBuilder builder) {
        return builder.stream("in");
    }

    Impact impact(Consumer<StreamsBuilder> logic) {
        return with(logic, (user, facts) -> CHANGE.impactOn(user, facts, confirmed));
    }

    <T> T with(Consumer<StreamsBuilder> logic, BiFunction<TopicUser, TopicChange.BrokerFacts, T> question) {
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
                reading.orElse(new Reading(
                        backlog, backlog, false, Optional.empty(), OptionalInt.empty(), OptionalLong.empty())),
                downstream,
                isChanging);
        Map<String, Integer> partitions = new HashMap<>();
        CHANGE.needsPartitionsOf(user).forEach(topic -> {
            boolean isMissing = InternalTopics.isChangelog("shop", topic) && !changelogs.contains(topic);
            partitions.put(topic, isMissing ? 0 : matched.getOrDefault(topic, sizes.getOrDefault(topic, 4)));
        });
        partitions.values().removeIf(size -> size < 0);
        return question.apply(user, new TopicChange.BrokerFacts(partitions, isCompacted, Optional.empty()));
    }

    private static TopologySummary summary(ClientTopology client, TopicFlow flow) {
        InternalTopics internal = InternalTopics.of(client.description());
        List<String> reads = internal.excludeFrom(TopologyNames.allSourceTopics(client.description()));
        List<String> writes = internal.excludeFrom(
                TopologyNames.sinkTopics(client.description().subtopologies()));
        return new TopologySummary(
                "", 0, NOW, 1, 0, 0, reads, Set.of(), writes, List.copyOf(internal.all()), List.of(), Map.of(), flow);
    }

    private Application snapshot() {
        List<TopicUse.Use> uses = new ArrayList<>(earlier);
        matched.keySet().forEach(topic -> uses.add(new TopicUse.Use(topic, TopicUse.Kind.READ, NOW)));
        return Application.builder("shop", NOW)
                .topicUse(new TopicUse(uses, List.of(), Optional.empty(), Optional.empty()))
                .build();
    }
}
