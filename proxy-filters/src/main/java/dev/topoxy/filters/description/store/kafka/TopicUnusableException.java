package dev.topoxy.filters.description.store.kafka;

/**
 * Thrown when a topic of the {@code kafka} description store cannot be used until an operator changes the topic or the
 * permissions of the proxy. The message describes the required change.
 */
final class TopicUnusableException extends Exception {

    private static final long serialVersionUID = 1L;

    TopicUnusableException(String message) {
        super(message);
    }

    TopicUnusableException(String message, Throwable cause) {
        super(message, cause);
    }
}
