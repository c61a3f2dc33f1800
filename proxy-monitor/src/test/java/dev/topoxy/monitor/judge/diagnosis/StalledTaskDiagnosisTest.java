package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One subtopology merges {@code large} and {@code small}, and another reads {@code apart}. */
class StalledTaskDiagnosisTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final PartialTopology TOPOLOGY = new PartialTopology(List.of(
            PartialTopology.Subtopology.reading("0", List.of("large", "small"), List.of()),
            PartialTopology.Subtopology.reading("1", List.of("apart"), List.of())));

    @Test
    void the_smaller_input_replaces_the_unknown_cause() {
        Problem problem = explained(Protocol.STREAMS, "large", 2);

        assertThat(problem.hasKnownCause()).isTrue();
        assertThat(problem.text())
                .contains("Records wait.", "partition 2 of small")
                .doesNotContain("cannot see");
    }

    @ParameterizedTest
    @CsvSource({"CLASSIC, large, 2", "STREAMS, large, 1", "STREAMS, apart, 2"})
    void a_task_that_has_all_its_partitions_has_another_cause(Protocol protocol, String topic, int partition) {
        assertThat(explained(protocol, topic, partition).hasKnownCause()).isFalse();
    }

    @Test
    void a_classic_task_cannot_restore_a_table_from_a_partition_that_does_not_exist() {
        assertThat(StalledTaskDiagnosis.of(restoring("small", 1, partition("large", 2))))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.kind()).isEqualTo(Problem.Kind.PARTITION_MISMATCH);
                    assertThat(problem.title()).contains("small has 2 partitions for 4 tasks");
                    assertThat(problem.text())
                            .contains(
                                    "partition 2 of large",
                                    "`topoxy topic large --partitions 4`",
                                    "#an-input-has-grown");
                });
    }

    @Test
    void a_classic_task_that_reads_or_has_the_partitions_of_its_tables_is_not_reported() {
        assertThat(List.of(
                        restoring("small", 1, partition("large", 2).fetchedAt(Optional.of(NOW))),
                        restoring("small", 1, partition("large", 2).member(Optional.empty())),
                        restoring("small", 1, partition("large", 1)),
                        restoring("small", 1, partition("apart", 2)),
                        restoring("small", 90, partition("large", 2)),
                        restoring("large", 1, partition("large", 2))))
                .flatMap(StalledTaskDiagnosis::of)
                .isEmpty();
    }

    private static PartitionBuilder partition(String topic, int number) {
        return new PartitionBuilder(new TopicPartition(topic, number), PartitionState.UNKNOWN)
                .member(Optional.of("m1"));
    }

    /** Returns a classic application whose admin client has asked about one of the inputs. */
    private static Application restoring(String table, int secondsAgo, PartitionBuilder partition) {
        return shop(Protocol.CLASSIC, new TopicUse.Use(table, TopicUse.Kind.DESCRIBED, NOW.minusSeconds(secondsAgo)))
                .offsets(Offsets.group(partition.build()))
                .build();
    }

    private static Application.Builder shop(Protocol protocol, TopicUse.Use... uses) {
        Instant earlier = NOW.minusSeconds(120);
        List<TopicUse.Size> sizes = Map.of("large", 4, "small", 2, "apart", 4).entrySet().stream()
                .map(each -> new TopicUse.Size(
                        each.getKey(), "", each.getValue(), OptionalInt.empty(), earlier, Optional.empty()))
                .toList();
        return Application.builder("shop", NOW)
                .membership(new Membership(
                        List.of(Member.builder("m1", "shop-1", "10.0.0.1", NOW).build()),
                        List.of(),
                        OptionalInt.empty(),
                        Optional.of(protocol),
                        Optional.empty(),
                        Optional.empty()))
                .topology(new ObservedTopologyState(
                        Optional.of(TOPOLOGY), earlier, Optional.empty(), Optional.empty(), List.of()))
                .topicUse(new TopicUse(List.of(uses), sizes, Optional.empty(), Optional.empty()));
    }

    private static Problem explained(Protocol protocol, String topic, int partition) {
        Problem problem = Problem.of(
                        Problem.Kind.NO_PROGRESS, LagDiagnosis.BLOCKED, "Title", FindingText.of("Records wait."), NOW)
                .inTopic(topic)
                .inPartition(OptionalInt.of(partition))
                .explainedBy(ProblemCause.unknown(FindingText.of("Topoxy cannot see why.")));
        return StalledTaskDiagnosis.withCause(
                problem, shop(protocol).build(), () -> Optional.of(TopicFlow.of("shop", TOPOLOGY)));
    }
}
