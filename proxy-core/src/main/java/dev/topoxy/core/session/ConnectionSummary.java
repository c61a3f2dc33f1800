package dev.topoxy.core.session;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;

/**
 * Summary of a connection that has ended. The summary is logged as one line. In structured logs, its values also appear
 * as separate fields.
 *
 * @param openNanos time since the connection was accepted
 * @param relayed the broker and the relayed traffic, or empty if no broker was connected
 */
record ConnectionSummary(
        ConnectionId id,
        String cluster,
        ClientInfo client,
        long openNanos,
        Optional<Relayed> relayed,
        CloseReason reason) {

    /** The connected broker and the traffic with both sides. */
    record Relayed(HostPort broker, long requests, long bytesFromClient, long bytesFromBroker) {}

    /** Logs the reason as a warning. The log limits repeated warnings for the same reason. */
    void warn(RateLimitedLog log) {
        log.warn(
                cluster
                        + reason.detail()
                        + (reason.kind().causedByClient() ? client.address().getHostString() : ""),
                "Connection {}: closed, client {} at {} of cluster {}: {}",
                id,
                client.address(),
                client.endpoint(),
                cluster,
                reason.detail());
    }

    /** Logs the summary at DEBUG. */
    void log(Logger log) {
        if (!log.isDebugEnabled()) {
            return;
        }
        String broker = relayed.map(relay -> relay.broker().toString()).orElse("none");
        long requests = relayed.map(Relayed::requests).orElse(0L);
        long fromClient = relayed.map(Relayed::bytesFromClient).orElse(0L);
        long fromBroker = relayed.map(Relayed::bytesFromBroker).orElse(0L);
        long millis = TimeUnit.NANOSECONDS.toMillis(openNanos);
        HostPort address = new HostPort(
                client.address().getAddress().getHostAddress(), client.address().getPort());
        log.atDebug()
                .addKeyValue("cluster", cluster)
                .addKeyValue("client", address.toString())
                .addKeyValue("principal", client.principal().toString())
                .addKeyValue("port", client.endpoint().port())
                .addKeyValue("broker", broker)
                .addKeyValue("duration_ms", millis)
                .addKeyValue("requests", requests)
                .addKeyValue("bytes_from_client", fromClient)
                .addKeyValue("bytes_from_broker", fromBroker)
                .addKeyValue("reason", reason.kind().name().toLowerCase(Locale.ROOT))
                .log(
                        "Connection {}: ended after {} ms, client {}{} at {} of cluster {}, broker {}, {} requests,"
                                + " {} bytes from the client, {} bytes from the broker: {}",
                        id,
                        millis,
                        address,
                        principal(),
                        client.endpoint(),
                        cluster,
                        broker,
                        requests,
                        fromClient,
                        fromBroker,
                        reason.detail());
    }

    private String principal() {
        return client.principal().equals(KafkaPrincipal.ANONYMOUS)
                ? ""
                : " " + LogText.quoted(client.principal().toString());
    }
}
