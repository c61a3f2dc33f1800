package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.monitor.testkit.Clocks;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PushTelemetryFilterTest {

    private static final String STORED = "STORED";
    private static final String REJECTED = DropReason.NOT_A_MEMBER.name();
    private static final String THREAD = "shop-1-StreamThread-1-consumer";
    private static final Duration INTERVAL = TelemetrySettings.DEFAULT_INTERVAL;

    private final LinkedBlockingQueue<String> results = new LinkedBlockingQueue<>();
    private final TelemetryListener listener = new TelemetryListener() {
        @Override
        public void pushStored(long nanos) {
            results.add(STORED);
        }

        @Override
        public void pushDropped(DropReason reason) {
            results.add(reason.name());
        }
    };
    private final HeapShare share = HeapShare.unlimited();
    private final MetricsTable table = new MetricsTable(INTERVAL, share, Clocks.steady(System::nanoTime));
    private final MetricsCollector collector =
            new MetricsCollector("main", table, 1_000_000, listener, TaskRunner.SYSTEM);
    private final TelemetrySubscription subscription =
            new TelemetrySubscription(new TelemetrySettings(INTERVAL, List.of(), true, true, Optional.empty()));
    private final AtomicLong now = new AtomicLong();
    private final VerifiedClients clients = new VerifiedClients(INTERVAL, share, now::get);
    private final ReportAuthorizer authorizer =
            new ReportAuthorizer(clients, (group, member) -> !group.equals("without-member"), share, now::get);
    private final StubBroker broker = StubBroker.kafka43();
    private final ScriptedConnection connection = new ScriptedConnection(broker, new Feature() {
        @Override
        public List<Filter<?, ?>> filters(ClientConnection client) {
            return List.of(
                    new SubscriptionFilter(client, () -> subscription),
                    new PushTelemetryFilter(client, () -> subscription, listener));
        }

        @Override
        public List<Observer> observers(ClientConnection client) {
            List<Observer> observers = new ArrayList<>(clients.observers(client));
            observers.add(
                    new ReportReceiver("main", authorizer, collector, Optional::empty, listener).observer(client));
            return observers;
        }
    });

    @BeforeEach
    void join() {
        broker.supports(ApiKeys.HEARTBEAT, 0, 4);
        connection.clientId(THREAD);
        heartbeat("shop", Errors.NONE);
    }

    @AfterEach
    void close() {
        collector.close();
    }

    @Test
    void a_client_keeps_its_instance_id_and_gets_the_same_subscription_from_every_proxy() {
        Uuid instance = Uuid.randomUuid();
        GetTelemetrySubscriptionsResponseData first = subscribe(Uuid.ZERO_UUID);
        GetTelemetrySubscriptionsResponseData again = subscribe(instance);

        assertThat(first.clientInstanceId()).isNotEqualTo(Uuid.ZERO_UUID);
        assertThat(again.clientInstanceId()).isEqualTo(instance);
        assertThat(again.subscriptionId())
                .isEqualTo(first.subscriptionId())
                .isEqualTo(new TelemetrySubscription(TelemetrySettings.DEFAULT).id());
        assertThat(again.pushIntervalMs()).isEqualTo(10_000);
        assertThat(again.deltaTemporality()).isFalse();
    }

    @Test
    void the_broker_is_only_asked_about_the_first_report_and_need_not_be_the_coordinator() throws InterruptedException {
        assertThat(push("shop", subscription.id())).isEqualTo(Errors.NONE);
        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(STORED);
        int requests = broker.received().size();
        push("shop", subscription.id());

        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(STORED);
        assertThat(broker.received()).hasSize(requests);
    }

    @Test
    void a_member_may_only_report_after_the_coordinator_has_accepted_its_heartbeat() throws InterruptedException {
        now.addAndGet(INTERVAL.toNanos());
        assertThat(report(THREAD, ofMember("audit"))).isEqualTo(REJECTED);
        heartbeat("audit", Errors.UNKNOWN_MEMBER_ID);
        heartbeat("audit", Errors.NOT_COORDINATOR);
        assertThat(report(THREAD, ofMember("audit"))).isEqualTo(REJECTED);

        heartbeat("audit", Errors.REBALANCE_IN_PROGRESS);
        assertThat(report(THREAD, ofMember("audit"))).isEqualTo(STORED);
    }

    @Test
    void only_the_admin_client_of_a_member_reports_the_state_of_a_process() throws InterruptedException {
        assertThat(report("shop-2-admin", ofProcess("shop"))).isEqualTo(REJECTED);
        assertThat(report("shop-1-admin", ofProcess("audit"))).isEqualTo(REJECTED);
        assertThat(report("shop-1-admin", ofProcess("shop"))).isEqualTo(STORED);
    }

    @Test
    void the_process_of_Streams_4_0_is_recognized_although_it_does_not_name_its_application()
            throws InterruptedException {
        PushTelemetryRequestData failed =
                ofNewClient(Otlp.ofAdmin().gauge("stream.client.state", 6, Map.of("process_id", "p")));
        assertThat(report(THREAD, ofMember("shop"))).isEqualTo(STORED);
        assertThat(report("shop-1-admin", failed)).isEqualTo(STORED);
        assertThat(table.current("shop").orElseThrow().processes())
                .singleElement()
                .satisfies(process -> assertThat(process.state()).isEqualTo(ApplicationMetrics.State.FAILED));

        now.addAndGet(Duration.ofMinutes(6).toNanos());
        assertThat(report("shop-1-admin", failed)).as("without heartbeats").isEqualTo(STORED);
    }

    @Test
    void an_unnamed_process_is_ignored_if_two_applications_share_its_client_id() throws InterruptedException {
        now.addAndGet(INTERVAL.toNanos());
        heartbeat("audit", Errors.NONE);
        connection.clientId("shop-1-admin");
        send(ofNewClient(Otlp.ofAdmin().gauge("stream.client.state", 6, Map.of("process_id", "p"))));

        assertThat(broker.received(ApiKeys.DESCRIBE_GROUPS)).isEmpty();
        assertThat(report("shop-1-admin", ofProcess("audit"))).isEqualTo(STORED);
        assertThat(results).isEmpty();
    }

    @Test
    void without_heartbeats_only_clients_that_already_report_may_continue() throws InterruptedException {
        heartbeat("audit", Errors.NONE);
        PushTelemetryRequestData blockedThread = ofMember("shop");
        PushTelemetryRequestData failedProcess = ofProcess("shop");
        for (int i = 0; i < 5; i++) {
            assertThat(report(THREAD, blockedThread)).isEqualTo(STORED);
            assertThat(report("shop-1-admin", failedProcess)).isEqualTo(STORED);
            now.addAndGet(Duration.ofMinutes(6).toNanos());
        }

        assertThat(report(THREAD, ofMember("audit"))).isEqualTo(REJECTED);
        assertThat(report("shop-1-admin", ofProcess("shop"))).isEqualTo(REJECTED);
    }

    @Test
    void only_one_heartbeat_is_decoded_per_interval() {
        Observer sampler = connection.observer(ApiKeys.HEARTBEAT);
        assertThat(sampler.isInterested()).isFalse();

        now.addAndGet(INTERVAL.toNanos());
        assertThat(sampler.isInterested()).isTrue();
    }

    @Test
    void metrics_are_ignored_if_heartbeats_show_that_their_member_has_left() {
        heartbeat("without-member", Errors.NONE);
        assertThat(push("without-member", subscription.id())).isEqualTo(Errors.NONE);

        assertThat(results).containsExactly(DropReason.NOT_A_MEMBER.name());
    }

    @Test
    void metrics_for_a_group_that_the_client_may_not_read_are_ignored_without_an_error() throws InterruptedException {
        broker.respond(ApiKeys.HEARTBEAT, heartbeat -> error(Errors.GROUP_AUTHORIZATION_FAILED));

        assertThat(push("shop", subscription.id())).isEqualTo(Errors.NONE);

        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(DropReason.NOT_A_MEMBER.name());
        assertThat(table.groupIds()).isEmpty();
    }

    /** With Kerberos or opaque tokens, the proxy sees the same user for all clients. */
    @Test
    void clients_that_look_alike_do_not_share_their_permissions() throws InterruptedException {
        broker.respond(ApiKeys.HEARTBEAT, heartbeat -> error(Errors.GROUP_AUTHORIZATION_FAILED));
        assertThat(report(THREAD, ofMember("shop"))).isEqualTo(REJECTED);

        heartbeat("shop", Errors.NONE);
        assertThat(report(THREAD, ofMember("shop"))).isEqualTo(STORED);

        broker.respond(ApiKeys.HEARTBEAT, heartbeat -> error(Errors.GROUP_AUTHORIZATION_FAILED));
        assertThat(report("shop-1-admin", ofProcess("shop"))).isEqualTo(REJECTED);
    }

    @Test
    void a_client_with_another_subscription_is_asked_to_renew_it_and_its_metrics_count() throws InterruptedException {
        assertThat(push("shop", 5)).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);

        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(STORED);
    }

    @Test
    void damaged_metrics_cause_no_error() {
        PushTelemetryRequestData damaged = new PushTelemetryRequestData()
                .setSubscriptionId(subscription.id())
                .setCompressionType(TelemetryPayload.GZIP)
                .setMetrics(ByteBuffer.wrap(new byte[] {1, 2, 3}));

        assertThat(send(damaged)).isEqualTo(Errors.NONE);
        assertThat(results).containsExactly(DropReason.MALFORMED.name());
    }

    /** The current subscription may be for fewer metrics. Clients log each renewal. */
    @Test
    void a_client_whose_metrics_are_too_large_renews_its_subscription_only_after_a_change() {
        PushTelemetryRequestData large = new PushTelemetryRequestData()
                .setClientInstanceId(Uuid.randomUuid())
                .setSubscriptionId(5)
                .setCompressionType(TelemetryPayload.GZIP)
                .setMetrics(ByteBuffer.wrap(new byte[PushTelemetryFilter.MAX_BYTES + 2000]));

        assertThat(send(large)).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
        assertThat(send(large.setSubscriptionId(subscription.id()))).isEqualTo(Errors.NONE);
        assertThat(results).containsExactly(DropReason.TOO_LARGE.name(), DropReason.TOO_LARGE.name());
    }

    private GetTelemetrySubscriptionsResponseData subscribe(Uuid instance) {
        return connection
                .<GetTelemetrySubscriptionsResponseData>send(
                        new GetTelemetrySubscriptionsRequestData().setClientInstanceId(instance), 0)
                .join();
    }

    /** Sends a heartbeat to the coordinator. Later requests go to another broker. */
    private void heartbeat(String groupId, Errors result) {
        broker.respond(ApiKeys.HEARTBEAT, heartbeat -> error(result));
        HeartbeatRequestData request =
                new HeartbeatRequestData().setGroupId(groupId).setMemberId("member");
        assertThat(connection.<HeartbeatResponseData>send(request, 4)).isCompletedWithValue(error(result));
        broker.respond(ApiKeys.HEARTBEAT, heartbeat -> error(Errors.NOT_COORDINATOR));
    }

    private static PushTelemetryRequestData ofMember(String groupId) {
        return ofNewClient(Otlp.ofMember(groupId, "member")
                .sum("stream.topic.records.consumed.total", 1, Map.of("topic", "orders")));
    }

    private static PushTelemetryRequestData ofProcess(String groupId) {
        return ofNewClient(
                Otlp.ofAdmin().gauge("stream.client.state", 6, Map.of("process_id", "p", "application_id", groupId)));
    }

    private static PushTelemetryRequestData ofNewClient(Otlp metrics) {
        return new PushTelemetryRequestData()
                .setClientInstanceId(Uuid.randomUuid())
                .setMetrics(ByteBuffer.wrap(metrics.bytes()));
    }

    private @Nullable String report(String clientId, PushTelemetryRequestData request) throws InterruptedException {
        connection.clientId(clientId);
        send(request);
        return results.poll(30, TimeUnit.SECONDS);
    }

    private Errors push(String groupId, int subscriptionId) {
        return send(ofMember(groupId).setClientInstanceId(Uuid.ONE_UUID).setSubscriptionId(subscriptionId));
    }

    private Errors send(PushTelemetryRequestData request) {
        return Errors.forCode(
                connection.<PushTelemetryResponseData>send(request, 0).join().errorCode());
    }

    private static HeartbeatResponseData error(Errors error) {
        return new HeartbeatResponseData().setErrorCode(error.code());
    }
}
