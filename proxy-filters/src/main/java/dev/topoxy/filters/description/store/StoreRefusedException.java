package dev.topoxy.filters.description.store;

import org.apache.kafka.common.config.ConfigException;

/**
 * Thrown at startup when the brokers refuse the login or the topic of the {@code kafka} description store. Despite this
 * exception, the description store is fully configured, and keeps retrying until it is closed.
 */
public final class StoreRefusedException extends ConfigException {
    private static final long serialVersionUID = 1L;

    public StoreRefusedException(String message) {
        super(message);
    }
}
