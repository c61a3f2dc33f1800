package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Requests metrics from a client that asks which ones to send. */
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
    public CompletableFuture<GetTelemetrySubscriptionsResponseData> handle(
            GetTelemetrySubscriptionsRequestData request, Call call) {
        // Java clients fail if the id is missing, even if they have sent it.
        Uuid id = request.clientInstanceId().equals(Uuid.ZERO_UUID) ? Uuid.randomUuid() : request.clientInstanceId();
        return CompletableFuture.completedFuture(subscription.get().response(id));
    }
}
