package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.judge.risk.Risk.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Kinds of risks that Topoxy could not check for an application, and why. The application may have them although its
 * report lists none.
 *
 * @param topics sorted; empty if it is not about certain topics
 * @param reason why they were not checked, and how to change that
 * @param right what Topoxy's user lacks, such as {@code DESCRIBE_CONFIGS on the topic}
 */
public record UncheckedRisks(
        Cause cause, List<Kind> kinds, List<String> topics, String reason, Optional<String> right) {

    public UncheckedRisks {
        kinds = kinds.stream().distinct().sorted().toList();
        topics = topics.stream().distinct().sorted().toList();
    }

    /** Why something was not checked. */
    public enum Cause {
        /** Topoxy's user lacks a right. */
        DENIED,
        /** The brokers cannot be asked, or have not answered. */
        UNANSWERED,
        /** Topoxy is about to ask the brokers. */
        PENDING,
        /** What is known may be harmless or harmful. */
        UNCERTAIN,
        /** Only the traffic of the application would show it. */
        NOT_PROXIED
    }

    /** Returns whether this rules out an all-clear. What only traffic shows does not, because no query can change it. */
    public boolean leavesDoubt() {
        return switch (cause) {
            case DENIED, UNANSWERED, PENDING -> true;
            case UNCERTAIN -> kinds.stream().anyMatch(Kind::losesData);
            case NOT_PROXIED -> false;
        };
    }

    /** Returns this entry without some kinds, or empty if none is left. */
    Optional<UncheckedRisks> without(Predicate<Kind> ignored) {
        List<Kind> left = kinds.stream().filter(ignored.negate()).toList();
        return left.isEmpty() ? Optional.empty() : Optional.of(new UncheckedRisks(cause, left, topics, reason, right));
    }
}
