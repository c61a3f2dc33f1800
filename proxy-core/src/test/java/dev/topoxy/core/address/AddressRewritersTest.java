package dev.topoxy.core.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AddressRewritersTest {

    private static final Set<ApiKeys> APIS = EnumSet.of(
            ApiKeys.METADATA,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.DESCRIBE_CLUSTER,
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE);
    private static final int SEEDS = 16;
    private static final int SMALL_FRAME = 500;

    private final ChunkFeeder feeder = new ChunkFeeder();

    record Case(ApiKeys api, short version) {
        SampleResponse sample(int seed) {
            return SampleResponses.of(api, version, seed);
        }

        boolean streamed() {
            return api != ApiKeys.METADATA && api != ApiKeys.FIND_COORDINATOR && api != ApiKeys.DESCRIBE_CLUSTER;
        }
    }

    static Stream<Case> allVersions() {
        return APIS.stream()
                .flatMap(api -> Stream.iterate(api.oldestVersion(), v -> v <= api.latestVersion(), v -> (short) (v + 1))
                        .map(version -> new Case(api, version)));
    }

    static Stream<Case> aggregatedVersions() {
        return allVersions().filter(c -> !c.streamed());
    }

    static Stream<Case> streamedVersions() {
        return allVersions().filter(c -> c.streamed() && rewriter(c, new TestAddressMap(), new ChunkFeeder()) != null);
    }

    @AfterEach
    void allBuffersAreReleased() {
        assertThat(feeder.allocatedBytes()).isZero();
    }

    @ParameterizedTest
    @MethodSource("allVersions")
    void addresses_in_a_complete_frame_are_rewritten(Case c) {
        for (int seed = 0; seed < SEEDS; seed++) {
            SampleResponse sample = c.sample(seed);
            byte[] frame = sample.frame();
            FrameRewriter rewriter = rewriter(c, new TestAddressMap(), feeder);
            byte[] out = rewriter == null ? frame : feeder.rewrite(rewriter, frame);
            assertTranslated(sample, out);
        }
    }

    @ParameterizedTest
    @MethodSource("aggregatedVersions")
    void addresses_in_a_frame_that_is_split_anywhere_are_rewritten(Case c) {
        for (int seed = 0; seed < SEEDS; seed++) {
            SampleResponse sample = c.sample(seed);
            byte[] frame = sample.frame();
            for (int[] cuts : splits(frame, seed)) {
                assertTranslated(sample, feeder.rewrite(rewriterOf(c, new TestAddressMap()), frame, cuts));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("streamedVersions")
    void endpoints_in_a_streamed_frame_are_replaced_by_an_unknown_tag_of_zeros(Case c) {
        for (int seed = 0; seed < SEEDS; seed++) {
            SampleResponse sample = c.sample(seed);
            byte[] frame = sample.frame();
            for (int[] cuts : splits(frame, seed)) {
                byte[] out = feeder.rewrite(rewriterOf(c, new TestAddressMap()), frame, cuts);
                assertThat(out).hasSameSizeAs(frame);
                assertThat(new String(out, StandardCharsets.ISO_8859_1)).doesNotContain(SampleFields.HOST_MARK);
                SampleResponse read = SampleResponse.read(out, sample);
                SampleResponse expected = sample.copy();
                boolean masked = read.body().unknownTaggedFields().stream()
                        .anyMatch(tag -> tag.tag() == NodeEndpointsMask.UNKNOWN_TAG && isZeros(tag.data()));
                boolean hadEndpoints = ExpectedResponses.strip(expected.body());
                assertThat(masked).isEqualTo(hadEndpoints);
                assertThat(ExpectedResponses.strip(read.body()))
                        .as("response has node endpoints")
                        .isFalse();
                assertThat(read.frame()).isEqualTo(expected.frame());
                if (!masked) {
                    assertThat(out).isEqualTo(frame);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("allVersions")
    void broker_addresses_are_learned_from_complete_frames(Case c) {
        TestAddressMap map = new TestAddressMap();
        for (int seed = 0; seed < SEEDS; seed++) {
            FrameRewriter rewriter = rewriter(c, map, feeder);
            if (rewriter != null) {
                feeder.rewrite(rewriter, c.sample(seed).frame());
                assertThat(map.met)
                        .allSatisfy((id, address) -> assertThat(address.host()).startsWith(SampleFields.HOST_MARK));
            }
        }
        boolean carriesAddresses = rewriter(c, map, feeder) != null;
        assertThat(map.met.isEmpty()).isNotEqualTo(carriesAddresses);
        boolean carriesClusterId = c.api == ApiKeys.DESCRIBE_CLUSTER || (c.api == ApiKeys.METADATA && c.version >= 2);
        assertThat(map.clusterIds.isEmpty()).isNotEqualTo(carriesClusterId);
    }

    @ParameterizedTest
    @MethodSource("allVersions")
    void all_buffers_are_released_if_memory_runs_out(Case c) {
        for (int seed = 0; seed < SEEDS; seed++) {
            byte[] frame = c.sample(seed).frame();
            for (int buffers = 0; buffers < 2; buffers++) {
                ByteBufAllocator scarce = new ScarceAllocator(feeder.allocator(), buffers);
                AddressRewriters.forResponse(c.api.id, c.version, new TestAddressMap(), scarce)
                        .ifPresent(rewriter -> {
                            try {
                                rewriter.rewrite(feeder.chunk(frame, 0, frame.length), ByteBuf::release);
                            } catch (OutOfMemoryError e) {
                                rewriter.abandon();
                            }
                        });
                assertThat(feeder.allocatedBytes()).isZero();
            }
        }
    }

    /** Has memory for a limited number of buffers. */
    private static final class ScarceAllocator extends AbstractByteBufAllocator {

        private final ByteBufAllocator source;
        private int left;

        ScarceAllocator(ByteBufAllocator source, int buffers) {
            super(true);
            this.source = source;
            left = buffers;
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return source.heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            if (left-- == 0) {
                throw new OutOfMemoryError("simulated");
            }
            return source.directBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }

    @Test
    void the_latest_version_of_kafka_clients_is_supported_for_each_api() {
        for (ApiKeys api : AddressRewriters.apis()) {
            ApiVersionRange range = AddressRewriters.supported(api).orElseThrow();
            assertThat(range.max()).isEqualTo(api.latestVersion());
            assertThat(range.min()).isLessThanOrEqualTo(api.oldestVersion());
        }
    }

    /** Finds addresses in the schemas of kafka-clients. */
    @Test
    void every_response_with_broker_addresses_has_a_rewriter() {
        Set<ApiKeys> withAddresses = EnumSet.noneOf(ApiKeys.class);
        for (ApiKeys api : ApiKeys.apisForListener(ApiMessageType.ListenerType.BROKER)) {
            for (Schema version : api.messageType.responseSchemas()) {
                if (version != null && namesAddress(version)) {
                    withAddresses.add(api);
                }
            }
        }
        // These addresses are endpoints for interactive queries of Streams applications.
        withAddresses.removeAll(Set.of(ApiKeys.STREAMS_GROUP_HEARTBEAT, ApiKeys.STREAMS_GROUP_DESCRIBE));
        assertThat(AddressRewriters.apis()).containsExactlyInAnyOrderElementsOf(withAddresses);
    }

    private static boolean namesAddress(Type type) {
        if (type instanceof TaggedFields tagged) {
            return tagged.fields().values().stream().anyMatch(field -> namesAddress(field.type));
        }
        if (type instanceof Schema schema) {
            List<Field> fields =
                    Arrays.stream(schema.fields()).map(bound -> bound.def).toList();
            return fields.stream().anyMatch(field -> field.name.equals("port"))
                    || fields.stream().anyMatch(field -> namesAddress(field.type));
        }
        return type.arrayElementType()
                .filter(AddressRewritersTest::namesAddress)
                .isPresent();
    }

    @Test
    void apis_without_addresses_and_unknown_apis_have_no_rewriter() {
        ByteBufAllocator alloc = ByteBufAllocator.DEFAULT;
        assertThat(AddressRewriters.forResponse(ApiKeys.HEARTBEAT.id, (short) 4, new TestAddressMap(), alloc))
                .isEmpty();
        assertThat(AddressRewriters.forResponse((short) 9999, (short) 0, new TestAddressMap(), alloc))
                .isEmpty();
        assertThat(AddressRewriters.forResponse(ApiKeys.FETCH.id, (short) 15, new TestAddressMap(), alloc))
                .isEmpty();
        assertThat(AddressRewriters.forResponse(ApiKeys.PRODUCE.id, (short) 9, new TestAddressMap(), alloc))
                .isEmpty();
    }

    @Test
    void a_response_in_an_unsupported_version_is_rejected() {
        assertThatThrownBy(() -> AddressRewriters.forResponse(
                        ApiKeys.METADATA.id, (short) 14, new TestAddressMap(), ByteBufAllocator.DEFAULT))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("METADATA v14")
                .hasMessageContaining("0-13");
    }

    private static void assertTranslated(SampleResponse sample, byte[] out) {
        SampleResponse read = SampleResponse.read(out, sample);
        assertThat(read.frame()).isEqualTo(ExpectedResponses.translated(sample).frame());
        assertThat(new String(out, StandardCharsets.ISO_8859_1)).doesNotContain(SampleFields.HOST_MARK);
    }

    private static Stream<int[]> cuts(byte[] frame) {
        return Stream.iterate(ChunkFeeder.FIRST, at -> at < frame.length, at -> at + 1)
                .map(at -> new int[] {at});
    }

    private static List<int[]> splits(byte[] frame, int seed) {
        Random random = new Random(seed);
        Stream<int[]> ways = Stream.concat(
                Stream.of(ChunkFeeder.everyByte(frame)),
                frame.length <= SMALL_FRAME
                        ? cuts(frame)
                        : Stream.generate(() -> ChunkFeeder.randomCuts(frame, random))
                                .limit(40));
        return ways.toList();
    }

    private static boolean isZeros(byte[] bytes) {
        for (byte b : bytes) {
            if (b != 0) {
                return false;
            }
        }
        return true;
    }

    private FrameRewriter rewriterOf(Case c, AddressMap map) {
        return AddressRewriters.forResponse(c.api.id, c.version, map, feeder.allocator())
                .orElseThrow();
    }

    @SuppressWarnings("NullAway")
    private static FrameRewriter rewriter(Case c, AddressMap map, ChunkFeeder feeder) {
        return AddressRewriters.forResponse(c.api.id, c.version, map, feeder.allocator())
                .orElse(null);
    }
}
