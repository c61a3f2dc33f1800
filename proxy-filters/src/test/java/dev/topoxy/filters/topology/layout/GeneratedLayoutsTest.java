package dev.topoxy.filters.topology.layout;

import static org.apache.kafka.common.GroupType.CLASSIC;
import static org.apache.kafka.common.GroupType.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.layout.Forecast.Situation;
import dev.topoxy.filters.topology.layout.KafkaLayout.Assignment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.streams.errors.StreamsException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holds {@link TaskLayout} and {@link Forecast} against Kafka's own code. Each generated application starts with each
 * protocol. Then one of its topics changes, or it switches the protocol. An answer agrees with Kafka, or is undecided.
 */
@Tag("long")
class GeneratedLayoutsTest {

    private static final int TOPOLOGIES = Integer.getInteger("topoxy.layout.topologies", 10_000);

    /** How often each question has had each answer. */
    private final Map<String, Map<String, Integer>> answers = new TreeMap<>();

    private final List<String> disagreements = new ArrayList<>();

    @Test
    void the_model_agrees_with_kafka_or_cannot_tell() {
        int checked = 0;
        for (long seed = 0; checked < TOPOLOGIES; seed++) {
            GeneratedTopology generated = new GeneratedTopology(seed);
            Optional<KafkaLayout> kafka = build(generated);
            if (kafka.isPresent()) {
                new Trial(seed, generated, kafka.get()).run();
                checked++;
            }
        }

        System.out.println(answers);
        assertThat(disagreements.stream()
                        .sorted(Comparator.comparing(String::length))
                        .limit(5))
                .as("the shortest of %d disagreements", disagreements.size())
                .isEmpty();
        // A model that never decides would agree too.
        assertThat(answers.get("layout STREAMS")).containsOnlyKeys("refused", "stalls", "runs");
        assertThat(answers.get("layout CLASSIC")).containsKeys("refused", "stalls", "runs");
        assertThat(share("layout CLASSIC", Set.of("undecided")))
                .as("%s", answers)
                .isLessThan(0.05);
        for (String question : List.of("growth CLASSIC", "growth STREAMS", "switch")) {
            assertThat(answers.get(question)).containsKeys("Runs", "Fails");
            assertThat(share(question, Set.of("MayFail", "Unknown")))
                    .as("%s", answers)
                    .isLessThan(0.25);
        }
    }

    /** Returns empty if the DSL rejects the topology, or if a client cannot join with it. */
    private static Optional<KafkaLayout> build(GeneratedTopology generated) {
        try {
            return Optional.of(new KafkaLayout(generated.applicationId, generated.build()));
        } catch (StreamsException e) {
            return Optional.empty();
        } catch (IllegalStateException e) {
            assertThat(e).hasStackTraceContaining("Not all copartition groups were converted");
            return Optional.empty();
        }
    }

    private double share(String question, Set<String> some) {
        Map<String, Integer> counts = answers.getOrDefault(question, Map.of());
        return some.stream().mapToDouble(each -> counts.getOrDefault(each, 0)).sum()
                / counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    private void count(String question, String answer) {
        answers.computeIfAbsent(question, first -> new TreeMap<>()).merge(answer, 1, Integer::sum);
    }

    private final class Trial {
        private final long seed;
        private final GeneratedTopology generated;
        private final KafkaLayout kafka;
        private final TopologyTopics joined;
        private final DescribedTopology described;

        Trial(long seed, GeneratedTopology generated, KafkaLayout kafka) {
            this.seed = seed;
            this.generated = generated;
            this.kafka = kafka;
            joined = TopologyTopics.of(kafka.client.joined());
            described = new DescribedTopology(
                    generated.applicationId,
                    TopicFlow.of(generated.applicationId, kafka.client.description()),
                    Set.copyOf(InternalTopics.of(kafka.client.description()).all()),
                    true);
        }

        void run() {
            for (GroupType protocol : List.of(CLASSIC, STREAMS)) {
                compare(generated.inputs, protocol).ifPresent(started -> change(started, protocol));
            }
        }

        private void change(Assignment started, GroupType protocol) {
            Map<String, Integer> now = new HashMap<>(generated.inputs);
            now.putAll(started.internalTopics());
            Map<String, Integer> damaged = new HashMap<>(now);
            if (generated.random.nextBoolean()) {
                damaged.remove(any(now));
            } else {
                damaged.put(any(now), generated.size());
            }
            compare(damaged, protocol);
            if (started.stalls()) {
                return;
            }
            Map<String, Integer> grown = new HashMap<>(now);
            grown.merge(any(generated.inputs), 1 + generated.random.nextInt(3), Integer::sum);
            forecast("growth " + protocol.name(), started, situation(now, protocol), grown, protocol);
            if (protocol == CLASSIC) {
                forecast("switch", started, situation(now, CLASSIC), now, STREAMS);
            }
        }

        private void forecast(
                String question, Assignment started, Situation now, Map<String, Integer> topics, GroupType protocol) {
            boolean runs =
                    compare(topics, protocol).filter(each -> !each.stalls()).isPresent();
            Forecast forecast = Forecast.of(described, started.tasks(), now, situation(topics, protocol));
            count(question, forecast.getClass().getSimpleName());
            if (runs ? forecast instanceof Forecast.Fails : forecast instanceof Forecast.Runs) {
                disagreements.add("seed %d, %s: %s from %s to %s. %s %s"
                        .formatted(seed, question, forecast, now, topics, joined, kafka.client.text()));
            }
        }

        private Optional<Assignment> compare(Map<String, Integer> topics, GroupType protocol) {
            Optional<Assignment> actual = kafka.assign(topics, protocol);
            TaskLayout layout = situation(topics, protocol).layout(joined, FixedSizeScope.TOPOLOGY);
            String answer = answerOf(layout);
            count("layout " + protocol.name(), answer);
            String expected =
                    actual.map(each -> each.stalls() ? "stalls" : "runs").orElse("refused");
            boolean agrees = answer.equals(expected) || answer.equals("undecided");
            if (!agrees || actual.filter(each -> !fits(each, layout)).isPresent()) {
                disagreements.add("seed %d, %s, %s: Kafka has %s, and the model %s. %s"
                        .formatted(seed, protocol, topics, actual, layout, joined));
            }
            return actual;
        }

        /** Adds the topics that do not exist. */
        private Situation situation(Map<String, Integer> topics, GroupType protocol) {
            Map<String, Integer> partitions = new HashMap<>(topics);
            described.topics().forEach(topic -> partitions.putIfAbsent(topic, 0));
            return new Situation(partitions, protocol, true);
        }

        private String any(Map<String, Integer> topics) {
            return List.copyOf(new TreeSet<>(topics.keySet())).get(generated.random.nextInt(topics.size()));
        }
    }

    private static String answerOf(TaskLayout layout) {
        if (layout.isRefused()) {
            return "refused";
        }
        if (!layout.undecided().isEmpty()) {
            return "undecided";
        }
        return layout.obstacles().isEmpty() ? "runs" : "stalls";
    }

    private static boolean fits(Assignment actual, TaskLayout layout) {
        return fits(actual.tasks(), layout.tasks()) && fits(actual.internalTopics(), layout.internalTopics());
    }

    private static boolean fits(Map<String, Integer> actual, Map<String, PartitionRange> predicted) {
        return actual.keySet().equals(predicted.keySet())
                && predicted.entrySet().stream()
                        .allMatch(each -> each.getValue().contains(actual.getOrDefault(each.getKey(), 0)));
    }
}
