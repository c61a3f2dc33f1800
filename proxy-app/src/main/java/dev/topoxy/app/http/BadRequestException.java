package dev.topoxy.app.http;

/** Thrown when a request is invalid. The message explains the problem to the client. */
public final class BadRequestException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public BadRequestException(String message) {
        super(message);
    }
}
