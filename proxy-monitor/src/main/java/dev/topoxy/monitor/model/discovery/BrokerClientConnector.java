package dev.topoxy.monitor.model.discovery;

import dev.topoxy.filters.support.KafkaAccess;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;

/**
 * Creates the {@link BrokerClient}s with which discovery and audits query real brokers. Each waits for a response until
 * the timeout.
 */
public record BrokerClientConnector(KafkaAccess access, Duration timeout) implements Brokers.Connector {
    /** Creates a connector for a proxy, which asks again soon. */
    public BrokerClientConnector(KafkaAccess access) {
        this(access, Duration.ofSeconds(10));
    }

    @Override
    public Brokers open(int maxResponseBytes) {
        return access.create(
                Map.of(), settings -> new BrokerClient(new AdminClientConfig(settings), timeout, maxResponseBytes));
    }

    @Override
    public boolean hasCredentials() {
        return access.hasCredentials();
    }
}
