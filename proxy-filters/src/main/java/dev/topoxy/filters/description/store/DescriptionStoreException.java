package dev.topoxy.filters.description.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a store cannot read or write the document of a group until an operator acts, and has left it unchanged.
 * The message names the cause and the fix. Clients and the API show it.
 */
public final class DescriptionStoreException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public DescriptionStoreException(String message) {
        this(message, null);
    }

    public DescriptionStoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
