package dev.topoxy.filters.description.store;

/**
 * Thrown when the stored JSON with the topology descriptions of a group is malformed or was altered. The message never
 * quotes the JSON.
 */
public final class DamagedDocumentException extends Exception {

    public DamagedDocumentException(String message) {
        super(message);
    }

    public DamagedDocumentException(String message, Throwable cause) {
        super(message, cause);
    }
}
