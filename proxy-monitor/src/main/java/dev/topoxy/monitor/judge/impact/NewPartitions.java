package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.GroupType;

/**
 * The conditions under which a reader loses no records of new partitions. Producers may find these partitions before the
 * reader does, and from then on write some keys to them whose older records are in other partitions.
 */
record NewPartitions(TopicUser reader) {

    /** Returns the impact on a group without a known topology, such as plain consumers. */
    Impact onUnknownCode() {
        List<Condition> conditions = new ArrayList<>();
        conditions.add(new Condition(
                Name.STATELESS,
                "It keeps no state for the keys of this topic, and has no repartition or changelog topics.",
                UNKNOWN.because(
                        "Topoxy does not know what it does with the records, and keys move to other partitions.")));
        conditions.add(
                earliest("It finds new partitions by itself, and has `auto.offset.reset=earliest`, which is not the"
                        + " default of a plain consumer."));
        conditions.addAll(anyOrder());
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
        if (!stores.isEmpty()) {
            conditions.add(lateRecords(HumanReadable.names(stores)));
        }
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
        if (reader.backlog().isEmpty()) {
            otherwise = UNKNOWN.because(overtake + ", and its lag is unknown.");
        } else if (reader.backlog().getAsLong() > 0) {
            otherwise = UNKNOWN.because(overtake + ", so let it catch up on its "
                    + HumanReadable.plural(reader.backlog().getAsLong(), "waiting record") + " first.");
        } else {
            return List.of();
        }
        return List.of(new Condition(
                Name.ANY_ORDER,
                "Neither it nor a reader of its output depends on the order of records, as latest values and windows do.",
                otherwise));
    }

    private Condition lateRecords(String stores) {
        String delay = reader.protocols().contains(GroupType.CLASSIC)
                ? "`metadata.max.age.ms`, 5 minutes by default"
                : "`streams.heartbeat.interval.ms`, 5 seconds by default";
        return new Condition(
                Name.LATE_RECORDS,
                "No window or join in " + stores + " drops a record that is late by a rebalance plus " + delay + ".",
                UNKNOWN.because("It finds new partitions later than producers do, so their first records are late."));
    }
}
