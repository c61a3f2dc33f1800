package dev.topoxy.monitor.observe.query;

import org.apache.kafka.common.errors.TimeoutException;

/** A timeout of a query, whose message tells the user which partition, coordinator or broker does not respond. */
public final class NoResponseException extends TimeoutException {
    private static final long serialVersionUID = 1L;

    private final String reason;

    public NoResponseException(String reason) {
        super(reason);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
