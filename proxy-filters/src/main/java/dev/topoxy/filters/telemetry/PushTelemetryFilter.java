package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.OversizedRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Receives the metrics of clients. Responds immediately, because a client that loses its connection before the response
 * sends no metrics for five minutes. Ignores metrics that it cannot use, because most errors stop a client from sending
 * metrics until it restarts.
 */
final class PushTelemetryFilter extends TelemetryFilter<PushTelemetryRequestData, PushTelemetryResponseData> {

    /** Maximum size of the compressed metrics. A consumer with 1,000 partitions sends about 25 KB. */
    static final int MAX_BYTES = 256 * 1024;

    private static final int MAX_HEADER_BYTES = 1024;
    private static final int MAX_CLIENT_ID_LENGTH = 500;

    /** A request begins with the id of the client instance, which has 16 bytes. */
    private static final int SUBSCRIPTION_ID_POSITION = 16;

    private final Supplier<Subscription> subscription;
    private final ReportAuthorizer authorizer;
    private final MetricsCollector collector;
    private final Supplier<Optional<OtlpForwarder>> forwarder;
    private final TelemetryListener listener;

    PushTelemetryFilter(
            ClientConnection connection,
            Supplier<Subscription> subscription,
            ReportAuthorizer authorizer,
            MetricsCollector collector,
            Supplier<Optional<OtlpForwarder>> forwarder,
            TelemetryListener listener) {
        super(connection);
        this.subscription = subscription;
        this.authorizer = authorizer;
        this.collector = collector;
        this.forwarder = forwarder;
        this.listener = listener;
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
                isComplete ? response(body.getInt(SUBSCRIPTION_ID_POSITION)) : new PushTelemetryResponseData());
    }

    /**
     * Returns the response to a client with this subscription. If it is outdated, the client requests the current one
     * at once, and continues. It logs that, so this must not happen after each push.
     */
    private PushTelemetryResponseData response(int subscriptionId) {
        boolean isCurrent = subscriptionId == subscription.get().id();
        return new PushTelemetryResponseData()
                .setErrorCode((isCurrent ? Errors.NONE : Errors.UNKNOWN_SUBSCRIPTION_ID).code());
    }

    @Override
    public CompletableFuture<PushTelemetryResponseData> handle(PushTelemetryRequestData request, Call call) {
        try {
            receive(request, call);
        } catch (IOException | RuntimeException e) {
            listener.pushDropped(DropReason.MALFORMED);
        }
        return CompletableFuture.completedFuture(
                request.terminating() ? new PushTelemetryResponseData() : response(request.subscriptionId()));
    }

    private void receive(PushTelemetryRequestData request, Call call) throws IOException {
        Payload payload = new Payload(Utils.toArray(request.metrics()), request.compressionType() == Payload.GZIP);
        PushedMetrics.Sender sender = PushedMetricsReader.readSender(payload);
        Uuid instanceId = request.clientInstanceId();
        if (sender.groupId().isEmpty()) {
            forward(payload, sender, instanceId, call);
            return;
        }
        var push = new MetricsCollector.Push(sender, clientId(call), request.terminating(), payload, System.nanoTime());
        var unused = collector
                .submit(push, authorizer.mayReport(sender, instanceId, call))
                .thenAccept(accepted -> {
                    if (accepted) {
                        forward(payload, sender, instanceId, call);
                    }
                });
    }

    private void forward(Payload payload, PushedMetrics.Sender sender, Uuid instanceId, Call call) {
        Optional<OtlpForwarder> current = forwarder.get();
        if (current.isEmpty()) {
            return;
        }
        Map<String, String> attributes = Map.of(
                "service.name", sender.groupId().isEmpty() ? clientId(call) : sender.groupId(),
                "group_id", sender.groupId(),
                "group_member_id", sender.memberId(),
                "service.instance.id", instanceId.toString(),
                "messaging.client.id", clientId(call),
                "kafka.cluster.name", call.connection().clusterName());
        current.get().submit(payload, attributes);
    }

    private static String clientId(Call call) {
        String clientId = call.context().clientId();
        return clientId.substring(0, Math.min(clientId.length(), MAX_CLIENT_ID_LENGTH));
    }
}
