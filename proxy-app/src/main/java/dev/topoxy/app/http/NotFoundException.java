package dev.topoxy.app.http;

/** Thrown when a requested resource does not exist. The message must not repeat text from the request. */
public final class NotFoundException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public NotFoundException(String message) {
        super(message);
    }
}
