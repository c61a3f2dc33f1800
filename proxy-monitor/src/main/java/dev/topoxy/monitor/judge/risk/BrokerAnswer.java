package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import java.util.Optional;

/**
 * The brokers' answer to one query, such as the settings of a topic, or the reason why there is no answer. The rules
 * that find risks use these answers.
 */
sealed interface BrokerAnswer<T> {

    record Known<T>(T answer) implements BrokerAnswer<T> {}

    /** The topic or group does not exist. That is reported as a problem elsewhere, and is not a risk. */
    record Absent<T>() implements BrokerAnswer<T> {}

    record Unknown<T>(Why why) implements BrokerAnswer<T> {}

    /**
     * Why an answer is unknown.
     *
     * @param reason sentences for the user
     */
    record Why(Cause cause, String reason, Optional<String> right) {

        static Why of(Cause cause, String reason) {
            return new Why(cause, reason, Optional.empty());
        }
    }

    default Optional<T> value() {
        return this instanceof Known<T> known ? Optional.of(known.answer()) : Optional.empty();
    }
}
