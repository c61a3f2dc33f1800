package dev.topoxy.it.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.link.BreakpointLink;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Totals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Kills the proxy while tasks fetch their offsets, and starts it again when the broker has removed their members. */
class LongOutageIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
            .withLinks()
            .withFastHeartbeats()
            .withProperty("group.streams.min.session.timeout.ms", "10000")
            .withProperty("group.streams.session.timeout.ms", "10000"));
    private final List<StreamsApp> apps = new ArrayList<>();

    @Test
    void applications_survive_an_outage_that_outlasts_their_session() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), "long-outage");
                AutoCloseable stop = () -> apps.forEach(StreamsApp::close)) {
            outlastSessions(link, proxy, "survivor-");

            for (StreamsApp app : apps) {
                app.awaitRunning();
                app.produce(10);
                Totals.await(proxy.bootstrap(), app.setup().topics().totals(), "product-9", "1");
            }
            assertThat(failures()).isEmpty();
            assertThat(proxy.repairs("offset_fetch")).isPositive();
        }
    }

    @Test
    void without_the_repair_applications_die() throws Exception {
        try (BreakpointLink link = BreakpointLink.before(cluster.broker());
                RepairingProxy proxy = RepairingProxy.start(link.address(), "long-outage-off", RepairingProxy.OFF);
                AutoCloseable stop = () -> apps.forEach(StreamsApp::close)) {
            outlastSessions(link, proxy, "victim-");

            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(failures())
                            .anySatisfy(failure ->
                                    assertThat(failure).hasRootCauseInstanceOf(UnknownMemberIdException.class)));
        }
    }

    private void outlastSessions(BreakpointLink link, RepairingProxy proxy, String prefix) {
        // Only two, because each keeps a core busy while it cannot reach its coordinator.
        List<String> ids = List.of(prefix + "a", prefix + "b");
        List<BreakpointLink.Breakpoint> fetches = new ArrayList<>();
        for (String id : ids) {
            // The clients must not give up the stopped connections before all of them have got that far.
            StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), id)
                    .withSetting("main.consumer.request.timeout.ms", "120000");
            cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
            fetches.add(link.atRequest(id, ApiKeys.OFFSET_FETCH));
            apps.add(StreamsApp.startWithoutWaiting(setup));
        }
        fetches.forEach(BreakpointLink.Breakpoint::awaitReached);
        proxy.process().kill9();
        try (Admin admin = cluster.admin()) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> admin.describeStreamsGroups(ids).all().get().values().stream()
                            .allMatch(group -> group.members().isEmpty()));
        }
        proxy.process().restart();
    }

    private List<Throwable> failures() {
        return apps.stream().flatMap(app -> app.failure().stream()).toList();
    }
}
