package dev.topoxy.app.drawing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.file.TopologyFile;
import org.apache.kafka.streams.Topology;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DescribeTextRoundTripTest {

    @ParameterizedTest(name = "{index}")
    @MethodSource("dev.topoxy.filters.testkit.RealTopologies#all")
    void the_text_of_a_description_can_be_read_as_a_topology_file(Topology topology) throws Exception {
        ClientTopology client = ClientTopology.of("orders", topology);

        assertThat(TopologyFile.parse(Described.text(client.description())).written())
                .isEqualTo(client.description());
    }
}
