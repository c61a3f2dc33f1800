package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One subtopology merges {@code large} and {@code small}, and another reads {@code apart}. */
class StalledTaskDiagnosisTest {

    private static final Instant NOW = Instant.EPOCH;
    private static final TopicFlow FLOW = TopicFlow.of(
            "shop",
            new PartialTopology(List.of(
                    PartialTopology.Subtopology.reading("0", List.of("large", "small"), List.of()),
                    PartialTopology.Subtopology.reading("1", List.of("apart"), List.of()))));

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

    private static Problem explained(Protocol protocol, String topic, int partition) {
        List<TopicUse.Size> sizes = Map.of("large", 4, "small", 2, "apart", 4).entrySet().stream()
                .map(each -> new TopicUse.Size(each.getKey(), "", each.getValue(), OptionalInt.empty(), NOW, Optional.empty()))
                .toList();
        Application application = Application.builder("shop", NOW)
                .membership(new Membership(
                        List.of(),
                        List.of(),
                        OptionalInt.empty(),
                        Optional.of(protocol),
                        Optional.empty(),
                        Optional.empty()))
                .topicUse(new TopicUse(List.of(), sizes, Optional.empty(), Optional.empty()))
                .build();
        Problem problem = Problem.of(
                        Problem.Kind.NO_PROGRESS, LagDiagnosis.BLOCKED, "Title", FindingText.of("Records wait."), NOW)
                .inTopic(topic)
                .inPartition(OptionalInt.of(partition))
                .explainedBy(ProblemCause.unknown(FindingText.of("Topoxy cannot see why.")));
        return StalledTaskDiagnosis.withCause(problem, application, () -> Optional.of(FLOW));
    }
}
