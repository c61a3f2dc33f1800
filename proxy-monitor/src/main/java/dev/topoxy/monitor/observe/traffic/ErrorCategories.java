package dev.topoxy.monitor.observe.traffic;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Classifies the errors that brokers return. A client overcomes some errors by retrying or rejoining. Other errors lock
 * the client out, such as a denied authorization or a failed login.
 */
final class ErrorCategories {
    private static final Set<String> RETRIABLE = names(error -> error.exception() instanceof RetriableException);
    private static final Set<String> DENIED = names(error -> error.exception() instanceof AuthorizationException);

    /** The errors that only tell a member to join again. */
    private static final Set<String> REJOIN = names(Set.of(
            Errors.UNKNOWN_MEMBER_ID,
            Errors.ILLEGAL_GENERATION,
            Errors.REBALANCE_IN_PROGRESS,
            Errors.MEMBER_ID_REQUIRED,
            Errors.FENCED_MEMBER_EPOCH,
            Errors.STALE_MEMBER_EPOCH)::contains);

    /** The errors that a broker returns instead of the metadata of a topic that the client cannot use. */
    static final Set<String> NO_TOPIC = names(
            Set.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.TOPIC_AUTHORIZATION_FAILED, Errors.INVALID_TOPIC_EXCEPTION)
                    ::contains);

    private ErrorCategories() {}

    private static Set<String> names(Predicate<Errors> filter) {
        return Arrays.stream(Errors.values()).filter(filter).map(Errors::name).collect(Collectors.toUnmodifiableSet());
    }

    static boolean isRetriable(Failure failure) {
        return RETRIABLE.contains(failure.error()) || REJOIN.contains(failure.error());
    }

    /**
     * Returns whether a broker has denied access, has refused a login or a join, or has refused to describe a topic.
     */
    static boolean keepsOut(Failure failure) {
        return DENIED.contains(failure.error())
                || failure.withholdsTopic()
                || (failure.operation().precedesMembership() && !isRetriable(failure));
    }
}
