package dev.topoxy.monitor.observe.query;

import dev.topoxy.filters.client.KafkaAccess;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;

/**
 * Creates the {@link BrokerClient}s that query real brokers, both for the discovery of applications and for
 * {@code topoxy audit}. Each client waits for a response for at most the given timeout.
 */
public record BrokerClientConnector(KafkaAccess access, Duration timeout) implements Brokers.Connector {
    /** Creates a connector with a short timeout. That suits a running proxy, which repeats its queries soon anyway. */
    public BrokerClientConnector(KafkaAccess access) {
        this(access, Duration.ofSeconds(10));
    }

    @Override
    public Brokers open(int maxResponseBytes) {
        if (access.lacksLogin().orElse(false)) {
            throw new KafkaException("the brokers require SASL");
        }
        return access.create(
                Map.of(), settings -> new BrokerClient(new AdminClientConfig(settings), timeout, maxResponseBytes));
    }

    @Override
    public void searchForBrokers() {
        access.recovery().searchForBrokers(Map.of());
    }

    @Override
    public boolean hasCredentials() {
        return access.hasCredentials();
    }
}
