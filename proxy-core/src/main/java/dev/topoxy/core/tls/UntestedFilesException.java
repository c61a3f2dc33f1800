package dev.topoxy.core.tls;

import java.io.IOException;

/** Thrown when changed files cannot be tested, as in an outage of the brokers. Nothing is known to be wrong with them. */
public final class UntestedFilesException extends IOException {

    private static final long serialVersionUID = 1L;

    public UntestedFilesException(String message) {
        super(message);
    }
}
