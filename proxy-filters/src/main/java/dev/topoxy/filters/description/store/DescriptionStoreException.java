package dev.topoxy.filters.description.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a description store cannot read or write the topology descriptions of a group, and an operator must fix
 * the cause. The stored descriptions are left unchanged. The message names the cause and the fix, and is shown to Kafka
 * clients and in the admin API.
 */
public final class DescriptionStoreException extends RuntimeException {

    /** A generic message for Kafka clients and API users who are not allowed to see the cause. */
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
