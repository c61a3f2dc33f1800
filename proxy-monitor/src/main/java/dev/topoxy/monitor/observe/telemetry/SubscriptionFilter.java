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
 * Answers GetTelemetrySubscriptions (KIP-714) with the metrics that Topoxy wants the client to push. If the broker
 * collects metrics itself, the broker's subscription applies instead. The filter then only moves gzip to the front of
 * the accepted compression types for Java clients, because gzip is the only compression that Topoxy can decode.
 */
final class SubscriptionFilter
        extends TelemetryFilter<GetTelemetrySubscriptionsRequestData, GetTelemetrySubscriptionsResponseData> {

    SubscriptionFilter(ClientConnection connection, Supplier<TelemetrySubscription> subscription) {
        super(connection, subscription);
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
        if (isLeftOut(call.context().clientId())) {
            return CompletableFuture.completedFuture(
                    new GetTelemetrySubscriptionsResponseData().setErrorCode(LEFT_OUT));
        }
        // Java clients fail if the id is missing, even if they have sent it.
        Uuid id = request.clientInstanceId().equals(Uuid.ZERO_UUID) ? Uuid.randomUuid() : request.clientInstanceId();
        return CompletableFuture.completedFuture(subscription.get().response(id));
    }

    private static GetTelemetrySubscriptionsResponseData preferGzip(GetTelemetrySubscriptionsResponseData response) {
        return response.setAcceptedCompressionTypes(response.acceptedCompressionTypes().stream()
                .sorted(Comparator.comparing(type -> type != TelemetryPayload.GZIP))
                .toList());
    }
}
