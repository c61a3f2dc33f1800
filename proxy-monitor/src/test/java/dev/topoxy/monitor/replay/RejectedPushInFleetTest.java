package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.coordinator.version.DescriptionState;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.TestModel;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;

class RejectedPushInFleetTest {

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-01-05T14:00:00Z"));
    private final MemoryFleet fleet = new MemoryFleet();

    private ClusterModel start(Mode mode, ScriptedService plugin) {
        VirtualTime.VirtualProcess process = time.newProcess();
        return TestModel.on(process.runner())
                .mode(mode)
                .descriptions(plugin)
                .fleet(fleet.connectorOf(process))
                .start();
    }

    @Test
    void a_viewer_shows_why_a_sidecar_has_rejected_a_push_until_one_is_stored() {
        StubBroker broker = StubBroker.kafka43();
        StreamsGroup group = new StreamsGroup("shop").on(broker);
        ScriptedService plugin = new ScriptedService();
        plugin.set = topology -> CompletableFuture.failedFuture(new InvalidRequestException("Name all stores."));
        ScriptedConnection member = new ScriptedConnection(broker, start(Mode.SIDECAR, plugin));
        GroupCatalog viewer = start(Mode.VIEWER, new ScriptedService())
                .applications()
                .orElseThrow()
                .groups();

        member.send(group.join("m1"), 1).join();
        member.send(group.push("m1"), 0).join();
        time.advance(Duration.ofSeconds(25));

        assertThat(viewer.ids()).containsExactly("shop");
        assertThat(viewer.group("shop").orElseThrow().state()).isEqualTo(DescriptionState.REFUSED);
        assertThat(viewer.rejection("shop")).contains("Name all stores.");
        assertThat(viewer.restrictedTo("other"::equals).rejection("shop")).isEmpty();

        plugin.set = topology -> CompletableFuture.completedFuture(null);
        member.send(group.push("m1"), 0).join();
        time.advance(Duration.ofSeconds(25));

        assertThat(viewer.rejection("shop")).isEmpty();
    }
}
