package dev.topoxy.filters.description.store.kafka;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a topic of the {@code kafka} description store cannot be used until an operator changes the topic or the
 * permissions of the proxy. The message describes the required change.
 */
final class TopicUnusableException extends Exception {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String fix;

    TopicUnusableException(String problem, String fix) {
        this(problem, fix, null);
    }

    TopicUnusableException(String problem, String fix, @Nullable Throwable cause) {
        super(problem + ": " + fix, cause);
        this.problem = problem;
        this.fix = fix;
    }

    String problem() {
        return problem;
    }

    String fix() {
        return fix;
    }
}
