package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Thrown when a description store has no memory left for an operation. Stored descriptions are kept, and a retry may
 * succeed.
 */
public final class StoreFullException extends RetriableException {

    private static final long serialVersionUID = 1L;

    public StoreFullException(String message) {
        super(message);
    }

    static StoreFullException of(HeapShare share) {
        return new StoreFullException("The store for topology descriptions is full: " + share.used() + " of "
                + share.capacity() + " bytes of heap are in use. Raise -Xmx.");
    }
}
