package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.ConnectionMemory;
import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.CoordinatorHeapParts;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.share.fleet.Mode;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapTest {
    private static final long MIB = 1 << 20;

    /** The serial collector reports about this much for {@code -Xmx64m}, because one survivor space is always empty. */
    private static final long SMALL = 61 * MIB;

    private static final String LARGE_LIMITS = """
            limits: {max.connections: 5000, queued.max.request.bytes: 200000000}
            clusters:
              - bootstrap.servers: broker:9092
                max.connections: 4000
                topology.description: {group.streams.topology.description.max.bytes: 2000000}
            """;

    @ParameterizedTest
    @ValueSource(longs = {61, 512, 65_536})
    void the_shares_take_at_most_67_percent_of_the_heap(long mebibytes) {
        for (Mode mode : Mode.values()) {
            assertThat(Heap.of(mebibytes * MIB, mode).shares().stream()
                            .mapToLong(HeapShare::capacity)
                            .sum())
                    .isLessThanOrEqualTo(mebibytes * MIB * 67 / 100);
        }
    }

    @Test
    void the_parts_of_each_share_and_of_each_part_add_up_to_at_most_all_of_it() throws Exception {
        List<HeapPart> parts = new ArrayList<>();
        for (Class<?> table : List.of(CoordinatorHeapParts.class, MonitorHeapParts.class, Heap.class)) {
            for (Field constant : table.getFields()) {
                parts.add((HeapPart) constant.get(null));
            }
        }
        assertThat(parts).extracting(HeapPart::name).doesNotHaveDuplicates();
        Map<String, Integer> percents = parts.stream()
                .collect(Collectors.groupingBy(HeapPart::whole, Collectors.summingInt(HeapPart::percent)));

        assertThat(percents)
                .allSatisfy((whole, sum) -> assertThat(sum).as(whole).isBetween(1, 100));
        assertThat(percents.keySet())
                .isSubsetOf(Stream.concat(
                                Heap.of(MIB).shares().stream().map(HeapShare::name),
                                parts.stream().map(HeapPart::name))
                        .toList());
    }

    @Test
    void a_heap_of_512_mb_holds_5000_connections_with_tls_on_both_sides() {
        ConnectionMemory memory = new ConnectionMemory(Heap.of(512 * MIB).connections());
        int bytesOfTls = 2 * 1024;
        for (int i = 0; i < 5_000; i++) {
            var lease = memory.tryAcquire(ConnectionMemory.BYTES_PER_CONNECTION + 2L * bytesOfTls, () -> {});
            assertThat(lease).as("connection %d", i).isPresent();
            lease.orElseThrow().clientAccepted();
        }
    }

    @Test
    void limits_that_the_memory_cannot_honour_cause_warnings_with_the_fix() throws Exception {
        assertThat(warnings(LARGE_LIMITS, SMALL, 128 * MIB))
                .satisfiesExactly(
                        line -> assertThat(line).contains("limits.max.connections is 5000", "holds 936", "raise -Xmx"),
                        line -> assertThat(line).contains("bytes is 200000000", "128 MiB", "-XX:MaxDirectMemorySize"),
                        line -> assertThat(line).contains("cluster 'main': max.connections is 4000", "raise -Xmx"),
                        line -> assertThat(line).contains("description.max.bytes is 2000000", "raise -Xmx"));
    }

    @Test
    void limits_that_fit_cause_no_warnings() throws Exception {
        assertThat(warnings(LARGE_LIMITS, 512 * MIB, 512 * MIB)).isEmpty();
        assertThat(warnings("clusters: [{bootstrap.servers: 'broker:9092'}]", SMALL, 64 * MIB))
                .isEmpty();
    }

    private static List<String> warnings(String yaml, long heap, long directMemory) throws InvalidConfigException {
        ProxyConfig config = new ConfigLoader(Path.of(""), Map.of()).fromText("test.yaml", yaml);
        return MemoryWarnings.of(config, Heap.of(heap), directMemory);
    }
}
