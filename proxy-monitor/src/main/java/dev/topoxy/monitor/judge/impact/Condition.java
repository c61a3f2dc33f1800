package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.support.HumanReadable;
import java.util.List;
import java.util.Locale;

/**
 * A fact that Topoxy cannot see, and that only the user can confirm. Its statement names each way in which it can be
 * false, because a user only looks for what it names.
 *
 * @param statement what the user confirms, as sentences that may contain names from clients
 */
public record Condition(Name name, String statement) {

    /** The names by which users confirm conditions. */
    public enum Name {
        STATELESS,
        KEY_ORDER,
        OUT_OF_ORDER,
        EARLIEST,
        FIXED_PARTITIONS,
        COPY_CHECKED,
        KEYED_PRODUCERS,
        ANY_ORDER,
        LATE_RECORDS,
        NO_IDLING,
        PREPARED,
        // The others say that the step of the same name has been taken.
        CREATE_TOPIC,
        ALLOW_DEPLOYMENT,
        RESTORE_REVIEW,
        STOP_PRODUCERS,
        CATCH_UP,
        PREPARE_MERGED_INPUT,
        FIND_PARTITIONS,
        RESTART,
        START_PRODUCERS,
        RESTORE_RESET_POLICY;

        /** Returns the name as users write it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static final Condition STATELESS = new Condition(
            Name.STATELESS,
            "It keeps nothing by key or partition, not even a cache, and is no Streams application with internal topics.");

    static final Condition KEY_ORDER = new Condition(
            Name.KEY_ORDER,
            "Its results depend on nothing but the order of each key's records in this topic. That is false with"
                    + " windows, joins, `suppress`, versioned stores or other uses of stream time, if the order between"
                    + " keys, keyless records or topics matters, or if its code uses a record's topic, partition or offset.");

    static final Condition OUT_OF_ORDER = new Condition(
            Name.OUT_OF_ORDER,
            "None of its results changes if some keys are late, by as long as an instance on their way can be down or"
                    + " behind, or the producers pause. That is false for windows, joins and `suppress` with less grace,"
                    + " joins with rows that change, other uses of stream time, and if the order between keys matters.");

    static final Condition COPY_CHECKED = new Condition(
            Name.COPY_CHECKED,
            "`topoxy check-copy` exits with 0, and the application sets no `partitioner.class`,"
                    + " `partitioner.ignore.keys` or lower `max.request.size`.");

    static final Condition KEYED_PRODUCERS = new Condition(
            Name.KEYED_PRODUCERS,
            "All producers will send the records of a key to the same partition. That is false for round-robin, for"
                    + " `partitioner.ignore.keys`, and if one key comes from clients that hash differently, as Java and"
                    + " librdkafka do by default.");

    static final Condition ANY_ORDER = new Condition(
            Name.ANY_ORDER,
            "Neither it nor a reader of its output depends on the order of records, as latest values, windows and joins do.");

    static final Condition NO_IDLING =
            new Condition(Name.NO_IDLING, "It has `max.task.idle.ms=-1`, or Kafka Streams 4.5 or newer.");

    static final Condition PREPARED = new Condition(
            Name.PREPARED, "The partitions were added when all earlier steps were done, or the topic has never grown.");

    /** Returns the condition that a reader begins a new partition at its first record. */
    static Condition earliest(TopicUser reader) {
        return new Condition(Name.EARLIEST, resetPolicyOf(reader));
    }

    private static String resetPolicyOf(TopicUser reader) {
        if (reader.isShareGroup()) {
            return "The group has `share.auto.offset.reset=earliest`. That is a setting of the group at the brokers, and"
                    + " its default is `latest`.";
        }
        return reader.topology().isPresent()
                ? "It has `auto.offset.reset=earliest`, the default of Kafka Streams. That is false if the setting has"
                        + " another value, also with the prefix `consumer.` or `main.consumer.`, or if `Consumed` or"
                        + " `addSource` gives this source its own reset policy."
                : "It has `auto.offset.reset=earliest`, and subscribes to the topic. That is false with a consumer's"
                        + " default, with `assign()`, and if it seeks when it gets a partition.";
    }

    /** Returns the condition that a reader may find new partitions later than the producers. */
    static Condition lateRecords(TopicUser reader) {
        return new Condition(
                Name.LATE_RECORDS,
                "No window or join, in it or in a reader of its output, misses a record or a row that is late by "
                        + reader.timeToFindPartitions() + ". If the order of a key's records matters there, they come"
                        + " from one producer, and are further apart than the application lags.");
    }

    static Condition fixedPartitions(List<String> repartitionTopics) {
        return new Condition(
                Name.FIXED_PARTITIONS,
                "Its code sets `Repartitioned.numberOfPartitions` for " + HumanReadable.names(repartitionTopics) + ".");
    }
}
