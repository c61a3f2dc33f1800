package dev.topoxy.core.address;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.testkit.AllocationMeter;
import dev.topoxy.core.testkit.SplitPositions;
import dev.topoxy.core.wire.MalformedFrameException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Timeout;

/**
 * Rewrites random responses in random chunks. The output must not have the address of a broker in any field where
 * kafka-clients reads an address, and must otherwise equal the input.
 */
class AddressRewritersFuzzTest {

    private static final ApiKeys[] APIS = {
        ApiKeys.METADATA,
        ApiKeys.FIND_COORDINATOR,
        ApiKeys.DESCRIBE_CLUSTER,
        ApiKeys.PRODUCE,
        ApiKeys.FETCH,
        ApiKeys.SHARE_FETCH,
        ApiKeys.SHARE_ACKNOWLEDGE
    };

    private static final int BYTES_PER_BYTE = 512;
    private static final int OVERHEAD = 64 * 1024;

    @FuzzTest(maxDuration = "5s")
    @Timeout(10)
    void broker_addresses_are_replaced_and_nothing_else_changes(FuzzedDataProvider data) {
        ApiKeys api = data.pickValue(APIS);
        short version = (short) data.consumeInt(api.oldestVersion(), api.latestVersion());
        int[] cuts = SplitPositions.cuts(data, ChunkFeeder.FIRST, ChunkFeeder.FIRST);
        byte[] frame = frame(data.consumeRemainingAsBytes());
        ChunkFeeder feeder = new ChunkFeeder();
        if (rewriter(api, version, feeder).isEmpty()) {
            read(api, version, frame)
                    .ifPresent(passed -> assertThat(hosts(passed.body())).isEmpty());
            return;
        }

        byte[][] out = new byte[1][];
        AllocationMeter.assertTakesAtMost(
                (long) BYTES_PER_BYTE * frame.length + OVERHEAD, MalformedFrameException.class, () -> {
                    FrameRewriter rewriter = rewriter(api, version, feeder).orElseThrow();
                    try {
                        out[0] = feeder.rewrite(rewriter, frame, cuts);
                    } finally {
                        rewriter.abandon();
                    }
                });

        assertThat(feeder.allocatedBytes()).isZero();
        if (out[0] != null) {
            Optional<SampleResponse> whole =
                    read(api, version, frame).filter(sample -> Arrays.equals(sample.frame(), frame));
            assertTranslated(api, version, whole, frame, out[0], cuts.length > 0 && streamed(api));
        }
    }

    /**
     * Compares the output with the input.
     *
     * @param given the input, if a broker could have written it; kafka-clients also accepts other encodings
     */
    private static void assertTranslated(
            ApiKeys api, short version, Optional<SampleResponse> given, byte[] frame, byte[] out, boolean masked) {
        Optional<SampleResponse> passed = read(api, version, out);
        passed.ifPresent(response -> assertThat(hosts(response.body()))
                .allSatisfy(host -> assertThat(host).startsWith("proxy-")));
        given.ifPresent(sample -> assertThat(passed).as("decoded output").isPresent());
        if (masked) {
            assertThat(out).hasSameSizeAs(frame);
        } else {
            given.ifPresent(sample -> assertThat(passed.orElseThrow().frame())
                    .isEqualTo(ExpectedResponses.translated(sample).frame()));
        }
    }

    private static Optional<FrameRewriter> rewriter(ApiKeys api, short version, ChunkFeeder feeder) {
        return AddressRewriters.forResponse(api.id, version, new TestAddressMap(), feeder.allocator());
    }

    private static boolean streamed(ApiKeys api) {
        return api != ApiKeys.METADATA && api != ApiKeys.FIND_COORDINATOR && api != ApiKeys.DESCRIBE_CLUSTER;
    }

    private static byte[] frame(byte[] content) {
        return ByteBuffer.allocate(ChunkFeeder.FIRST + content.length)
                .putInt(Integer.BYTES + content.length)
                .putInt(SampleResponse.CORRELATION_ID)
                .put(content)
                .array();
    }

    private static Optional<SampleResponse> read(ApiKeys api, short version, byte[] frame) {
        try {
            SampleResponse read = SampleResponse.read(frame, version, api.messageType.newResponse());
            // kafka-clients can read some messages that it refuses to write.
            return Optional.of(read.copy());
        } catch (RuntimeException | AssertionError e) {
            return Optional.empty();
        }
    }

    /** Returns the hosts that kafka-clients finds in a response. */
    private static List<String> hosts(ApiMessage body) {
        Stream<String> found = Stream.of();
        if (body instanceof MetadataResponseData response) {
            found = response.brokers().stream().map(broker -> broker.host());
        } else if (body instanceof DescribeClusterResponseData response) {
            found = response.brokers().stream().map(broker -> broker.host());
        } else if (body instanceof FindCoordinatorResponseData response) {
            found = Stream.concat(
                    Stream.of(response.host()), response.coordinators().stream().map(one -> one.host()));
        } else if (body instanceof FetchResponseData response) {
            found = response.nodeEndpoints().stream().map(node -> node.host());
        } else if (body instanceof ProduceResponseData response) {
            found = response.nodeEndpoints().stream().map(node -> node.host());
        } else if (body instanceof ShareFetchResponseData response) {
            found = response.nodeEndpoints().stream().map(node -> node.host());
        } else if (body instanceof ShareAcknowledgeResponseData response) {
            found = response.nodeEndpoints().stream().map(node -> node.host());
        }
        return found.filter(host -> !host.isEmpty()).toList();
    }
}
