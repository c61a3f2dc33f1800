package dev.topoxy.monitor.observe.traffic;

import java.time.Instant;

/**
 * An operation that has worked at this proxy, after it had failed at another one. A client that retries with another
 * broker may get there through another proxy.
 */
public record Success(Failure.Target target, String user, Instant time) {

    /** Returns whether it is the operation of a failure, for the same user and partition. */
    boolean isOf(Failure failure) {
        return user.equals(failure.source().user())
                && FailureLog.matches(
                        failure,
                        target.operation(),
                        target.topic(),
                        target.partition().orElse(FailureLog.NO_PARTITION));
    }
}
