package dev.topoxy.filters.topology.file;

/** Thrown when a file does not contain exactly one complete topology. The message is for users. */
public final class TopologyFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    TopologyFormatException(String message) {
        super(message);
    }
}
