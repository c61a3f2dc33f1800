package dev.topoxy.filters.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Partitions;
import dev.topoxy.filters.testkit.StreamsUserData;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.internals.assignment.StreamsAssignmentProtocolVersions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the decoders with what Kafka's own classes have encoded. */
class UserDataReaderTest {

    private static final UUID PROCESS = UUID.fromString("e264994a-0000-4000-8000-000000000001");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void the_newest_version_of_kafka_streams_is_understood() {
        assertThat(UserDataReader.NEWEST_STREAMS_VERSION)
                .isEqualTo(StreamsAssignmentProtocolVersions.LATEST_SUPPORTED_VERSION);
    }

    private static byte[] subscription(int version, int error) {
        ByteBuffer info =
                StreamsUserData.subscriptionInfo(version, PROCESS, "shop-0:8080", List.of("0_0", "0_1", "2_5"), error);
        return StreamsUserData.subscription(List.of("orders", "in.customers"), info, List.of(ORDERS));
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8, 9, 10, 11})
    void a_subscription_shows_process_endpoint_and_the_request_to_stop(int version) {
        for (int error : List.of(0, 4)) {
            assertThat(MemberSubscription.decode(ByteBuffer.wrap(subscription(version, error)), GroupKind.STREAMS))
                    .contains(new MemberSubscription(
                            List.of("in.customers", "orders"),
                            true,
                            Optional.of(new MemberSubscription.StreamsData(
                                    PROCESS.toString(), Optional.of("shop-0:8080"), error == 4 && version >= 9))));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 8, 9, 10, 11})
    void random_assignments_pair_each_partition_with_its_task(int version) {
        Random random = new Random(version);
        for (int round = 0; round < 100; round++) {
            Map<TopicPartition, String> active = new HashMap<>();
            for (int left = random.nextInt(20); left > 0; left--) {
                int topic = random.nextInt(12);
                int partition = random.nextInt(15);
                String name = version >= 10 && topic % 4 == 0 ? "query__" : "";
                active.put(new TopicPartition("t" + topic, partition), name + topic % 4 + "_" + partition);
            }
            List<String> standby = random.nextBoolean() ? List.of("7_" + round) : List.of();
            Set<TopicPartition> ofHosts = random.nextBoolean() ? active.keySet() : Set.of();

            MemberAssignment decoded =
                    decode(StreamsUserData.assignment(version, active, standby, ofHosts, round % 5, round));

            MemberAssignment.StreamsData data = decoded.streams().orElseThrow();
            assertThat(decoded.partitions()).containsExactlyInAnyOrderElementsOf(active.keySet());
            assertThat(data)
                    .isEqualTo(new MemberAssignment.StreamsData(
                            decoded.partitions().stream().map(active::get).toList(), standby, round % 5, round));
        }
    }

    private static MemberAssignment decode(byte[] assignment) {
        return MemberAssignment.decode(ByteBuffer.wrap(assignment), GroupKind.STREAMS)
                .orElseThrow();
    }

    @Test
    void an_unknown_version_leaves_the_partitions() {
        ByteBuffer newer = ByteBuffer.allocate(64).putInt(0, 12);

        assertThat(decode(StreamsUserData.assignment(List.of(ORDERS), newer)).work())
                .isEqualTo(Work.of(Partitions.of(List.of(ORDERS))));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 13, 4096, 1_000_000})
    void the_end_of_a_huge_assignment_is_read_in_any_chunks(int chunkBytes) {
        Set<TopicPartition> ofHosts = IntStream.range(0, 30_000)
                .mapToObj(i -> new TopicPartition("orders", i))
                .collect(Collectors.toSet());
        byte[] huge = StreamsUserData.assignment(11, Map.of(ORDERS, "0_0"), List.of(), ofHosts, 3, 1234);
        ByteBuf frame = Unpooled.wrappedBuffer(huge);
        ChunkedFieldBuffer capture = new ChunkedFieldBuffer();
        for (int from = 0; from < huge.length; from += chunkBytes) {
            capture.append(frame, from, Math.min(huge.length, from + chunkBytes));
        }

        ByteBuffer kept = capture.take(huge.length).orElseThrow();

        assertThat(kept.remaining()).isLessThan(huge.length);
        assertThat(MemberAssignment.decode(kept, GroupKind.STREAMS)).contains(decode(huge));
    }

    @Test
    void damaged_data_never_throws() {
        Random random = new Random(33);
        List<byte[]> valid = List.of(
                subscription(9, 0),
                subscription(11, 0),
                StreamsUserData.assignment(11, Map.of(ORDERS, "a__0_0"), List.of("0_1"), Set.of(ORDERS), 0, 5));
        for (int round = 0; round < 20_000; round++) {
            byte[] original = valid.get(round % valid.size());
            byte[] damaged = Arrays.copyOf(
                    original, random.nextInt(4) == 0 ? 1 + random.nextInt(original.length) : original.length);
            damaged[random.nextInt(damaged.length)] = (byte) (random.nextBoolean() ? -1 : random.nextInt());
            UserDataReaderFuzzTest.check(damaged);
        }
    }
}
