package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.judge.risk.Risk.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Kinds of risks that Topoxy could not check for an application, and the reason. The application may have these risks
 * although its report does not list them.
 *
 * @param topics the topics concerned, sorted; empty if the reason is not specific to topics
 * @param reason why the risks were not checked, and how to change that
 * @param right the permission that Topoxy's user lacks, such as {@code DESCRIBE_CONFIGS on the topic}
 */
public record UncheckedRisks(
        Cause cause, List<Kind> kinds, List<String> topics, String reason, Optional<String> right) {

    public UncheckedRisks {
        kinds = kinds.stream().distinct().sorted().toList();
        topics = topics.stream().distinct().sorted().toList();
    }

    /** Why something was not checked. */
    public enum Cause {
        /** Topoxy's user lacks a permission. */
        DENIED,
        /** The brokers cannot be asked, or have not answered. */
        UNANSWERED,
        /** Topoxy is about to ask the brokers. */
        PENDING,
        /** The available data does not show whether the situation is harmless or harmful. */
        UNCERTAIN,
        /** Only the application's traffic would show the risk, and that traffic does not pass through a proxy. */
        NOT_PROXIED
    }

    /**
     * Returns whether these unchecked risks prevent Topoxy from declaring the application free of risks. Risks that
     * only the traffic would show do not prevent that, because no query could ever check them.
     */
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
