package dev.topoxy.monitor.observe.telemetry;

import java.io.IOException;

/** Signals that reading the metrics of a client would take too much memory or time. */
final class PushTooLargeException extends IOException {

    private static final long serialVersionUID = 1L;

    PushTooLargeException(String message) {
        super(message);
    }
}
