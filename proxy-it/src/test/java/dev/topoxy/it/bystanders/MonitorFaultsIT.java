package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.StringReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.Value;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Debugger;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.Scrape;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Breaks the monitor of a running proxy. Records and descriptions must not notice, and a metric must. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitorFaultsIT {

    private static final String SHOP = "monitor-faults-shop";
    private static final String OTHER = "monitor-faults-other";
    private static final int ADMIN_PORT = FreePorts.one();
    private static final int DEBUG_PORT = FreePorts.one();
    private static final String ADMIN = "127.0.0.1:" + ADMIN_PORT;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final AtomicInteger processed = new AtomicInteger();
    private static final List<StreamsApp> applications = new ArrayList<>();
    private static ProxyProcess proxy;

    @BeforeAll
    static void start() {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        proxy = ProxyProcess.start(
                List.of("--bootstrap-servers", cluster.bootstrap(), "--listen", listen, "--admin-listen", ADMIN),
                Map.of("TOPOXY_JVM_OPTS", Debugger.jvmOption(DEBUG_PORT)),
                listen,
                Workspace.target("logs").resolve("monitor-faults.log"));
        for (String name : List.of(SHOP, OTHER)) {
            StreamsApp.Setup setup = StreamsApp.Setup.of(listen, name).withTopology(MonitorFaultsIT::counting);
            cluster.createTopics(1, setup.topics().orders());
            applications.add(StreamsApp.startWithoutWaiting(setup));
        }
        assertRecordsFlow();
    }

    private static Topology counting(Topologies.Topics topics) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                .foreach((key, value) -> processed.incrementAndGet());
        return builder.build();
    }

    @AfterAll
    static void stop() {
        applications.forEach(StreamsApp::close);
        proxy.close();
    }

    @Test
    @Order(1)
    void a_rule_that_throws_makes_only_its_application_unknown() throws Exception {
        awaitHealthy();
        assertThat(metric("topoxy_diagnosis_failures_total")).isZero();

        try (var fault = new Debugger(DEBUG_PORT, "LagDiagnosis", "of", MonitorFaultsIT::throwForShop)) {
            awaitUnknown(SHOP, "diagnosis of this application has failed");
            await(() -> assertThat(status(OTHER)).isEqualTo("healthy"));
            assertThat(metric("topoxy_diagnosis_failures_total")).isPositive();
            assertClientsAreServed("rule");
        }
        awaitHealthy();
    }

    @Test
    @Order(2)
    void a_rule_for_risks_that_throws_leaves_them_not_checked() throws Exception {
        awaitHealthy();

        try (var fault = new Debugger(DEBUG_PORT, "RiskChecks", "report", MonitorFaultsIT::throwForShop)) {
            await(() -> assertThat(details(SHOP).path("notChecked").toString())
                    .contains("check of this application has failed"));
            assertThat(details(OTHER).path("notChecked").toString()).doesNotContain("has failed");
        }
    }

    private static void throwForShop(ThreadReference thread) throws Exception {
        Value application = thread.frame(0).getArgumentValues().get(0);
        if (((StringReference) Debugger.field(application, "name")).value().equals(SHOP)) {
            Debugger.throwIn(thread);
        } else {
            thread.resume();
        }
    }

    @Test
    @Order(3)
    void a_tick_that_hangs_leaves_no_application_healthy() throws Exception {
        awaitHealthy();

        try (var fault = new Debugger(DEBUG_PORT, "LagDiagnosis", "of", thread -> {})) {
            awaitUnknown(SHOP, "has not completed a diagnosis");
            assertThat(new ShownApplication(ADMIN_PORT, OTHER).exported())
                    .contains("group=\"" + OTHER + "\",status=\"unknown\"")
                    .doesNotContain("status=\"healthy\"");
            assertThat(metric("topoxy_diagnosis_age_seconds")).isGreaterThanOrEqualTo(60);
            assertClientsAreServed("tick");
        }
        await(() -> assertThat(metric("topoxy_diagnosis_age_seconds")).isLessThan(60));
    }

    // The remaining faults need no healthy application, for which they would have to wait a minute.

    @Test
    @Order(4)
    void an_observer_that_throws_is_counted() throws Exception {
        double before = metric("topoxy_observer_failures_total");

        try (var fault = new Debugger(DEBUG_PORT, "FetchObserver", "responseStarted", Debugger::throwIn)) {
            await(() -> assertThat(metric("topoxy_observer_failures_total")).isGreaterThan(before));
            assertClientsAreServed("observer");
        }
    }

    @Test
    @Order(5)
    void a_stuck_event_loop_is_reported_while_it_is_stuck() throws Exception {
        try (var fault = new Debugger(DEBUG_PORT, "RelayedRequest", "startResponse", thread -> {})) {
            await(() -> assertThat(metric("topoxy_event_loop_stuck_seconds")).isGreaterThanOrEqualTo(3));
        }
        await(() -> assertThat(metric("topoxy_event_loop_stuck_seconds")).isZero());
        assertThat(metric("topoxy_event_loop_delay_seconds_sum")).isGreaterThan(2);
        assertThat(metric("topoxy_gc_pause_seconds_total")).isPositive();
    }

    @Test
    @Order(6)
    void clients_and_readers_are_served_while_the_monitor_hangs_with_the_members_of_a_group() throws Exception {
        CountDownLatch hangs = new CountDownLatch(1);

        try (var fault = new Debugger(DEBUG_PORT, "GroupMembers", "accepted", thread -> hangs.countDown())) {
            await(() -> assertThat(hangs.getCount()).isZero());

            assertClientsAreServed("lock");
            assertThat(metric("topoxy_groups")).isPositive();
            for (String name : List.of(SHOP, OTHER)) {
                ShownApplication shown = new ShownApplication(ADMIN_PORT, name);
                assertThat(List.of(shown.list().toString(), shown.details().toString(), shown.exported()))
                        .allMatch(text -> text.contains(name) && text.contains("status"));
            }
        }
    }

    @Test
    @Order(7)
    void a_scrape_only_lacks_the_groups_while_the_monitor_hangs_with_their_offsets() throws Exception {
        CountDownLatch hangs = new CountDownLatch(1);

        try (var fault = new Debugger(DEBUG_PORT, "TrackedOffsets", "tick", thread -> hangs.countDown())) {
            await(() -> assertThat(hangs.getCount()).isZero());

            assertThat(metric("topoxy_diagnosis_age_seconds")).isPositive();
            assertThat(Scrape.of(ADMIN).lines()).noneMatch(line -> line.startsWith("topoxy_groups{"));
            assertThat(new ShownApplication(ADMIN_PORT, SHOP).exported()).contains(SHOP, OTHER);
        }
        await(() -> assertThat(metric("topoxy_groups")).isPositive());
    }

    @Test
    @Order(8)
    void a_full_heap_share_of_the_monitor_takes_no_room_from_descriptions() throws Exception {
        try (var fault = new Debugger(DEBUG_PORT, "ApplicationSnapshots", "advance", MonitorFaultsIT::fillShare)) {
            await(() -> assertThat(metric("topoxy_heap_share_used_bytes", "owner=\"groups\""))
                    .isGreaterThan(1L << 39));
        }

        assertClientsAreServed("heap");
        await(() -> assertThat(metric("topoxy_heap_share_rejections_total", "owner=\"groups\""))
                .isPositive());
    }

    /** Charges the share with so much that no eviction makes room, until the proxy stops. */
    private static void fillShare(ThreadReference thread) throws Exception {
        Value share = Debugger.field(thread.frame(0).thisObject(), "share");
        ObjectReference used = (ObjectReference) Debugger.field(share, "used");
        used.setValue(
                used.referenceType().fieldByName("value"),
                thread.virtualMachine().mirrorOf(1L << 40));
        thread.resume();
    }

    private static void assertClientsAreServed(String fault) throws Exception {
        assertRecordsFlow();

        String input = applications.get(0).setup().topics().orders();
        try (RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawMember member = RawMember.of(client, "monitor-faults-" + fault, "member");
            assertThat(member.join(input).topologyDescriptionRequired()).isTrue();
            assertThat(member.push(input).errorCode()).isZero();
            assertThat(client.describeGroup(member.group())
                            .topologyDescription()
                            .subtopologies())
                    .hasSize(1);
            member.leave();
        }

        HttpRequest probe =
                HttpRequest.newBuilder(URI.create("http://" + ADMIN + "/livez")).build();
        assertThat(HTTP.send(probe, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isEqualTo(200);
        assertThat(metric("topoxy_connections_closed_total", "internal_error")).isZero();
        assertThat(metric("topoxy_filter_failures_total")).isZero();
    }

    private static void assertRecordsFlow() {
        int expected = processed.get() + 10 * applications.size();
        applications.forEach(application -> application.produce(10));
        await(() -> assertThat(processed).hasValue(expected));
    }

    private static void awaitHealthy() {
        await(() -> assertThat(List.of(status(SHOP), status(OTHER))).containsOnly("healthy"));
    }

    private static void awaitUnknown(String application, String reason) {
        await(() -> assertThat(details(application).path("whyUnknown").asText()).contains(reason));
    }

    private static String status(String application) throws IOException, InterruptedException {
        return details(application).path("status").asText();
    }

    private static JsonNode details(String application) throws IOException, InterruptedException {
        return new ShownApplication(ADMIN_PORT, application).details();
    }

    private static double metric(String name, String... labels) throws IOException, InterruptedException {
        return Scrape.of(ADMIN).sum(name, labels);
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }
}
