package dev.topoxy.filters.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.memory.HeapOwner;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.filters.support.ScriptedConnection;
import dev.topoxy.filters.support.StubBroker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PushTelemetryFilterTest {

    private static final String STORED = "STORED";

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
    private final HeapShare share = new HeapShare(HeapOwner.TELEMETRY, 1_000_000);
    private final MetricsCollector collector =
            new MetricsCollector("main", Duration.ofSeconds(10), Duration.ZERO, share, listener, System::nanoTime);
    private final Telemetry telemetry = new Telemetry(
            new Subscription(TelemetrySettings.DEFAULT),
            collector,
            Optional.empty(),
            share,
            listener,
            System::nanoTime);
    private final ReportAuthorizer authorizer =
            new ReportAuthorizer((group, member) -> !group.equals("without-member"), share, System::nanoTime);
    private final StubBroker broker = StubBroker.kafka43();
    private final ScriptedConnection connection = new ScriptedConnection(
            broker,
            client -> List.of(
                    new SubscriptionFilter(client, telemetry.subscription()),
                    new PushTelemetryFilter(client, telemetry, authorizer)));

    @BeforeEach
    void allowAllGroups() {
        broker.supports(ApiKeys.HEARTBEAT, 0, 4);
        broker.respond(ApiKeys.HEARTBEAT, heartbeat -> error(Errors.NOT_COORDINATOR));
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
                .isEqualTo(new Subscription(TelemetrySettings.DEFAULT).id());
        assertThat(again.deltaTemporality()).isFalse();
    }

    @Test
    void the_broker_is_only_asked_about_the_first_report_and_need_not_be_the_coordinator() throws InterruptedException {
        assertThat(push("shop", telemetry.subscription().id())).isEqualTo(Errors.NONE);
        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(STORED);
        int requests = broker.received().size();
        push("shop", telemetry.subscription().id());

        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(STORED);
        assertThat(broker.received()).hasSize(requests);
    }

    @Test
    void metrics_are_ignored_if_heartbeats_show_that_their_member_does_not_exist() {
        assertThat(push("without-member", telemetry.subscription().id())).isEqualTo(Errors.NONE);

        assertThat(results).containsExactly(DropReason.NOT_A_MEMBER.name());
    }

    @Test
    void metrics_for_a_group_that_the_client_may_not_read_are_ignored_without_an_error() throws InterruptedException {
        broker.respond(ApiKeys.HEARTBEAT, heartbeat -> error(Errors.GROUP_AUTHORIZATION_FAILED));

        assertThat(push("shop", telemetry.subscription().id())).isEqualTo(Errors.NONE);

        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(DropReason.NOT_A_MEMBER.name());
        assertThat(collector.groupIds()).isEmpty();
    }

    @Test
    void a_client_with_another_subscription_is_asked_to_renew_it_and_its_metrics_count() throws InterruptedException {
        assertThat(push("shop", 5)).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);

        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(STORED);
    }

    @Test
    void damaged_metrics_cause_no_error() {
        PushTelemetryRequestData damaged = new PushTelemetryRequestData()
                .setSubscriptionId(telemetry.subscription().id())
                .setCompressionType(Payload.GZIP)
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
                .setCompressionType(Payload.GZIP)
                .setMetrics(ByteBuffer.wrap(new byte[PushTelemetryFilter.MAX_BYTES + 2000]));

        assertThat(send(large)).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
        assertThat(send(large.setSubscriptionId(telemetry.subscription().id()))).isEqualTo(Errors.NONE);
        assertThat(results).containsExactly(DropReason.TOO_LARGE.name(), DropReason.TOO_LARGE.name());
    }

    private GetTelemetrySubscriptionsResponseData subscribe(Uuid instance) {
        return connection
                .<GetTelemetrySubscriptionsResponseData>send(
                        new GetTelemetrySubscriptionsRequestData().setClientInstanceId(instance), 0)
                .join();
    }

    private Errors push(String groupId, int subscriptionId) {
        byte[] metrics = Otlp.ofMember(groupId, "member")
                .sum("stream.topic.records.consumed.total", 1, Map.of("topic", "orders"))
                .bytes();
        return send(
                new PushTelemetryRequestData().setSubscriptionId(subscriptionId).setMetrics(ByteBuffer.wrap(metrics)));
    }

    private Errors send(PushTelemetryRequestData request) {
        return Errors.forCode(
                connection.<PushTelemetryResponseData>send(request, 0).join().errorCode());
    }

    private static HeartbeatResponseData error(Errors error) {
        return new HeartbeatResponseData().setErrorCode(error.code());
    }
}
