package dev.topoxy.filters.topology.file;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.util.List;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.junit.jupiter.api.Timeout;

/** Reads random files. Each is a topology that can be compared, or is rejected with a message that is safe to print. */
class TopologyFileFuzzTest {

    private static final StreamsGroupTopologyDescription EMPTY =
            new StreamsGroupTopologyDescription(List.of(), List.of());

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void random_bytes_are_a_topology_or_rejected(byte[] content) {
        try {
            StreamsGroupTopologyDescription read = TopologyFile.parse(content).description("app", topic -> false);

            assertThat(TopologyDiff.between("app", EMPTY, read).isEmpty()).isFalse();
        } catch (TopologyFormatException e) {
            assertThat(e.getMessage()).isNotBlank().isEqualTo(LogText.escape(String.valueOf(e.getMessage())));
        }
    }
}
