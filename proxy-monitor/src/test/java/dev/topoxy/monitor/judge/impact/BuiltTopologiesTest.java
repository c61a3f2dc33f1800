package dev.topoxy.monitor.judge.impact;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.TopicCollector;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KeyValueMapper;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Predicts for optimized topologies that Kafka Streams has built what it does if {@code in} grows from 4 to 8 partitions. */
class BuiltTopologiesTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    /** The topics that the application reads through a pattern, with their partitions. */
    private final Map<String, Integer> matched = new HashMap<>();

    private final List<TopicUse.Use> earlier = new ArrayList<>();

    private static Named<Consumer<StreamsBuilder>> topology(String name, Consumer<StreamsBuilder> logic) {
        return Named.of(name, logic);
    }

    private static KStream<String, String> in(StreamsBuilder builder) {
        return builder.stream("in");
    }

    static Stream<Named<Consumer<StreamsBuilder>>> withState() {
        KeyValueMapper<String, String, String> byValue = (key, value) -> value;
        return Stream.of(
                topology(
                        "cogroup",
                        builder -> in(builder)
                                .groupByKey()
                                .<String>cogroup((key, value, all) -> value)
                                .cogroup(
                                        builder.<String, String>stream("other").groupByKey(),
                                        (key, value, all) -> value)
                                .aggregate(() -> "")),
                topology(
                        "sessions",
                        builder -> in(builder)
                                .groupBy(byValue)
                                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(MINUTE))
                                .count()),
                topology(
                        "suppress",
                        builder -> builder.table("in")
                                .suppress(Suppressed.untilTimeLimit(MINUTE, Suppressed.BufferConfig.unbounded()))),
                topology(
                        "versioned",
                        builder -> builder.table(
                                "in", Materialized.as(Stores.persistentVersionedKeyValueStore("prices", MINUTE)))),
                topology("restored from its input", builder -> builder.table("in", Materialized.as("prices"))),
                topology(
                        "filtered table",
                        builder -> in(builder)
                                .join(
                                        builder.<String, String>table("other").filter((key, value) -> true),
                                        (value, other) -> value)),
                topology(
                        "left side of a foreign key",
                        builder -> builder.<String, String>table("in")
                                .join(
                                        builder.<String, String>table("other"),
                                        (String value) -> value,
                                        (value, other) -> value)),
                topology("self-join", builder -> {
                    KStream<String, String> in = in(builder);
                    in.join(in, (one, other) -> one, JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE));
                }),
                topology(
                        "after a global table",
                        builder -> in(builder)
                                .join(builder.<String, String>globalTable("other"), byValue, (value, other) -> other)
                                .groupBy(byValue)
                                .count()));
    }

    @ParameterizedTest
    @MethodSource("withState")
    void state_that_depends_on_the_topic_breaks(Consumer<StreamsBuilder> logic) {
        assertThat(outcome(logic)).matches(Outcome::breaks);
    }

    @Test
    void a_dynamic_sink_is_fine() {
        assertThat(outcome(builder -> in(builder).to((key, value, context) -> key)))
                .isEqualTo(Outcome.FINE);
    }

    @Test
    void a_lookup_in_a_global_table_is_fine() {
        Outcome outcome = outcome(builder -> in(builder)
                .join(builder.<String, String>globalTable("other"), (key, value) -> key, (value, other) -> other)
                .to("out"));

        assertThat(outcome).isEqualTo(Outcome.FINE);
    }

    @Test
    void an_input_from_which_an_earlier_version_has_restored_a_table_is_fine() {
        earlier.add(new TopicUse.Use("in", TopicUse.Kind.RESTORED, NOW.minus(MINUTE)));

        assertThat(outcome(builder -> in(builder).to("out"))).isEqualTo(Outcome.FINE);
    }

    @Test
    void new_tasks_may_be_unable_to_restore_a_table_from_another_input() {
        Outcome outcome = outcome(builder -> builder.<String, String>table("other", Materialized.as("prices"))
                .toStream()
                .merge(in(builder))
                .to("out"));

        assertThat(outcome).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void a_large_topic_of_another_pattern_does_not_hide_that_the_tasks_grow() {
        matched.putAll(Map.of("in", 4, "wide", 12));

        Outcome outcome = outcome(builder -> builder.stream(Pattern.compile("i."))
                .groupBy((key, value) -> value)
                .count());

        assertThat(outcome).isEqualTo(Outcome.STOPS);
    }

    private Outcome outcome(Consumer<StreamsBuilder> logic) {
        StreamsBuilder builder = new StreamsBuilder();
        logic.accept(builder);
        Properties optimized = new Properties();
        optimized.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE);
        ClientTopology client = ClientTopology.of("shop", builder.build(optimized));
        TopicFlow flow = TopicFlow.of("shop", client.description());
        TopicUser user = new TopicUser(
                new TopicCollector("shop")
                        .described(summary(client, flow))
                        .traffic(snapshot())
                        .collect(),
                Optional.of(flow),
                flow.subtopologies().stream().collect(Collectors.toMap(TopicFlow.Subtopology::id, any -> 4)),
                true,
                false);
        TopicChange change = new TopicChange.AddPartitions("in", 8);
        List<String> changelogs = PartialTopology.of(client.joined()).changelogs();
        Answers<String, Integer> partitions = new Answers<>(new HashMap<>(), new HashMap<>());
        change.needsPartitionsOf(user).forEach(topic -> {
            if (InternalTopics.isChangelog("shop", topic) && !changelogs.contains(topic)) {
                partitions.errors().put(topic, new UnknownTopicOrPartitionException());
            } else {
                partitions.values().put(topic, matched.getOrDefault(topic, 4));
            }
        });
        return change.impactOn(user, partitions).outcome();
    }

    private static TopologySummary summary(ClientTopology client, TopicFlow flow) {
        InternalTopics internal = InternalTopics.of(client.description());
        List<String> reads = internal.excludeFrom(TopologyNames.allSourceTopics(client.description()));
        return new TopologySummary("", 0, NOW, 1, 0, 0, reads, List.of(), List.copyOf(internal.all()), List.of(), flow);
    }

    private Application snapshot() {
        List<TopicUse.Use> uses = new ArrayList<>(earlier);
        matched.keySet().forEach(topic -> uses.add(new TopicUse.Use(topic, TopicUse.Kind.READ, NOW)));
        return Application.builder("shop", NOW)
                .topicUse(new TopicUse(uses, List.of(), Optional.empty(), Optional.empty()))
                .build();
    }
}
