package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Client;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreGaugesTest {

    private static final List<ApiKeys> APIS = List.of(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, ApiKeys.PUSH_TELEMETRY);
    private static final String THREAD = "shop-StreamThread-1-consumer";
    private static final TelemetrySettings ACCEPTING =
            new TelemetrySettings(TelemetrySettings.DEFAULT_INTERVAL, List.of(), true, true, Optional.empty());

    private final StubBroker broker = StubBroker.kafka43();
    private final TelemetryFilters filters = new TelemetryFilters(TelemetrySettings.DEFAULT, TelemetryListener.NONE);

    @ParameterizedTest
    @CsvSource({
        "shop-StreamThread-1-consumer, 4.0.0",
        "any name-StreamThread-12-consumer, 4.4.0",
        "shop-StreamThread-1-consumer-of-a-supplier, 4.1.0.redhat-00001",
        "shop-global-consumer, 4.4.0",
        "shop-StreamThread-1-consumer, 8.0.0-ce",
        "shop-StreamThread-1-consumer, 7.0.0",
        "shop-StreamThread-1-consumer, 30.0.0",
        "shop-StreamThread-1-consumer, custom"
    })
    void a_client_that_may_have_the_gauges_is_only_asked_for_metrics_with_the_setting(String id, String version) {
        assertThat(offered(connect(id, version))).isEmpty();
        assertThat(subscribe(connect(id, version)).requestedMetrics()).isEmpty();

        filters.configure(ACCEPTING);
        assertThat(offered(connect(id, version))).isEqualTo(APIS);
        assertThat(subscribe(connect(id, version)).requestedMetrics()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "shop-admin, 4.4.0",
        "shop-StreamThread-1-producer, 4.4.0",
        "shop-StreamThread-1-restore-consumer, 4.0.0",
        "shop-StateUpdater-1-restore-consumer, 4.4.0",
        "consumer-mailer-1, 4.4.0",
        "shop-StreamThread-1-consumer, 3.9.1",
        "shop-StreamThread-1-consumer, 7.9.0-ccs"
    })
    void all_other_clients_keep_their_metrics(String id, String version) {
        ScriptedConnection connection = connect(id, version);

        assertThat(offered(connection)).isEqualTo(APIS);
        assertThat(subscribe(connection).requestedMetrics()).isNotEmpty();
    }

    @Test
    void a_client_id_that_is_longer_than_Topoxy_remembers_gets_no_subscription() {
        ScriptedConnection connection = connect("x".repeat(Client.MAX_ID_LENGTH) + THREAD, "4.4.0");

        assertThat(subscribe(connection).errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
    }

    @Test
    void a_thread_that_already_pushes_is_told_to_stop_when_the_setting_is_taken_back() {
        filters.configure(ACCEPTING);
        ScriptedConnection connection = connect(THREAD, "4.4.0");
        var push = new PushTelemetryRequestData()
                .setSubscriptionId(subscribe(connection).subscriptionId());
        assertThat(errorOf(connection, push)).isEqualTo(Errors.NONE);

        filters.configure(TelemetrySettings.DEFAULT);
        assertThat(errorOf(connection, push)).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void the_subscription_of_a_broker_reaches_a_thread_unchanged() {
        var ofBroker = new GetTelemetrySubscriptionsResponseData()
                .setSubscriptionId(7)
                .setPushIntervalMs(300_000)
                .setRequestedMetrics(List.of("org.apache.kafka.stream."));
        APIS.forEach(api -> broker.supports(api, 0, 0));
        broker.respond(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, request -> ofBroker.duplicate());
        ScriptedConnection connection = connect(THREAD, "4.4.0");

        assertThat(offered(connection)).isEqualTo(APIS);
        assertThat(subscribe(connection)).isEqualTo(ofBroker);
        assertThat(connection
                        .filter(ApiKeys.PUSH_TELEMETRY)
                        .isHandledByBroker(connection.brokerApis().join()))
                .isTrue();
    }

    private ScriptedConnection connect(String clientId, String version) {
        var connection = new ScriptedConnection(broker, filters, version);
        connection.clientId(clientId);
        return connection;
    }

    private static List<ApiKeys> offered(ScriptedConnection connection) {
        return APIS.stream()
                .filter(api -> connection
                        .filter(api)
                        .offer(connection.brokerApis().join())
                        .isPresent())
                .toList();
    }

    private static GetTelemetrySubscriptionsResponseData subscribe(ScriptedConnection connection) {
        return connection
                .<GetTelemetrySubscriptionsResponseData>send(new GetTelemetrySubscriptionsRequestData(), 0)
                .join();
    }

    private static Errors errorOf(ScriptedConnection connection, PushTelemetryRequestData push) {
        return Errors.forCode(
                connection.<PushTelemetryResponseData>send(push, 0).join().errorCode());
    }
}
