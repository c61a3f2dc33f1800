package dev.topoxy.monitor.judge.impact;

import java.util.Locale;

/**
 * A fact about one application that Topoxy cannot see, and on which a change depends. Only the user can confirm it.
 *
 * @param statement what the user confirms, as a sentence that may contain names from clients
 * @param otherwise what may happen as long as the condition is not confirmed
 */
public record Condition(Name name, String statement, Impact otherwise) {

    /** The names by which users confirm conditions. */
    public enum Name {
        EARLIEST,
        STATELESS,
        ANY_ORDER,
        LATE_RECORDS,
        FIXED_PARTITIONS,
        NO_IDLING,
        JAVA_PARTITIONER,
        OUT_OF_ORDER;

        /** Returns the name as users write it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
