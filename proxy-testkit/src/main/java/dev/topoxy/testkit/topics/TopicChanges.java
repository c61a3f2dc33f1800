package dev.topoxy.testkit.topics;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.LOSES_STATE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.STOPS;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.GlobalKTable;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * Topologies, each with two changes of a topic and their outcomes: more partitions, and a deletion. Each input gets every
 * key with the value 1 before the change, and with the value 2 after it. A topology that works writes these records to
 * its output.
 */
public final class TopicChanges {

    /** The partitions of an input before and after the change. */
    static final int BEFORE = 1;

    static final int AFTER = 2;

    /** The output for a key whose state is missing or outdated. */
    static final String WRONG = "wrong";

    private static final String IN = "in";
    private static final String OTHER = "other";
    private static final String CHANGELOG = "seen-changelog";
    private static final JoinWindows WINDOW = JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofSeconds(2));

    public static final List<Case> ALL = List.of(
            new Case(
                    "filter",
                    raise(IN, FINE),
                    delete("out", STOPS),
                    app -> app.in().filter((key, value) -> true)),
            merge("merge"),
            new Case(
                    "twotopics",
                    stall(OTHER),
                    delete(IN, STOPS),
                    app -> app.builder.stream(List.of(app.id + "-in", app.id + "-other"))),
            new Case(
                    "changes",
                    raise(OTHER, FINE),
                    delete(OTHER, STOPS),
                    app -> app.table().toStream()),
            new Case(
                    "reduce",
                    raise(IN, STOPS),
                    delete(CHANGELOG, LOSES_STATE),
                    app -> remember(app.in().groupByKey(), seen())),
            new Case(
                    "unlogged",
                    raise(IN, WRONG_RESULTS),
                    delete(IN, STOPS),
                    app -> remember(app.in().groupByKey(), seen().withLoggingDisabled())),
            new Case(
                    "regroup",
                    raise(IN, STOPS),
                    delete(IN, STOPS),
                    app -> remember(app.in().groupBy((key, value) -> key), Materialized.with(null, null))),
            new Case(
                    "named",
                    raise(IN, STOPS),
                    delete(CHANGELOG, LOSES_STATE),
                    app -> remember(app.in().groupBy((key, value) -> key, Grouped.as("by-key")), seen())),
            new Case(
                    "fixed",
                    raise(IN, FINE),
                    delete(CHANGELOG, LOSES_STATE),
                    app -> remember(
                            app.in()
                                    .repartition(Repartitioned.numberOfPartitions(3))
                                    .groupByKey(),
                            seen())),
            new Case(
                    "unset",
                    raise(IN, UNKNOWN),
                    delete(IN, STOPS),
                    app -> app.in().repartition()),
            new Case(
                    "shuffled",
                    raise("by-key-repartition", STOPS),
                    delete("out", STOPS),
                    app -> app.in().repartition(Repartitioned.as("by-key"))),
            new Case(
                    "tablejoin",
                    raise(IN, STOPS),
                    delete(OTHER, STOPS),
                    app -> app.in().join(app.table(), (value, other) -> other)),
            new Case(
                    "rekeyed",
                    raise(IN, FINE),
                    delete(IN, STOPS),
                    app -> app.rekeyed().join(app.table(), (value, other) -> value)),
            new Case(
                    "rekeyedtable",
                    raise(OTHER, STOPS),
                    delete(OTHER, STOPS),
                    app -> app.rekeyed().leftJoin(app.table(), (value, other) -> value)),
            new Case(
                    "windowjoin",
                    raise(OTHER, STOPS),
                    delete(OTHER, STOPS),
                    app -> app.in().join(app.other(), (value, other) -> value, WINDOW)),
            new Case(
                    "rekeyedwindow",
                    raise(IN, FINE),
                    delete(OTHER, STOPS),
                    app -> app.rekeyed().join(app.other(), (value, other) -> value, WINDOW)),
            new Case(
                    "bothrekeyed",
                    new Change(IN, false, STOPS, FINE),
                    delete(IN, STOPS),
                    app -> app.rekeyed()
                            .join(app.other().selectKey((key, value) -> key), (value, other) -> value, WINDOW)),
            new Case(
                    "foreignkey",
                    raise(OTHER, STOPS),
                    delete(OTHER, STOPS),
                    app -> app.in()
                            .mapValues((key, value) -> key + value)
                            .toTable()
                            .join(
                                    app.table(),
                                    (String value) -> value.substring(0, value.length() - 1),
                                    (value, other) -> other)
                            .toStream()),
            new Case(
                    "lookup",
                    raise(IN, FINE),
                    delete(OTHER, STOPS),
                    app -> app.in().join(app.global(), (key, value) -> key, (value, other) -> value)),
            new Case(
                    "global",
                    raise(OTHER, WRONG_RESULTS),
                    delete(IN, STOPS),
                    app -> app.in()
                            .join(
                                    app.global(),
                                    (key, value) -> key,
                                    (value, other) -> value.compareTo(other) <= 0 ? value : WRONG)),
            new Case(
                    "changelog",
                    raise(CHANGELOG, STOPS),
                    delete("out", STOPS),
                    app -> remember(app.in().groupByKey(), seen())),
            new Case(
                    "sidebranch",
                    raise(IN, STOPS),
                    delete(IN, STOPS),
                    app -> remember(app.other().groupByKey(), seen()).merge(app.in())));

    /** A change of a topic, whose name is given without the application id and the hyphen before it. */
    public record Change(String topic, boolean isDeletion, Outcome withClassic, Outcome withStreams) {}

    public record Case(String name, Change raise, Change delete, Function<App, KStream<String, String>> logic) {

        Topology topology(String id) {
            App app = new App(id, new StreamsBuilder());
            // A description does not name the topic of such a sink.
            logic.apply(app).to((key, value, context) -> id + "-out");
            return app.builder.build();
        }
    }

    /** The inputs of an application. */
    record App(String id, StreamsBuilder builder) {
        KStream<String, String> in() {
            return builder.stream(id + "-in");
        }

        KStream<String, String> rekeyed() {
            return in().selectKey((key, value) -> key);
        }

        KStream<String, String> other() {
            return builder.stream(id + "-other");
        }

        KTable<String, String> table() {
            return builder.table(id + "-other");
        }

        GlobalKTable<String, String> global() {
            return builder.globalTable(id + "-other");
        }
    }

    private TopicChanges() {}

    public static Case merge(String name) {
        return new Case(name, stall(IN), delete(OTHER, STOPS), app -> app.in().merge(app.other()));
    }

    public static Case copy(String name) {
        return new Case(name, raise(IN, FINE), delete(IN, STOPS), App::in);
    }

    /** Returns a version of one application, with a store of the given name. */
    public static Case withStore(String store) {
        return new Case(
                "versions",
                raise(IN, STOPS),
                delete(IN, STOPS),
                app -> remember(app.in().groupByKey(), Materialized.as(store)));
    }

    /** Returns an application that reads every record, but whose store only changes with the first round of them. */
    public static Case withQuietStore() {
        return new Case(
                "quiet",
                raise(IN, STOPS),
                delete(IN, STOPS),
                app -> remember(
                        app.in().filter((key, round) -> round.equals("1")).groupByKey(), seen()));
    }

    private static Change raise(String topic, Outcome outcome) {
        return new Change(topic, false, outcome, outcome);
    }

    private static Change stall(String topic) {
        return new Change(topic, false, FINE, STOPS);
    }

    private static Change delete(String topic, Outcome outcome) {
        return new Change(topic, true, outcome, outcome);
    }

    private static Materialized<String, String, KeyValueStore<Bytes, byte[]>> seen() {
        return Materialized.as("seen");
    }

    /** Keeps the first and the last value of each key. The first must be 1. */
    private static KStream<String, String> remember(
            KGroupedStream<String, String> keys, Materialized<String, String, KeyValueStore<Bytes, byte[]>> store) {
        return keys.reduce((all, next) -> all.charAt(0) + next, store)
                .toStream()
                .mapValues(all -> all.startsWith("1") ? all.substring(all.length() - 1) : WRONG);
    }
}
