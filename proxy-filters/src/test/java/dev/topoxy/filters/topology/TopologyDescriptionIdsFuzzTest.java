package dev.topoxy.filters.topology;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.junit.jupiter.api.Timeout;

/** Computes fingerprints of random topologies. They must not depend on the order of elements or on duplicates. */
class TopologyDescriptionIdsFuzzTest {

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void every_topology_has_a_fingerprint(byte[] body) {
        StreamsGroupHeartbeatRequestData.Topology topology;
        try {
            topology = Messages.read(new StreamsGroupHeartbeatRequestData(), Unpooled.wrappedBuffer(body), (short) 0)
                    .topology();
        } catch (MalformedFrameException e) {
            return;
        }
        if (topology != null) {
            byte[] fingerprint = TopologyDescriptionIds.fingerprint(PartialTopology.of(topology));
            assertThat(fingerprint).hasSize(32);
            topology.subtopologies().forEach(subtopology -> Collections.reverse(subtopology.sourceTopics()));
            assertThat(TopologyDescriptionIds.fingerprint(PartialTopology.of(topology)))
                    .isEqualTo(fingerprint);
        }
    }
}
