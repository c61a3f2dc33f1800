package dev.topoxy.monitor.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StreamsGroup;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.TestServices;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.testkit.TestModel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnmonitoredApplicationsTest {

    private final VirtualTime time = new VirtualTime(Instant.now());
    private final HeapShare monitorShare = HeapShare.unlimited();
    private final StubBroker broker = StubBroker.kafka43();
    private final StreamsGroup group = new StreamsGroup("shop").on(broker);
    private TopologyDescriptionService store;
    private TestModel settings;
    private ClusterModel model;

    @BeforeEach
    void start() throws Exception {
        store = TestServices.open(TopologyDescriptionSettings.memory());
        settings = TestModel.on(time.newRunner())
                .heap(monitorShare, monitorShare)
                .descriptions(store)
                .monitors(false);
        model = settings.start();
    }

    @AfterEach
    void stop() {
        store.close();
    }

    /** Joins as a client that cannot push its description. */
    private void join(ClusterModel proxy) {
        new ScriptedConnection(broker, proxy).send(group.join("m1"), 0).join();
    }

    private Applications applications() {
        return model.applications().orElseThrow();
    }

    @Test
    void only_joins_and_heartbeats_are_observed_and_the_heap_of_the_monitor_stays_empty() {
        join(model);
        time.advance(Duration.ofSeconds(30));

        assertThat(model.observers(new ScriptedConnection(broker, model)))
                .extracting(Observer::apiKey)
                .containsExactly(ApiKeys.STREAMS_GROUP_HEARTBEAT, ApiKeys.JOIN_GROUP, ApiKeys.HEARTBEAT);
        assertThat(monitorShare.used()).isZero();
        assertThat(applications().list())
                .extracting(Verdict::name, Verdict::status)
                .containsExactly(tuple("shop", Verdict.Status.UNKNOWN));
        assertThat(applications().groups().group("shop").orElseThrow().members())
                .isOne();
        assertThat(applications().restrictedTo("other"::equals).find("shop")).isEmpty();
    }

    @Test
    void a_version_that_the_monitor_has_stored_does_not_hide_the_one_that_runs() {
        storeWithMonitor();
        assertThat(inputs()).containsExactly("in");

        group.sourceTopic = "other";
        join(model);

        assertThat(inputs()).containsExactly("other");
    }

    @Test
    void a_sidecar_only_shows_its_own_applications_of_a_shared_store() {
        storeWithMonitor();
        ClusterModel sidecar = settings.ownApplicationsOnly().start();
        assertThat(sidecar.applications().orElseThrow().list()).isEmpty();

        join(sidecar);

        assertThat(sidecar.applications().orElseThrow().list()).hasSize(1);
    }

    private void storeWithMonitor() {
        settings.monitors(true).reload(model);
        join(model);
        time.advance(Duration.ofSeconds(30));
        settings.monitors(false).reload(model);
        assertThat(applications().groups().document("shop")).isPresent();
    }

    private List<String> inputs() {
        return applications().groups().partialTopology("shop").orElseThrow().inputs();
    }
}
