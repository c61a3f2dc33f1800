package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.CurrentVersion;
import dev.topoxy.filters.description.plugin.TestAdapters;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.TestModel;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests, in virtual time, how soon a gateway and a viewer show a new version, its topics and its timeline entry. */
class NewVersionInFleetTest {

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-01-05T14:00:00Z"));
    private final MemoryFleet fleet = new MemoryFleet();
    private final SharedStore store = new SharedStore(time);
    private final StubBroker broker = StubBroker.kafka43();
    private final StreamsGroup group = new StreamsGroup("shop").on(broker);
    private final List<VirtualTime.VirtualProcess> processes = new ArrayList<>();

    /** A description store that all proxies read without delay, and that outlives them. */
    private static final class SharedStore extends HistoryStore {

        private final Map<String, GroupDocument> documents = new HashMap<>();

        SharedStore(InstantSource clock) {
            super(HeapShare.unlimited(), clock);
            configure(Map.of());
        }

        @Override
        protected CompletableFuture<Void> put(GroupDocument document) {
            documents.put(document.groupId(), document);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        protected CompletableFuture<Void> delete(String groupId) {
            documents.remove(groupId);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        protected CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions) {
            return CompletableFuture.completedFuture(Optional.ofNullable(documents.get(groupId)));
        }
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void a_new_version_is_shown_within_a_minute_of_its_deployment() {
        ClusterModel gateway = start(Mode.GATEWAY);
        ClusterModel viewer = start(Mode.VIEWER);

        deployTwoVersions(gateway);

        assertShowsSecondVersion(gateway);
        assertShowsSecondVersion(viewer);
    }

    @Test
    void the_version_is_shown_again_within_a_minute_of_a_restart_of_the_proxies() {
        deployTwoVersions(start(Mode.GATEWAY));
        processes.forEach(VirtualTime.VirtualProcess::kill);

        ClusterModel gateway = start(Mode.GATEWAY);
        ClusterModel viewer = start(Mode.VIEWER);
        runForAMinute(new ScriptedConnection(broker, gateway), "m2");

        assertShowsSecondVersion(gateway);
        assertShowsSecondVersion(viewer);
    }

    private ClusterModel start(Mode mode) {
        VirtualTime.VirtualProcess process = time.newProcess();
        processes.add(process);
        return TestModel.on(process.runner())
                .mode(mode)
                .descriptions(TestServices.of(TestAdapters.of(store), time::nanoTime))
                .fleet(fleet.connectorOf(process))
                .start();
    }

    /** Returns a minute after the member of the second version has joined. */
    private void deployTwoVersions(ClusterModel gateway) {
        ScriptedConnection connection = new ScriptedConnection(broker, gateway);
        deploy(connection, "m1", "orders");
        connection.send(group.heartbeat("m1").setMemberEpoch(-1), 1).join();
        deploy(connection, "m2", "payments");
    }

    private void deploy(ScriptedConnection connection, String member, String input) {
        group.sourceTopic = input;
        group.members.clear();
        group.members.add(member);
        connection.send(group.join(member), 1).join();
        connection.send(group.push(member), 0).join();
        runForAMinute(connection, member);
    }

    private void runForAMinute(ScriptedConnection connection, String member) {
        for (long i = 0; i < Duration.ofMinutes(1).dividedBy(HEARTBEAT_INTERVAL); i++) {
            connection.send(group.heartbeat(member), 1).join();
            time.advance(HEARTBEAT_INTERVAL);
        }
    }

    private static void assertShowsSecondVersion(ClusterModel proxy) {
        Applications shown = proxy.applications().orElseThrow();
        assertThat(shown.timeline("shop").orElseThrow().timeline().events())
                .extracting(event -> event.account().title())
                .contains("Version 2 replaced version 1.");
        assertThat(shown.groups().current("shop").map(CurrentVersion::number)).contains(2);
        assertThat(shown.groups().topology("shop").orElseThrow().reads()).containsExactly("payments");
    }
}
