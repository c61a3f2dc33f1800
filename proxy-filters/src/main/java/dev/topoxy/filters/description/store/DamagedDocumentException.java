package dev.topoxy.filters.description.store;

/** Thrown when the stored document of a group cannot be read. The message never quotes the document. */
public final class DamagedDocumentException extends Exception {

    public DamagedDocumentException(String message) {
        super(message);
    }

    public DamagedDocumentException(String message, Throwable cause) {
        super(message, cause);
    }
}
