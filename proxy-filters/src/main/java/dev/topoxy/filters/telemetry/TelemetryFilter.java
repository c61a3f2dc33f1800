package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.wire.ApiVersionRange;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Offers an API for client metrics if the broker does not collect them. Brokers advertise these APIs only with a plugin
 * that receives the metrics.
 *
 * <p>Only Java clients are offered the APIs. librdkafka aborts the process if it has none of the requested metrics.
 */
abstract class TelemetryFilter<Q extends ApiMessage, R extends ApiMessage> implements Filter<Q, R> {

    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(0, 0);

    private final ClientConnection connection;

    TelemetryFilter(ClientConnection connection) {
        this.connection = connection;
    }

    /** Returns whether the proxy collects the metrics of this connection's client. */
    static boolean reportsToProxy(ClientConnection connection) {
        return connection.isJavaClient()
                && connection
                        .knownBrokerApis()
                        .filter(TelemetryFilter::hasReceiver)
                        .isEmpty();
    }

    private static boolean hasReceiver(BrokerApis broker) {
        return broker.range(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS).isPresent();
    }

    @Override
    public final boolean isHandledByBroker(BrokerApis broker) {
        return hasReceiver(broker);
    }

    @Override
    public final Optional<ApiVersionRange> offer(BrokerApis broker) {
        if (isHandledByBroker(broker)) {
            return broker.range(apiKey());
        }
        return connection.isJavaClient() ? Optional.of(VERSIONS) : Optional.empty();
    }
}
