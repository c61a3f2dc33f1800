package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Caution;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.LongerRetention;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A condition that can harm an application but has not done so yet, such as a changelog that is not compacted. The risk
 * is described for the application's operator. The texts contain untrusted names that clients have chosen.
 *
 * @param title one clause that names the risk
 * @param findingText what will be lost and when, and what to do
 * @param topics the topics concerned, sorted
 * @param deadline when the harm can begin, if the mere passing of time causes it
 * @param command shell command that removes the risk or shows more, for the first of the topics
 */
public record Risk(
        Kind kind,
        String title,
        FindingText findingText,
        List<String> topics,
        Optional<Instant> deadline,
        Optional<String> command) {

    /** Sorts risks by kind, and then by their deadline. */
    public static final Comparator<Risk> WORST_FIRST = Comparator.comparing(Risk::kind)
            .thenComparing(risk -> risk.deadline.orElse(Instant.MAX))
            .thenComparing(Risk::title);

    public Risk {
        topics = topics.stream().sorted().toList();
    }

    /** Kinds of risks, worst first. */
    public enum Kind {
        // The mere passing of time causes the loss.
        UNREAD_RECORDS_EXPIRE(true),
        OFFSETS_EXPIRE(true),

        // The settings of a topic do not fit its purpose.
        CHANGELOG_NOT_COMPACTED(true),
        CHANGELOG_EXPIRES(true),
        TABLE_INPUT_EXPIRES(true),
        REPARTITION_COMPACTED(true),
        REPARTITION_EXPIRES(true),

        // The failure of a broker loses records.
        SINGLE_REPLICA(true),
        MIN_INSYNC_REPLICAS(true),
        UNCLEAN_ELECTION(true),
        WEAK_ACKS(true),

        // No records are lost.
        READS_UNCOMMITTED(false),
        SLOW_FAILOVER(false),
        PURGE_FAILS(false),
        UNUSED_TOPICS(false);

        private final boolean losesData;

        Kind(boolean losesData) {
            this.losesData = losesData;
        }

        /** Returns whether the harm is a loss of records, state or offsets. */
        public boolean losesData() {
            return losesData;
        }
    }

    public static Risk of(Kind kind, String title, FindingText text) {
        return new Risk(kind, title, text, List.of(), Optional.empty(), Optional.empty());
    }

    public String text() {
        return findingText.whole();
    }

    Risk in(List<String> names) {
        return new Risk(kind, title, findingText, names, deadline, command);
    }

    Risk by(Instant time) {
        return new Risk(kind, title, findingText, topics, Optional.of(time), command);
    }

    /** Returns a copy with a shell command. The copy has no command if the template rejects the values. */
    Risk withCommand(ShellCommand form, Object... values) {
        return new Risk(kind, title, findingText, topics, deadline, form.with(values));
    }

    /** Returns this risk with more sentences at the end of its text. */
    Risk adding(FindingText more) {
        return new Risk(kind, title, findingText.then(more), topics, deadline, command);
    }

    /** Returns a copy with a warning if some of the risk's topics are linked to the application only by their names. */
    Risk goingByName(Predicate<String> isUnproven) {
        List<String> unproven = topics.stream().filter(isUnproven).toList();
        return unproven.isEmpty()
                ? this
                : adding(FindingText.EMPTY.caution(Caution.FOREIGN_TOPIC, HumanReadable.names(unproven)));
    }

    /**
     * Returns a copy for the given topic, with the command that extends the topic's retention and a note on the cost in
     * disk space.
     */
    Risk fixedBy(LongerRetention change, String topic) {
        return in(List.of(topic)).adding(change.explanation()).withCommand(ShellCommand.KEEP_MORE, topic, change);
    }
}
