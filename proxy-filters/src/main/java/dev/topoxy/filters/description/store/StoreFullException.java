package dev.topoxy.filters.description.store;

import org.apache.kafka.common.errors.RetriableException;

/** Thrown when the heap share of the stores is full. Stored descriptions are kept, and a retry may succeed. */
public final class StoreFullException extends RetriableException {

    private static final long serialVersionUID = 1L;

    public StoreFullException(String message) {
        super(message);
    }
}
