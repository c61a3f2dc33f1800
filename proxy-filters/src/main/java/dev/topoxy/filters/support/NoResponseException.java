package dev.topoxy.filters.support;

/** Signals that a server could not be reached, or did not respond in time. */
public final class NoResponseException extends Exception {

    private static final long serialVersionUID = 1L;

    private final String reason;

    NoResponseException(Throwable cause) {
        super(cause);
        reason = cause.getClass().getSimpleName();
    }

    /** Returns the reason as a short string for logs. */
    public String reason() {
        return reason;
    }
}
