package dev.topoxy.core.limit;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HeapSizeTest {
    private record Worker(String name, Optional<String> host, List<String> tasks, Object history) {}

    private static final class Node {
        private final byte[] payload = new byte[1_000];
        private final transient byte[] shared;
        private @Nullable Node next;

        Node(byte[] shared) {
            this.shared = shared;
        }
    }

    @Test
    void the_size_of_plain_data_is_close_to_what_the_jvm_allocates_for_it() {
        ThreadMXBean jvm = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] name = "orders-StreamThread-1".getBytes(StandardCharsets.US_ASCII);
        Supplier<String> text = () -> new String(name, StandardCharsets.ISO_8859_1);
        Map<Long, Worker> threads = new HashMap<>(20_000);
        long before = jvm.getCurrentThreadAllocatedBytes();
        for (long i = 0; i < 10_000; i++) {
            threads.put(
                    i, new Worker(text.get(), Optional.of(text.get()), List.of(text.get(), text.get()), new long[10]));
        }
        long allocated = jvm.getCurrentThreadAllocatedBytes() - before;

        assertThat(HeapSize.of(threads)).isBetween(allocated, allocated * 3 / 2);
    }

    @Test
    void text_beyond_latin_1_takes_two_bytes_per_character() {
        assertThat(HeapSize.of("€".repeat(1_000)) - HeapSize.of("e".repeat(1_000)))
                .isEqualTo(1_000);
    }

    @Test
    void a_cycle_counts_once_and_a_transient_field_does_not_count() {
        Node one = new Node(new byte[100_000]);
        Node other = new Node(one.shared);
        one.next = other;
        other.next = one;

        assertThat(HeapSize.of(one.next)).isBetween(2L * one.payload.length, 2_200L);
    }

    @Test
    void the_fields_of_kafkas_messages_count() {
        HeartbeatRequestData request = new HeartbeatRequestData().setGroupId("g".repeat(5_000));
        request.unknownTaggedFields().add(new RawTaggedField(7, new byte[20_000]));

        assertThat(HeapSize.of(request)).isBetween(25_000L, 26_000L);
    }

    @Test
    void a_measured_map_follows_the_changes_of_its_entries() {
        MeasuredMap<String, byte[]> map = new MeasuredMap<>();
        long empty = HeapSize.of(map);

        map.replace("a", new byte[10_000]);
        map.replace("b", new byte[10_000]);
        map.replace("a", new byte[20_000]);
        assertThat(HeapSize.of(map)).isBetween(30_000L, 31_000L);
        assertThat(map.values()).extracting(value -> value.length).containsExactly(20_000, 10_000);

        map.remove("a");
        map.remove("b");
        assertThat(HeapSize.of(map)).isEqualTo(empty);
    }

    @Test
    void a_measured_part_counts_with_the_size_that_it_had() {
        List<byte[]> part = new ArrayList<>(List.of(new byte[10_000]));
        SizedValue<List<byte[]>> measured = SizedValue.of(part);
        part.clear();

        assertThat(HeapSize.of(List.of(measured))).isBetween(10_000L, 11_000L);
    }
}
