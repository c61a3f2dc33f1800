package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;

/**
 * The conditions under which a reader loses no records of new partitions. Producers may find these partitions before the
 * reader does, and from then on write some keys to them whose older records are in other partitions.
 */
record NewPartitions(TopicUser reader) {

    private static final Condition STATELESS = new Condition(
            Name.STATELESS,
            "It keeps no state for the keys of this topic, and has no repartition or changelog topics.",
            UNKNOWN.because("Topoxy does not know what it does with the records, and keys move to other partitions."));

    /** Returns the impact on a group without a known topology, such as plain consumers. */
    Impact onUnknownCode() {
        List<Condition> conditions = new ArrayList<>();
        conditions.add(STATELESS);
        conditions.add(
                earliest("It finds new partitions by itself, and has `auto.offset.reset=earliest`, which is not the"
                        + " default of a plain consumer."));
        conditions.addAll(anyOrder());
        conditions.addAll(lateRecords(List.of()));
        return FINE.because("It keeps no state by the keys of this topic.").provided(conditions);
    }

    /**
     * Returns the conditions of a Streams application.
     *
     * @param stores the stores that the records may reach through other topics
     */
    List<Condition> ofStreams(List<String> stores) {
        List<Condition> conditions = new ArrayList<>();
        conditions.add(earliest("It reads the topic with `auto.offset.reset=earliest`, the default of Kafka Streams."));
        conditions.addAll(anyOrder());
        conditions.addAll(lateRecords(stores));
        return conditions;
    }

    private static Condition earliest(String statement) {
        return new Condition(
                Name.EARLIEST,
                statement,
                UNKNOWN.because("If it starts new partitions at their end, it skips their first records."));
    }

    private List<Condition> anyOrder() {
        String overtake = "Newer records of a key can overtake a backlog";
        Impact otherwise;
        if (reader.reading().backlog().isEmpty()) {
            otherwise = UNKNOWN.because(overtake + ", and its lag is unknown.");
        } else if (reader.reading().backlog().getAsLong() > 0) {
            otherwise = UNKNOWN.because(overtake + ", so let it catch up on its "
                    + HumanReadable.plural(reader.reading().backlog().getAsLong(), "waiting record") + " first.");
        } else {
            return List.of();
        }
        return List.of(new Condition(
                Name.ANY_ORDER,
                "Neither it nor a reader of its output depends on the order of records, as latest values and windows do.",
                otherwise));
    }

    private List<Condition> lateRecords(List<String> stores) {
        List<String> places =
                Stream.concat(stores.stream(), reader.downstream().stream()).toList();
        if (places.isEmpty()) {
            return List.of();
        }
        return List.of(new Condition(
                Name.LATE_RECORDS,
                "No window or join in " + HumanReadable.names(places) + " misses a record or a row that is late by "
                        + delay()
                        + ". If the order of a key's records matters there, they come from one producer, and are"
                        + " further apart than the application lags.",
                UNKNOWN.because("It finds new partitions later than producers do, so their first records are late.")));
    }

    /** Returns how long the reader may take to find new partitions. */
    String delay() {
        return reader.protocols().contains(GroupType.CLASSIC)
                ? "`metadata.max.age.ms` (5 minutes by default) and a rebalance"
                : "`streams.heartbeat.interval.ms` (5 seconds by default) and a rebalance";
    }

    /** Returns whether the reader has found the partitions that were added. */
    Step.Status found() {
        return reader.reading().readsAllPartitions().map(Step.Status::doneIf).orElse(Step.Status.NOT_VISIBLE);
    }

    /** Like {@link #afterChange}, for a group without a known topology. */
    Impact afterChangeOfUnknownCode() {
        Impact impact = afterChange();
        return impact.provided(Stream.concat(Stream.of(STATELESS), impact.conditions().stream())
                .toList());
    }

    /** Returns what has become of the reader's records after the partitions were added. */
    Impact afterChange() {
        OptionalLong skipped = reader.reading().skipped();
        if (skipped.orElse(0) > 0) {
            return WRONG_RESULTS.because("It has skipped " + HumanReadable.plural(skipped.getAsLong(), "record")
                    + " of the new partitions.");
        }
        if (found() != Step.Status.DONE) {
            return UNKNOWN.because("Topoxy has not seen it read the new partitions yet.");
        }
        return skipped.isPresent()
                ? FINE.because("It reads all partitions, and has skipped nothing.")
                : FINE.because("It reads all partitions.")
                        .provided(List.of(new Condition(
                                Name.EARLIEST,
                                "It had `auto.offset.reset=earliest` when it found the new partitions.",
                                UNKNOWN.because("Topoxy has not seen where it began in the new partitions."))));
    }
}
