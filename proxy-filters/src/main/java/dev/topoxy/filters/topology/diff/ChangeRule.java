package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.ChangeRule.Harm.IMPOSSIBLE;
import static dev.topoxy.filters.topology.diff.ChangeRule.Harm.LOSS;
import static dev.topoxy.filters.topology.diff.ChangeRule.Harm.POSSIBLE_LOSS;
import static dev.topoxy.filters.topology.diff.ChangeRule.Harm.UNLIKELY_LOSS;
import static dev.topoxy.filters.topology.diff.ChangeRule.InRollback.ACCEPTED;
import static dev.topoxy.filters.topology.diff.ChangeRule.InRollback.REJECTED;

import dev.topoxy.filters.topology.diff.Consequence.Severity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The table of all topology changes that are not known to be safe under the same application id. Each constant says when
 * it applies, how serious it is, and whether it is accepted in a rollback to a version that has run before.
 *
 * <p>Each constant has these texts: a title, optionally a title for several occurrences, the reason, and the fix. The
 * texts are format strings. The first argument is usually the store or topic, and further arguments are details.
 *
 * <p>A rule that rests on a guess says so. Its fix never drops state, as a new name for a store would.
 */
public enum ChangeRule {

    // Kafka Streams would stop with an error.

    /** The broker does not know an input topic of the new version. */
    INPUT_MISSING(
            IMPOSSIBLE,
            REJECTED,
            "%s does not exist",
            "%d input topics do not exist",
            "The new version reads this topic.",
            "Create it before you deploy."),

    /** Input topics that must be co-partitioned have different partition counts. */
    JOINED_PARTITIONS_DIFFER(
            IMPOSSIBLE,
            REJECTED,
            "Joined topics have different numbers of partitions",
            "%d joins have topics with different numbers of partitions",
            "%s. Kafka Streams would stop with an error.",
            "If an input has grown, see docs/problems.md#an-input-has-grown. If the join is new, give it topics with the"
                    + " same number of partitions."),

    /** An existing changelog or repartition topic does not have the number of partitions that its tasks need. */
    INTERNAL_PARTITIONS_DIFFER(
            IMPOSSIBLE,
            REJECTED,
            "%s has the wrong number of partitions",
            "%d internal topics have the wrong number of partitions",
            "The new version needs %2$s partitions, and the topic has %3$s. Kafka Streams would stop with an error.",
            "Keep the number of partitions (see docs/problems.md#an-input-has-grown), or give the store or repartition"
                    + " operator a new name, so that it starts empty."),

    /** The group has classic members that are not stream threads, so they do not belong to the application. */
    OTHER_CONSUMERS(
            IMPOSSIBLE,
            REJECTED,
            "The group belongs to plain consumers",
            "Its members do not run Kafka Streams.",
            "Stop them first, or use another application id."),

    // Kafka Streams would run, but some tasks would process nothing.

    /** A subtopology reads topics with different partition counts, and does not do so in the running version. */
    MERGED_PARTITIONS_DIFFER(
            POSSIBLE_LOSS,
            REJECTED,
            "Tasks may wait forever for partitions of %s",
            "Tasks may wait forever for partitions of %d topics",
            "Its subtopology has %3$s tasks, and the topic has partitions for only %2$s of them. With the streams protocol"
                    + " and Kafka Streams before 4.5, the other tasks process nothing, unless `max.task.idle.ms` is -1.",
            "Do not merge topics with different numbers of partitions."),

    // A store keeps its name, and so its changelog, but the new version expects other data in it.

    /**
     * A store's generated name passes to a different operator, which is elsewhere in the graph or has different
     * outputs.
     */
    STORE_NAME_REUSED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may contain the wrong data",
            "%d stores may contain the wrong data",
            "The name seems to have belonged to a different store. %2$s would restore the contents of that store.",
            "Keep the order of the existing operators, and add new ones after them."),

    /**
     * On their way to a store, records pass through different key-changing operators, repartition topics or stores than
     * before. An example is {@code groupByKey} becoming {@code groupBy}. See {@link RecordPaths}.
     */
    STORE_REKEYED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may have other keys",
            "%d stores may have other keys",
            "Its records pass other key changes, repartition topics or stores than before, so it may mix old and"
                    + " new entries. Topoxy cannot see the keys.",
            "Keep these steps."),

    /**
     * Like {@link #STORE_REKEYED}, but the records only pass a further repartition topic. That serializes each key again,
     * and partitions it by those bytes, which may not be the producer's. A named key change before that topic looks the
     * same.
     */
    STORE_REPARTITIONED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s gets its records through a new repartition topic",
            "%d stores get their records through a new repartition topic",
            "Topoxy cannot see whether each record still has the same key, and reaches the same partition of the store.",
            "Remove that topic from the topology. To let an input grow, see docs/partitions.md, and if it has already"
                    + " grown, docs/problems.md#an-input-has-grown."),

    /**
     * A store is filled from different topics. The rule also applies if the store gains an input topic that the
     * application already consumes, because the store would miss that topic's earlier records.
     */
    STORE_FED_DIFFERENTLY(
            LOSS,
            REJECTED,
            "%s will be fed from other topics",
            "%d stores will be fed from other topics",
            "It contains the records of %2$s, and the new version expects those of %3$s.",
            "Keep the store's inputs."),

    /** A global store keeps its name, and so its directory on each instance's disk, but reads another topic. */
    GLOBAL_STORE_FED_DIFFERENTLY(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may mix the rows of two topics",
            "%d global stores may mix the rows of two topics",
            "The global store was filled from %2$s. Instances that have it on disk keep those rows, and add the ones of"
                    + " %3$s.",
            "Use a global store with another name: see docs/deploying.md#stores-with-old-contents."),

    /** An earlier version has filled a store, and other versions have read its input since. See {@link ReturningStores}. */
    STORE_RETURNS_WITH_GAP(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may come back with a gap",
            "%d stores may come back with a gap",
            "It continues with the contents that an earlier version has left, unless its changelog topic was deleted,"
                    + " and never gets the records of %2$s that were processed since.",
            "If the gap matters, see docs/deploying.md#stores-with-old-contents."),

    /** A processor that the application has named is in both versions, but feeds a store in only one of them. */
    STORE_MOVED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may be fed by another branch",
            "%d stores may be fed by other branches",
            "Both versions have %2$s, but the records of this store pass there in only one of them.",
            "Keep the store in its place."),

    /** The application stops reading one of several input topics of a store. Adding a new input topic is safe. */
    STORE_LOSES_INPUT(
            POSSIBLE_LOSS,
            ACCEPTED,
            "%s may lose an input",
            "%d stores may lose an input",
            "Its processors get the records of %2$s, and in the new version only those of %3$s.",
            "Keep the store's inputs."),

    /** Generated names show that another operator of the DSL fills a store, such as a reduce instead of a count. */
    STORE_OPERATOR_CHANGED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s will belong to another kind of operator",
            "%d stores will belong to other kinds of operators",
            "It contains the results of `%2$s`, and the new version expects those of `%3$s`.",
            "Keep the store's operator."),

    /** The {@code cleanup.policy} of a changelog changes. It differs for key-value stores, windows and joins. */
    STORE_TYPE_CHANGED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may be unreadable for its store",
            "%d stores may change their type",
            "The new version needs `cleanup.policy=%2$s`, and the topic has `%3$s`. Usually the store now has another"
                    + " type, for example with windows, and cannot read the old contents.",
            "Keep the store's type and the `cleanup.policy` of its changelog."),

    /**
     * The {@code retention.ms} of the changelog of a windowed aggregation or join changes. This setting is the only
     * visible sign of the window definition. By default it is the window size or inactivity gap, plus the grace period,
     * plus one day. So any change of the setting may mean different windows.
     */
    WINDOWS_CHANGED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may have other windows",
            "%d stores may have other windows",
            "Its changelog needs `retention.ms=%2$s` instead of %3$s, so the size, type, grace period or retention of"
                    + " the windows has changed. Windows of another size or type would be mixed with the old ones.",
            "Keep the store's windows."),

    /**
     * An internal topic must keep records for longer than before, such as the changelog of a versioned store. A change
     * of {@code retention.ms} for a windowed store is {@code WINDOWS_CHANGED} instead.
     */
    RETENTION_TOO_SHORT(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may delete records too early",
            "%d topics may delete records too early",
            "The new version needs `%2$s=%3$s`, and the running version requested %4$s. A restored store would lack the"
                    + " deleted records.",
            "First change the topic, and then set `topology.changes` to `allow`."),

    // The contents of a store are lost. Tables that are restored from their input topic are exempt.

    /** The same operator has a store with another name, or with another generated number. */
    STORE_RENAMED(
            LOSS,
            REJECTED,
            "%s will start empty",
            "%d stores get new names and will start empty",
            "The contents of %2$s are not carried over, because the names differ.",
            "If it is the same store, give it its old name."),

    /** No store of the new version corresponds to a running one. */
    STORE_REMOVED(
            LOSS,
            ACCEPTED,
            "%s will be removed",
            "%d stores will be removed",
            "The new version does not have this store, and cannot use its contents. If the store has a changelog topic,"
                    + " they stay there, and come back with a later version that has the store.",
            "Keep the store if you need its contents."),

    /** Only the topics of the versions are known, and the new version does not use the changelog of a running store. */
    CHANGELOG_UNUSED(
            LOSS,
            ACCEPTED,
            "%s will leave its contents behind",
            "%d stores will leave their contents behind",
            "The new version does not use the changelog topic of this store. The store was renamed or removed, or is no"
                    + " longer logged.",
            "Keep the store, its name and its logging if you need its contents."),

    /** A store no longer has a changelog. */
    CHANGELOG_REMOVED(
            LOSS,
            ACCEPTED,
            "%s will lose its contents when a task moves",
            "%d stores will lose their contents when a task moves",
            "The new version writes no changelog topic for this store, so other instances cannot restore it.",
            "Enable logging for the store."),

    /** A store had no changelog of its own, and is now restored from one. */
    CHANGELOG_ADDED(
            LOSS,
            REJECTED,
            "%s will start empty",
            "%d stores get a changelog and will start empty",
            "The new version restores this store from the changelog topic %2$s, which the running version does not"
                    + " write.",
            "Keep the logging and `topology.optimization` of the running version, or fill the store afterwards as in"
                    + " docs/problems.md#rebuild-the-state."),

    /** A changelog or repartition topic that only the new version uses exists already, and is not empty. */
    LEFTOVER_RECORDS(
            LOSS,
            ACCEPTED,
            "Records of an earlier version would be used again",
            "The running version does not use these topics, but they are not empty: %s.",
            "Unless the new version needs their contents, use new names, or see docs/risks.md#delete-a-topic."),

    // Records that the running version has not processed when it stops are skipped or misread.

    /** The name of a repartition topic belongs to another operator, or its records have other keys or origins. */
    REPARTITION_NAME_REUSED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may contain the wrong records",
            "%d repartition topics may contain the wrong records",
            "The name now seems to belong to another operator, which would process the records that the old version"
                    + " leaves in the topic.",
            "Keep the order of the existing operators, and add new ones after them."),

    /**
     * A repartition topic is renamed or removed. A rollback is allowed to do this, unless the topic's records flow into
     * a store or topic that both versions write.
     */
    REPARTITION_ABANDONED(
            LOSS,
            ACCEPTED,
            "Records in %s will be skipped",
            "Records in %d repartition topics will be skipped",
            "The new version does not read this repartition topic. It skips the records that the old version has not"
                    + " processed when it stops.",
            "Keep the repartition topic and its name."),

    /**
     * No task reads an input topic any more. A rollback is allowed to do this, unless the running version also writes
     * the topic, and its records flow into a store or topic that both versions write.
     */
    INPUT_REMOVED(
            LOSS,
            ACCEPTED,
            "%s will no longer be processed",
            "%d topics will no longer be processed",
            "Records that the old version has not processed when it stops are skipped.",
            "Keep reading the topic."),

    /**
     * The new version drops a topic pattern of the running version. The topics that the pattern matched are unknown.
     */
    PATTERN_CHANGED(
            POSSIBLE_LOSS,
            ACCEPTED,
            "The pattern %s will no longer be read",
            "%d patterns will no longer be read",
            "Topics that only this pattern matches are no longer processed.",
            "Keep the pattern, and read further topics with another source."),

    // Too little is known to call a change safe.

    /** A source of a changed topology has a pattern that its description does not contain. */
    PATTERN_UNKNOWN(
            POSSIBLE_LOSS,
            REJECTED,
            "Topic patterns cannot be compared",
            "A source subscribes to a pattern, and its description does not contain it.",
            "Compare two files with the output of Topology#describe()."),

    /**
     * Like {@link #STORE_FED_DIFFERENTLY}, {@link #STORE_REKEYED} or {@link #STORE_MOVED}, but the change may only
     * affect processors that read the store. See {@link StoreWriters}.
     */
    STORE_WRITERS_UNKNOWN(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may have other keys or inputs",
            "%d stores may have other keys or inputs",
            "Records reach its processors (%2$s) from other topics or through other steps than before, or one may have"
                    + " taken the place of another. Topoxy cannot see which of them write to the store. A change before"
                    + " one that only reads is harmless.",
            "Keep the inputs of the processors that write to the store. If they only get other names, change one"
                    + " of them in each deployment."),

    /** Processors upstream of a store lose their names, and the topology also changes in another way. */
    STORE_NAMES_REMOVED(
            POSSIBLE_LOSS,
            ACCEPTED,
            "The operators before %s cannot be compared",
            "The operators before %d stores cannot be compared",
            "Their names (%2$s) are gone, and the topology has other changes too. Topoxy cannot see whether these"
                    + " operators have moved.",
            "Remove the names in a separate deployment."),

    /** Like {@link #LEFTOVER_RECORDS}, but Topoxy cannot find out whether the topic is empty. */
    LEFTOVERS_UNCHECKED(
            POSSIBLE_LOSS,
            ACCEPTED,
            "Records of an earlier version may be used again",
            "The running version does not use these topics, and Topoxy cannot see whether they are empty: %s.",
            "Check yourself that they are empty, or that the new version needs their contents."),

    /** The descriptions are too large to follow the records to each store. */
    STORES_UNCHECKED(
            POSSIBLE_LOSS,
            REJECTED,
            "The inputs of stores cannot be compared",
            "The topologies have too many nodes.",
            "Check yourself that all stores keep their keys and inputs."),

    /** The broker does not describe the running version to the client. */
    SETTINGS_UNKNOWN(
            POSSIBLE_LOSS,
            REJECTED,
            "The settings of internal topics cannot be compared",
            "The broker does not describe the running version to this client.",
            "Allow the application to describe all topics of the running version."),

    /** The broker does not describe the topics of the running version to anybody. */
    NOT_INITIALIZED(
            POSSIBLE_LOSS,
            REJECTED,
            "The internal topics of both versions cannot be compared",
            "The broker has not initialized the running version, usually because a source topic is missing.",
            "Create the source topics of the running version."),

    /**
     * Only the topics of the versions are known, and both versions use an internal topic with a {@link GeneratedName}.
     */
    GENERATED_NAMES_UNCHECKED(
            POSSIBLE_LOSS,
            REJECTED,
            "Topics with generated names may have the wrong contents",
            "A generated name, such as %s, can belong to a different operator in the new version. Without the"
                    + " descriptions of both versions, this cannot be checked.",
            "Use Kafka Streams 4.4 for both versions, or name all stores and repartition topics."),

    /** Only the topics of the versions are known, and the subtopology of a store reads different topics than before. */
    STORE_INPUTS_UNCHECKED(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may have other keys or inputs",
            "%d stores may have other keys or inputs",
            "Its subtopology reads other topics than before. Without the descriptions of both versions, it is unknown"
                    + " which of them feed the store.",
            "Use Kafka Streams 4.4 for both versions, or keep these topics."),

    /**
     * The running version uses the classic protocol and its changelog topics are unknown. A changelog topic of the new
     * version does not exist yet, so its store may have been renamed.
     */
    SWITCH_WITH_NEW_STORE(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may be a renamed store",
            "%d stores may have been renamed",
            "It has no changelog topic yet, and the stores of the running version are unknown.",
            "Switch the protocol first, and change the topology afterwards."),

    /** Like {@link #STORE_INPUTS_UNCHECKED}, for a switch from the classic protocol to the streams protocol. */
    SWITCH_WITH_OTHER_INPUTS(
            POSSIBLE_LOSS,
            REJECTED,
            "%s may have other keys or inputs",
            "%d stores may have other keys or inputs",
            "Its subtopology reads other topics than before, and it is unknown which of them feed the store.",
            "Switch the protocol first, and change the topology afterwards."),

    /** Like {@link #GENERATED_NAMES_UNCHECKED}, for a switch from the classic protocol to the streams protocol. */
    SWITCH_WITH_GENERATED_NAMES(
            POSSIBLE_LOSS,
            REJECTED,
            "Topics with generated names may have the wrong contents",
            "The topology has changed, so a generated name, such as %s, can belong to a different operator.",
            "Switch the protocol first, and change the topology afterwards."),

    /** Only the topics of the versions are known, and there are too many topics to compare. */
    TOO_LARGE(
            POSSIBLE_LOSS,
            REJECTED,
            "The topologies are too large to compare",
            "Without the descriptions of both versions, each may have at most %s topics and subtopologies.",
            "Use Kafka Streams 4.4 for both versions."),

    // Usually the offsets still exist, which is safe.

    /** An earlier version has filled a store, and no version has read its inputs since. See {@link ReturningStores}. */
    STORE_RETURNS(
            UNLIKELY_LOSS,
            REJECTED,
            "%s comes back",
            "It continues with what its changelog topic still contains. No version has read %2$s since, so the group's"
                    + " offsets there expire after `offsets.retention.minutes`.",
            "Check that they still exist, or the store gets records twice or misses some."),

    // Usually a table lookup is added or removed, which is safe. See StoreWriters.

    /** A processor that may read or write a store uses it in only one version. The store's other inputs stay. */
    STORE_ACCESS_UNKNOWN(
            UNLIKELY_LOSS,
            ACCEPTED,
            "Check what writes to %s",
            "Only one of the versions connects the store to %2$s. Topoxy cannot see whether a processor writes to a"
                    + " store, or only reads it, as a join with a table does.",
            "If it only reads, there is nothing to do. If it writes, check that the existing entries suit the new version."),

    /** In only one version, the records of a store pass a processor that may read or write another store. */
    STORE_STEP_UNKNOWN(
            UNLIKELY_LOSS,
            ACCEPTED,
            "Check the operators before %s",
            "In only one of the versions, its records pass another store in %2$s. Topoxy cannot see whether that is a"
                    + " table lookup or an aggregation.",
            "Check that the existing entries suit the new version.");

    /** What a change does, and how sure Topoxy is of that. */
    enum Harm {
        IMPOSSIBLE(Severity.IMPOSSIBLE),
        LOSS(Severity.LOSS),

        /** A guess that is rejected like a loss. */
        POSSIBLE_LOSS(Severity.LOSS),

        /** A guess that is allowed with a warning. */
        UNLIKELY_LOSS(Severity.WARNING);

        private final Severity severity;

        Harm(Severity severity) {
            this.severity = severity;
        }
    }

    /** Whether a rollback to a version that has run before may break a rule. */
    enum InRollback {
        ACCEPTED,
        REJECTED
    }

    private final Harm harm;
    private final InRollback inRollback;
    private final String title;
    private final String titleOfSeveral;
    private final String reason;
    private final String fix;

    /** Creates a rule that a rejection names at most once, and that so needs no title for several occurrences. */
    ChangeRule(Harm harm, InRollback inRollback, String title, String reason, String fix) {
        this(harm, inRollback, title, title, reason, fix);
    }

    ChangeRule(Harm harm, InRollback inRollback, String title, String titleOfSeveral, String reason, String fix) {
        this.harm = harm;
        this.inRollback = inRollback;
        this.title = title;
        this.titleOfSeveral = titleOfSeveral;
        this.reason = reason;
        this.fix = fix;
    }

    /** Returns the consequence for a store. The details are escaped text. */
    public Consequence ofStore(String store, String... details) {
        return of(named(store, details)).withStores(List.of(store));
    }

    /** Returns the consequence for a topic. The details are escaped text. */
    Consequence ofTopic(String topic, String... details) {
        return of(named(topic, details)).withTopics(List.of(topic));
    }

    /** Returns a consequence whose title names no store or topic. The details are escaped text. */
    public Consequence of(String... details) {
        return new Consequence(
                harm.severity,
                title.formatted((Object[]) details),
                reason.formatted((Object[]) details) + " " + fix,
                Optional.of(this),
                List.of(),
                List.of(),
                Optional.empty());
    }

    private static String[] named(String name, String... details) {
        return Stream.concat(Stream.of(Consequence.name(name)), Stream.of(details))
                .toArray(String[]::new);
    }

    Harm harm() {
        return harm;
    }

    boolean isAcceptedInRollback() {
        return inRollback == ACCEPTED;
    }

    String titleOfSeveral(int count) {
        return titleOfSeveral.formatted(count);
    }

    String fix() {
        return fix;
    }
}
