package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.LogLines;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class RejectedJoinsTest {

    private static final Subtopology READS_ORDERS = new Subtopology().setSourceTopics(List.of("orders"));

    /** The log has one line a minute for each group. */
    private static String logged(String groupId, Set<String> inputs, Subtopology joining) {
        var rejection = new StreamsGroupHeartbeatResponseData()
                .setErrorCode(Errors.INVALID_REQUEST.code())
                .setErrorMessage(new SimulatedCoordinator().rejection);
        try (LogLines log = new LogLines(RejectedJoins.class)) {
            new RejectedJoins(group -> inputs).log(groupId, List.of(joining), rejection);
            return String.join("\n", log.warnings());
        }
    }

    @Test
    void an_instance_without_a_common_input_is_not_taken_for_a_new_version() {
        assertThat(logged("shared", Set.of("clicks"), READS_ORDERS))
                .contains("no input in common", "its own application.id")
                .doesNotContain("allow-safe");
    }

    @Test
    void both_causes_remain_if_the_inputs_overlap_or_are_unknown() {
        Subtopology pattern = new Subtopology().setSourceTopicRegex(List.of("cli.*"));

        assertThat(List.of(
                        logged("overlapping", Set.of("clicks", "orders"), READS_ORDERS),
                        logged("elsewhere", Set.of(), READS_ORDERS),
                        logged("matching", Set.of("clicks"), pattern)))
                .allSatisfy(line -> assertThat(line).contains("If it is another application", "allow-safe"));
    }
}
