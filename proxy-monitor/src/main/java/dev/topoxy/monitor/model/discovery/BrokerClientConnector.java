package dev.topoxy.monitor.model.discovery;

import dev.topoxy.filters.support.KafkaAccess;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;

/** Reaches real brokers, and waits for each response until a timeout. */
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
