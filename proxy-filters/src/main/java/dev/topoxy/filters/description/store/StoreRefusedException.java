package dev.topoxy.filters.description.store;

import org.apache.kafka.common.config.ConfigException;

/** Reports that the backend of a store refuses it. The store is configured, and retries until it is closed. */
public final class StoreRefusedException extends ConfigException {
    private static final long serialVersionUID = 1L;

    public StoreRefusedException(String message) {
        super(message);
    }
}
