package dev.topoxy.monitor.observe.traffic;

import java.time.Instant;

/**
 * An operation that has succeeded at this proxy after it had failed at another proxy. This happens when a client
 * retries at another broker, and reaches that broker through a different proxy.
 */
public record Success(Failure.Target target, String user, Instant time) {

    /** Returns whether this success has the same operation, user, topic and partition as a failure. */
    boolean isOf(Failure failure) {
        int partition = target.partition().orElse(FailureLog.NO_PARTITION);
        return user.equals(failure.source().user())
                && FailureLog.matches(failure, target.operation(), target.topic(), partition);
    }
}
