package dev.topoxy.filters.monitor.model.discovery;

import dev.topoxy.filters.support.KafkaAccess;

/** Reaches real brokers. */
public record BrokerClientConnector(KafkaAccess access) implements Brokers.Connector {

    @Override
    public Brokers open(int maxResponseBytes) {
        return BrokerClient.open(access, maxResponseBytes);
    }

    @Override
    public boolean hasCredentials() {
        return access.hasCredentials();
    }
}
