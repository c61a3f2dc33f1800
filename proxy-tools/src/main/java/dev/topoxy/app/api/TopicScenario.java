package dev.topoxy.app.api;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/**
 * The applications and topics of a cluster whose topic {@value #INPUT} is to get more partitions. All applications are
 * stopped, so the answer must cover both protocols.
 *
 * @param applications the descriptions, by application id
 * @param sizes the number of partitions by topic. Other topics have {@value #PARTITIONS}.
 */
record TopicScenario(Map<String, StreamsGroupTopologyDescription> applications, Map<String, Integer> sizes) {

    private static final String INPUT = "orders";
    private static final int PARTITIONS = 4;

    /** The path that asks for twice the partitions. */
    static final String QUESTION = "topics/" + INPUT + "?ifPartitions=" + 2 * PARTITIONS;

    private static final int CHAIN_DEPTH = 10;
    private static final int APPLICATIONS_PER_READER = 15;

    /** Each may or may not have a fixed size, which makes 64 variants. */
    private static final int EXPLICIT_REPARTITIONS = 6;

    /** Each reader begins a chain of ten applications, whose last one has state. Five more have nothing to do with it. */
    static TopicScenario readersWithChains(int readers) {
        Map<String, StreamsGroupTopologyDescription> applications = new HashMap<>();
        for (int number = 0; number < readers * APPLICATIONS_PER_READER; number++) {
            int position = number % APPLICATIONS_PER_READER;
            String source = position < CHAIN_DEPTH ? "output-" + (number - 1) : "input-" + number;
            applications.put(
                    "app-" + number,
                    hop(position == 0 ? INPUT : source, position >= CHAIN_DEPTH - 1, "output-" + number));
        }
        return new TopicScenario(applications, Map.of());
    }

    /** All readers write one topic, which as many applications with state read. So each reader reaches them all. */
    static TopicScenario readersWithOneOutput(int readers) {
        Map<String, StreamsGroupTopologyDescription> applications = new HashMap<>();
        for (int number = 0; number < readers; number++) {
            applications.put("app-" + number, hop(INPUT, false, "shared"));
            applications.put("next-" + number, hop("shared", true, "output-" + number));
        }
        return new TopicScenario(applications, Map.of());
    }

    /** The usual question: the topic has one reader, and the other applications have nothing to do with it. */
    static TopicScenario oneReaderAmong(int size) {
        Map<String, StreamsGroupTopologyDescription> applications = new HashMap<>();
        for (int number = 0; number < size; number++) {
            applications.put("app-" + number, hop(number == 0 ? INPUT : "input-" + number, true, "output-" + number));
        }
        return new TopicScenario(applications, Map.of());
    }

    /** Each reader has state, and so needs steps of its own. */
    static TopicScenario readersWithState(int readers) {
        Map<String, StreamsGroupTopologyDescription> applications = new HashMap<>();
        for (int number = 0; number < readers; number++) {
            applications.put("app-" + number, hop(INPUT, true, "output-" + number));
        }
        return new TopicScenario(applications, Map.of());
    }

    private static StreamsGroupTopologyDescription hop(String source, boolean hasState, String sink) {
        return new StreamsGroupTopologyDescription(
                List.of(subtopology(0, source, hasState ? Set.of("counts") : Set.of(), sink)), List.of());
    }

    /** One application has subtopologies in a row, each with a store. The DSL adds the topics between them. */
    static TopicScenario row(int subtopologies) {
        return row(subtopologies, 0, part -> PARTITIONS);
    }

    /** Like {@link #row(int)}, but six of the topics come from {@code repartition()}. */
    static TopicScenario rowWithRepartitions(int subtopologies) {
        return row(subtopologies, EXPLICIT_REPARTITIONS, part -> PARTITIONS);
    }

    /** Like {@link #rowWithRepartitions}, but every other of these topics changes the number of partitions. */
    static TopicScenario rowWithMixedSizes(int subtopologies) {
        return row(subtopologies, EXPLICIT_REPARTITIONS, part -> PARTITIONS + (part + 1) / 2);
    }

    /** Splits the row into parts of about equal length, with a {@code repartition()} between each two. */
    private static TopicScenario row(int subtopologies, int repartitions, IntUnaryOperator sizeOfPart) {
        String id = "row";
        List<Subtopology> row = new ArrayList<>();
        Map<String, Integer> sizes = new HashMap<>();
        String source = INPUT;
        for (int number = 0; number < subtopologies; number++) {
            int part = number * (repartitions + 1) / subtopologies;
            int nextPart = (number + 1) * (repartitions + 1) / subtopologies;
            // The DSL names its own repartition topic after the store that needs it.
            String name = nextPart == part ? "counts-" + (number + 1) : "part-" + nextPart;
            String sink = number + 1 < subtopologies ? id + "-" + name + "-repartition" : "output";
            String store = "counts-" + number;
            row.add(subtopology(number, source, Set.of(store), sink));
            sizes.put(source, sizeOfPart.applyAsInt(part));
            sizes.put(InternalTopics.changelog(id, store), sizeOfPart.applyAsInt(part));
            source = sink;
        }
        return new TopicScenario(Map.of(id, new StreamsGroupTopologyDescription(row, List.of())), sizes);
    }

    private static Subtopology subtopology(int number, String source, Set<String> stores, String sink) {
        return new Subtopology(
                String.valueOf(number),
                List.of(
                        new Source("source-" + number, Set.of(source), Set.of("processor-" + number)),
                        new Processor("processor-" + number, stores, Set.of("sink-" + number)),
                        new Sink("sink-" + number, Optional.of(sink), Set.of())));
    }

    /** Returns brokers that have all topics, and at which no group has offsets. */
    StubbedTopics brokers() {
        StubbedTopics brokers = new StubbedTopics() {
            @Override
            public Answers<String, Integer> partitionCounts(Set<String> topics) {
                return forEach(topics, topic -> sizes.getOrDefault(topic, PARTITIONS));
            }

            @Override
            public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
                    Map<String, Set<TopicPartition>> partitions) {
                return forEach(partitions.keySet(), group -> Map.of());
            }

            private static <V> Answers<String, V> forEach(Set<String> keys, Function<String, V> value) {
                return new Answers<>(keys.stream().collect(Collectors.toMap(key -> key, value)), Map.of());
            }
        };
        brokers.groups.addAll(applications.keySet());
        brokers.ends.put(new TopicPartition(INPUT, 0), 1L);
        return brokers;
    }
}
