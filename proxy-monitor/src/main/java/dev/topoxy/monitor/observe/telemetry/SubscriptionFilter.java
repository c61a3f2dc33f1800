package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Requests metrics from a client that asks which ones to send. If the broker collects metrics itself, its subscription
 * applies. The only change is that Java clients prefer gzip among the compressions that the broker accepts.
 */
final class SubscriptionFilter
        extends TelemetryFilter<GetTelemetrySubscriptionsRequestData, GetTelemetrySubscriptionsResponseData> {

    private final Supplier<Subscription> subscription;

    SubscriptionFilter(ClientConnection connection, Supplier<Subscription> subscription) {
        super(connection);
        this.subscription = subscription;
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS;
    }

    @Override
    public boolean isHandledByBroker(BrokerApis broker) {
        return hasReceiver(broker) && !connection.isJavaClient();
    }

    @Override
    public CompletableFuture<GetTelemetrySubscriptionsResponseData> handle(
            GetTelemetrySubscriptionsRequestData request, Call call) {
        if (connection.knownBrokerApis().filter(TelemetryFilter::hasReceiver).isPresent()) {
            return call.<GetTelemetrySubscriptionsResponseData>proceed(request)
                    .thenApply(SubscriptionFilter::preferGzip);
        }
        // Java clients fail if the id is missing, even if they have sent it.
        Uuid id = request.clientInstanceId().equals(Uuid.ZERO_UUID) ? Uuid.randomUuid() : request.clientInstanceId();
        return CompletableFuture.completedFuture(subscription.get().response(id));
    }

    private static GetTelemetrySubscriptionsResponseData preferGzip(GetTelemetrySubscriptionsResponseData response) {
        return response.setAcceptedCompressionTypes(response.acceptedCompressionTypes().stream()
                .sorted(Comparator.comparing(type -> type != Payload.GZIP))
                .toList());
    }
}
