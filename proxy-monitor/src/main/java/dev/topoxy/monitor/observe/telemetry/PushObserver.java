package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.filters.group.GroupQueries;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Observes the PushTelemetry requests (KIP-714) of a Java client, and passes their metrics to the
 * {@link ReportReceiver}. The request may have been answered by this proxy, or by a broker that collects metrics
 * itself. The metrics are passed on in both cases.
 */
record PushObserver(ClientConnection connection, ReportReceiver receiver)
        implements MessageObserver<PushTelemetryRequestData, PushTelemetryResponseData> {

    @Override
    public ApiKeys apiKey() {
        return ApiKeys.PUSH_TELEMETRY;
    }

    @Override
    public boolean isInterested() {
        return connection.isJavaClient();
    }

    @Override
    public void observe(
            PushTelemetryRequestData request, PushTelemetryResponseData response, AuthorizableRequestContext client) {
        if (connection.knownBrokerApis().filter(TelemetryFilter::hasReceiver).isEmpty()) {
            receiver.receive(request, client, group -> GroupQueries.hasReadAccess(connection, group));
        } else if (response.errorCode() == Errors.NONE.code()) {
            // The broker has accepted this user's heartbeats, which proves that the user has READ on the group.
            receiver.receive(request, client, group -> CompletableFuture.completedFuture(isUserKnown(client)));
        }
    }

    /**
     * Returns false if the client has logged in but the proxy cannot see its user name. All such clients look the same.
     */
    private static boolean isUserKnown(AuthorizableRequestContext client) {
        SecurityProtocol protocol = client.securityProtocol();
        boolean hasLoggedIn = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
        return !hasLoggedIn || !client.principal().equals(KafkaPrincipal.ANONYMOUS);
    }
}
