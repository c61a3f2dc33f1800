package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.wire.ApiVersionRange;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The base class of the filters that handle the two APIs of client metrics (KIP-714): GetTelemetrySubscriptions and
 * PushTelemetry. Brokers only advertise these APIs if they have a plugin that receives the metrics. If the broker does
 * not advertise an API, its filter advertises the API to clients instead.
 *
 * <p>The filters only advertise the APIs to Java clients, because librdkafka aborts its process if it has none of the
 * requested metrics. They also leave out the versions with a {@link ClientBug}, and by default the clients that may have
 * {@link StoreGauges}.
 */
abstract class TelemetryFilter<Q extends ApiMessage, R extends ApiMessage> implements Filter<Q, R> {

    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(0, 0);

    /**
     * The error for a client that is left out, but was offered the APIs, for example before a reload. It ends the client's
     * telemetry. An empty subscription would not, because a client that closes while it asks again sends a last push.
     */
    static final short LEFT_OUT = Errors.UNSUPPORTED_VERSION.code();

    final ClientConnection connection;
    final Supplier<TelemetrySubscription> subscription;

    TelemetryFilter(ClientConnection connection, Supplier<TelemetrySubscription> subscription) {
        this.connection = connection;
        this.subscription = subscription;
    }

    final boolean isLeftOut(String clientId) {
        return !subscription.get().includes(clientId, connection.softwareVersion());
    }

    static boolean hasReceiver(BrokerApis broker) {
        return broker.range(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS).isPresent();
    }

    @Override
    public final Optional<ApiVersionRange> offer(BrokerApis broker) {
        if (isHandledByBroker(broker)) {
            return broker.range(apiKey());
        }
        if (hasReceiver(broker)) {
            return Filter.super.offer(broker);
        }
        boolean isSafe = connection.isJavaClient()
                && ClientBug.of(connection.softwareVersion()).isEmpty()
                && !isLeftOut(connection.client().id());
        return isSafe ? Optional.of(VERSIONS) : Optional.empty();
    }
}
