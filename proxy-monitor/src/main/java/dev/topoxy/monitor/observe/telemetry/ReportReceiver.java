package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.monitor.observe.telemetry.PushedMetrics.Sender;
import dev.topoxy.monitor.observe.telemetry.ReportAuthorizer.ReadCheck;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Handles the metrics in a PushTelemetry request. This class finds the group and member that sent the metrics, and
 * checks that the sender is authorized. It then passes the metrics to the {@link MetricsCollector} for decoding, and to
 * the {@link OtlpForwarder}, which sends them to an OpenTelemetry collector. The metrics of a client without a group
 * are only forwarded.
 */
record ReportReceiver(
        String clusterName,
        ReportAuthorizer authorizer,
        MetricsCollector collector,
        Supplier<Optional<OtlpForwarder>> forwarder,
        TelemetryListener listener) {

    private static final int MAX_CLIENT_ID_LENGTH = 500;

    /**
     * Returns the observer of a Java client's PushTelemetry requests. Their metrics are received whether this proxy has
     * answered, or a broker that collects metrics itself.
     */
    MessageObserver<PushTelemetryRequestData, PushTelemetryResponseData> observer(ClientConnection connection) {
        return MessageObserver.of(ApiKeys.PUSH_TELEMETRY, connection::isJavaClient, (request, response, client) -> {
            if (connection
                    .knownBrokerApis()
                    .filter(TelemetryFilter::hasReceiver)
                    .isEmpty()) {
                receive(request, client, group -> GroupQueries.hasReadAccessAtAnyBroker(connection, group));
            } else if (response.errorCode() == Errors.NONE.code()) {
                // The broker has accepted this user's heartbeats, which proves that the user has READ on the group.
                receive(request, client, group -> CompletableFuture.completedFuture(isUserKnown(client)));
            }
        });
    }

    /**
     * Returns false if the client has logged in but the proxy cannot see its user name. All such clients look the same.
     */
    private static boolean isUserKnown(AuthorizableRequestContext client) {
        SecurityProtocol protocol = client.securityProtocol();
        boolean hasLoggedIn = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
        return !hasLoggedIn || !client.principal().equals(KafkaPrincipal.ANONYMOUS);
    }

    /** Handles the metrics of one request, or counts them as dropped. Never throws. */
    private void receive(PushTelemetryRequestData request, AuthorizableRequestContext client, ReadCheck mayRead) {
        if (request.compressionType() != TelemetryPayload.UNCOMPRESSED
                && request.compressionType() != TelemetryPayload.GZIP) {
            listener.pushDropped(DropReason.COMPRESSION);
            return;
        }
        try {
            submit(request, client, mayRead);
        } catch (IOException | RuntimeException e) {
            listener.pushDropped(DropReason.MALFORMED);
        }
    }

    private void submit(PushTelemetryRequestData request, AuthorizableRequestContext client, ReadCheck mayRead)
            throws IOException {
        TelemetryPayload payload = new TelemetryPayload(
                Utils.toArray(request.metrics()), request.compressionType() == TelemetryPayload.GZIP);
        Uuid instanceId = request.clientInstanceId();
        Sender sender = authorizer.identify(PushedMetricsReader.readSender(payload), instanceId, client);
        String clientId =
                client.clientId().substring(0, Math.min(client.clientId().length(), MAX_CLIENT_ID_LENGTH));
        if (sender.groupId().isEmpty()) {
            forward(payload, sender, instanceId, clientId);
            return;
        }
        var push = new MetricsCollector.Push(sender, clientId, request.terminating(), payload, collector.nanoTime());
        var unused = collector
                .submit(push, authorizer.mayReport(sender, instanceId, client, mayRead))
                .thenAccept(accepted -> {
                    if (accepted) {
                        forward(payload, sender, instanceId, clientId);
                    }
                });
    }

    private void forward(TelemetryPayload payload, Sender sender, Uuid instanceId, String clientId) {
        Map<String, String> attributes = Map.of(
                "service.name",
                sender.groupId().isEmpty() ? clientId : sender.groupId(),
                "group_id",
                sender.groupId(),
                "group_member_id",
                sender.memberId(),
                "service.instance.id",
                instanceId.toString(),
                "messaging.client.id",
                clientId,
                "kafka.cluster.name",
                clusterName);
        forwarder.get().ifPresent(otlp -> otlp.submit(payload, attributes));
    }
}
