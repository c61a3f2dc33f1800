package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.OversizedRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Answers PushTelemetry requests (KIP-714) in place of a broker that does not collect client metrics. This filter only
 * responds; {@link ReportReceiver} reads the metrics.
 *
 * <p>The filter responds immediately, because a client that loses its connection before the response sends no metrics
 * for five minutes. The filter returns no error for unusable metrics, because most errors stop a client from sending
 * metrics until the client restarts.
 */
final class PushTelemetryFilter extends TelemetryFilter<PushTelemetryRequestData, PushTelemetryResponseData> {

    /** Maximum size of the compressed metrics. A consumer with 1,000 partitions sends about 25 KB. */
    static final int MAX_BYTES = 256 * 1024;

    private static final int MAX_HEADER_BYTES = 1024;

    /** A request begins with the id of the client instance, which has 16 bytes. */
    private static final int SUBSCRIPTION_ID_POSITION = 16;

    private final TelemetryListener listener;

    PushTelemetryFilter(
            ClientConnection connection, Supplier<TelemetrySubscription> subscription, TelemetryListener listener) {
        super(connection, subscription);
        this.listener = listener;
    }

    @Override
    public boolean isHandledByBroker(BrokerApis broker) {
        return hasReceiver(broker);
    }

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.PUSH_TELEMETRY;
    }

    @Override
    public int maxRequestBytes() {
        return MAX_BYTES + MAX_HEADER_BYTES;
    }

    @Override
    public CompletableFuture<PushTelemetryResponseData> handleOversized(OversizedRequest request, Call call) {
        listener.pushDropped(DropReason.TOO_LARGE);
        ByteBuffer body = request.bodyStart().slice();
        boolean isComplete = body.remaining() >= SUBSCRIPTION_ID_POSITION + Integer.BYTES;
        return CompletableFuture.completedFuture(
                isComplete ? response(body.getInt(SUBSCRIPTION_ID_POSITION), call) : new PushTelemetryResponseData());
    }

    /**
     * Returns the response for a client that uses the given subscription id. If the id is outdated, the response has an
     * error, which makes the client request the current subscription at once. The client logs that error, so it must
     * not occur after every request.
     */
    private PushTelemetryResponseData response(int subscriptionId, Call call) {
        if (isLeftOut(call.context().clientId())) {
            return new PushTelemetryResponseData().setErrorCode(LEFT_OUT);
        }
        boolean isCurrent = subscriptionId == subscription.get().id();
        return new PushTelemetryResponseData()
                .setErrorCode((isCurrent ? Errors.NONE : Errors.UNKNOWN_SUBSCRIPTION_ID).code());
    }

    @Override
    public CompletableFuture<PushTelemetryResponseData> handle(PushTelemetryRequestData request, Call call) {
        return call.respond(
                request,
                request.terminating() ? new PushTelemetryResponseData() : response(request.subscriptionId(), call));
    }
}
