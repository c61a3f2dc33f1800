package dev.topoxy.core.log;

/**
 * Identifies a client connection in logs. The id is short, and unique within the process. JSON logs contain the id as a
 * field.
 */
public record ConnectionId(String text) {

    @Override
    public String toString() {
        return text;
    }
}
