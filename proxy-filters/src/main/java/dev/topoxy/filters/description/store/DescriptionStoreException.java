package dev.topoxy.filters.description.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a store cannot read or write the document of a group until an operator acts, and has left it unchanged.
 * The message names the cause and the fix. Clients and the API show it.
 */
public final class DescriptionStoreException extends RuntimeException {

    /** For clients and readers, who may not learn the reason. */
    public static final String UNAVAILABLE = "The description store or plugin is unavailable. See the proxy log.";

    private static final long serialVersionUID = 1L;

    public DescriptionStoreException(String message) {
        this(message, null);
    }

    public DescriptionStoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    public static DescriptionStoreException unavailable() {
        return new DescriptionStoreException(UNAVAILABLE);
    }
}
