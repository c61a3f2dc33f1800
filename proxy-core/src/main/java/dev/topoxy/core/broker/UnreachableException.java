package dev.topoxy.core.broker;

import java.io.IOException;
import java.util.List;

/** Signals that all attempts to connect a client to a broker have failed. The message lists them, for the log. */
public final class UnreachableException extends IOException {

    private static final long serialVersionUID = 1L;

    private final String lastReason;

    UnreachableException(List<String> failures, String lastReason) {
        super("cannot connect to any broker: " + String.join("; ", failures));
        this.lastReason = lastReason;
    }

    /** Returns the error of the last attempt, such as "Connection refused". */
    public String lastReason() {
        return lastReason;
    }
}
