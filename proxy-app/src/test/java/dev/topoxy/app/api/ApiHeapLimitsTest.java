package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.Described;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the API while the heap is short, and with topologies that would fill it. */
class ApiHeapLimitsTest extends AbstractApiTest {

    @Test
    void a_drawing_needs_no_memory_of_client_requests() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "count", "counts", "out"));
        assertThat(heap.requests().tryAcquire(heap.requests().capacity())).isTrue();

        assertThat(get(groupPath("g") + "/drawing").statusCode()).isEqualTo(200);
    }

    @Test
    @Tag("long")
    void groups_with_long_ids_cannot_fill_the_heap_through_caches() throws Exception {
        for (int i = 0; i < 60; i++) {
            String group = i + "x".repeat(30_000);
            push(group, new Uuid(1, i), Described.small("in", "count", "counts", "out"));
            assertThat(json(groupPath(group)).has("description")).isTrue();
            assertThat(get(groupPath(group) + "/drawing").statusCode()).isEqualTo(200);
        }

        // The ids are most of what the caches hold. Without evictions, each cache would hold 1.8 MB of them.
        assertThat(heap.admin().used()).isBetween(1_000_000L, heap.admin().capacity() / 2);
        assertThat(heap.shortages()).isEmpty();
    }

    @Test
    void a_full_heap_share_is_reported_wherever_numbers_may_be_incomplete() throws Exception {
        model.diagnose();
        List<String> paths = List.of("", "/main/groups", "/main/applications", "/main/applications/orders");
        for (String path : paths) {
            assertThat(json("/api/v1/clusters" + path).has("shortages"))
                    .as(path)
                    .isFalse();
        }

        heap.groups().reject(1);

        for (String path : paths) {
            assertThat(texts(json("/api/v1/clusters" + path).path("shortages")))
                    .as(path)
                    .containsExactly(heap.groups().shortage().orElseThrow());
        }
    }

    @Test
    void a_throttled_admin_port_only_serves_ordinary_topologies() throws Exception {
        pushOrders();
        pushLarge("g");
        throttle.setMaxPausePerMinute(Duration.ofMillis(1));
        await().until(() -> {
            System.gc();
            return !throttle.tryAcquire("the admin port", Long.MAX_VALUE);
        });

        HttpResponse<String> large = get(groupPath("g") + "/topology.txt");
        assertThat(large.statusCode()).isEqualTo(503);
        assertThat(large.headers().firstValue("Retry-After")).isPresent();
        assertThat(get(groupPath("orders") + "/topology.txt").statusCode()).isEqualTo(200);
    }

    @Test
    void a_topology_that_is_too_large_to_draw_is_printed() throws Exception {
        pushLarge("g");
        for (String form : List.of("/drawing", "/topology.svg")) {
            HttpResponse<String> drawing = get(groupPath("g") + form);
            assertThat(drawing.statusCode()).as(form).isEqualTo(503);
            assertThat(drawing.body()).contains("Raise -Xmx");
        }
        assertThat(get(groupPath("g") + "/topology.txt").body()).contains("node-3999");
        assertThat(get(groupPath("g") + "/topology").statusCode()).isEqualTo(200);
    }

    private void pushLarge(String group) throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 4_000; i++) {
            nodes.add(new Processor("node-" + i, Set.of(), Set.of("node-" + (2 * i + 1), "node-" + (2 * i + 2))));
        }
        push(
                group,
                new Uuid(1, 1),
                new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of()));
    }
}
