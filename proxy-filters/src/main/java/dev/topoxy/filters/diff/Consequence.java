package dev.topoxy.filters.diff;

import dev.topoxy.core.log.LogText;
import java.util.regex.Pattern;

/**
 * A consequence of deploying a changed topology under the same application id.
 *
 * @param title a short sentence without a full stop, with escaped names
 * @param text one or more sentences that explain the title, with escaped names
 */
public record Consequence(Severity severity, String title, String text) {

    /** Severities, most serious first. */
    public enum Severity {
        /** The new version cannot run. */
        IMPOSSIBLE("critical", "CANNOT RUN: "),

        /** State is lost, or records are skipped. */
        LOSS("critical", "LOSS: "),

        /** Nothing is lost, but there is something to do before the deployment. */
        WARNING("warning", "TO DO: "),

        INFO("info", ""),

        GOOD("good", "");

        private final String level;
        private final String label;

        Severity(String level, String label) {
            this.level = level;
            this.label = label;
        }

        /** Returns the name of the severity in Topoxy's API. */
        public String level() {
            return level;
        }

        /** Returns whether the new version runs, loses no state and skips no records. */
        public boolean isSafe() {
            return compareTo(LOSS) > 0;
        }
    }

    private static final Pattern PLAIN_NAME = Pattern.compile("[a-zA-Z0-9._-]{1,249}");

    /** Returns the complete consequence on one line. */
    public String sentence() {
        return severity.label + title + ". " + text;
    }

    /** Returns a name unchanged if it could be the name of a topic, and otherwise escaped and in quotes. */
    static String name(String name) {
        return PLAIN_NAME.matcher(name).matches() ? name : LogText.quoted(name);
    }
}
