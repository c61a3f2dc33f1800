package dev.topoxy.filters.topology.diff;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.topology.diff.ChangeRule.Harm;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A consequence of deploying a changed topology under the same application id.
 *
 * @param title a short sentence without a full stop, with escaped names
 * @param text one or more sentences that explain the title, with escaped names
 * @param rule the rule that the change breaks; also present if breaking the rule is accepted in a rollback
 * @param stores the full names of the affected state stores; for a renamed store, both the new and the old name
 * @param topics the full names of the affected topics
 * @param renumberedBy the topology edit that has changed the number in a generated name, as a phrase such as "A new
 *     filter"
 */
public record Consequence(
        Severity severity,
        String title,
        String text,
        Optional<ChangeRule> rule,
        List<String> stores,
        List<String> topics,
        Optional<String> renumberedBy) {

    /** Severities, most serious first. */
    public enum Severity {
        /** The new version cannot run. */
        IMPOSSIBLE("critical", "CANNOT RUN: "),

        /** State is lost or records are skipped, or {@linkplain Consequence#isGuess they may be}. */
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

    private static final int MAX_NAMES = 5;

    public Consequence {
        stores = List.copyOf(stores);
        topics = List.copyOf(topics);
    }

    public Consequence(Severity severity, String title, String text) {
        this(severity, title, text, Optional.empty(), List.of(), List.of(), Optional.empty());
    }

    /**
     * Returns the stores whose contents are lost or wrong after the deployment, even if a rollback accepts the loss.
     */
    public List<String> storesLosingState() {
        return rule.filter(broken -> broken != ChangeRule.STORE_LOSES_INPUT && broken.harm() != Harm.UNLIKELY_LOSS)
                .map(broken -> stores)
                .orElse(List.of());
    }

    /** Returns the stores that the running version does not fill, and that continue with an earlier version's contents. */
    public List<String> returningStores() {
        return breaks(ChangeRule.STORE_RETURNS) || breaks(ChangeRule.STORE_RETURNS_WITH_GAP) ? stores : List.of();
    }

    boolean breaks(ChangeRule other) {
        return rule.equals(Optional.of(other));
    }

    /** Returns whether Topoxy cannot see if the change really does this harm. */
    public boolean isGuess() {
        return rule.map(ChangeRule::harm)
                .filter(harm -> harm == Harm.POSSIBLE_LOSS
                        || harm == Harm.UNLIKELY_LOSS
                        || (harm == Harm.IMPOSSIBLE && severity != Severity.IMPOSSIBLE))
                .isPresent();
    }

    Consequence withStores(Collection<String> names) {
        return new Consequence(severity, title, text, rule, List.copyOf(names), topics, renumberedBy);
    }

    /** Returns a copy of this consequence with the given affected topics. */
    public Consequence withTopics(Collection<String> names) {
        return new Consequence(severity, title, text, rule, stores, List.copyOf(names), renumberedBy);
    }

    Consequence withRenumbering(String edit) {
        return new Consequence(severity, title, text, rule, stores, topics, Optional.of(edit));
    }

    /** Returns this consequence downgraded to information, for a rollback. The text omits the fix. */
    Consequence acceptedInRollback() {
        return new Consequence(
                Severity.INFO,
                title,
                reason() + "This is accepted in a rollback.",
                rule,
                stores,
                topics,
                Optional.empty());
    }

    /** Returns the end of the text, which says what to do. Without a rule, that is the whole text. */
    String fix() {
        return rule.map(ChangeRule::fix).filter(text::endsWith).orElse(text);
    }

    /** Returns the text before the fix, with its trailing space. */
    String reason() {
        return text.substring(0, text.length() - fix().length());
    }

    /** Returns the complete consequence on one line. */
    public String sentence() {
        return (severity == Severity.LOSS && isGuess() ? "POSSIBLE " : "") + severity.label + title + ". " + text;
    }

    /** Returns the first few names as a list in a sentence. */
    static String names(Collection<String> names) {
        String first = names.stream().limit(MAX_NAMES).map(Consequence::name).collect(Collectors.joining(", "));
        return names.isEmpty() ? "no topic" : first + (names.size() > MAX_NAMES ? " and others" : "");
    }

    /** Returns a name unchanged if it could be the name of a topic, and otherwise escaped and in quotes. */
    static String name(String name) {
        return PLAIN_NAME.matcher(name).matches() ? name : LogText.quoted(name);
    }
}
