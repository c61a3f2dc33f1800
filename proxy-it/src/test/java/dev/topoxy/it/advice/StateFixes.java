package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.it.advice.FollowedAdviceIT.Fix;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.testkit.process.Cleanup;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.FailOnInvalidTimestamp;
import org.apache.kafka.streams.processor.TimestampExtractor;

/** The fixes that move offsets, or rebuild, delete or bring back state. The stores append each value to the earlier ones. */
final class StateFixes {

    /** The name of an unnamed store that follows the source. */
    private static final String FIRST_STORE = "KSTREAM-REDUCE-STATE-STORE-0000000001";

    private final Operator operator;
    private final EndangeredApp app;

    private StateFixes(Operator operator, String protocol) {
        this.operator = operator.withProtocol(protocol);
        app = operator.app;
        app.create(app.input, app.output);
    }

    static Map<String, Fix> all() {
        Map<String, Fix> all = new LinkedHashMap<>();
        all.put("saved_offsets_classic", operator -> new StateFixes(operator, "classic").savedOffsetsOfClassicGroup());
        all.put("saved_offsets_streams", operator -> new StateFixes(operator, "streams").savedOffsetsOfInputs());
        all.put("saved_offsets_manual", operator -> new StateFixes(operator, "streams").savedOffsetsOfAllTopics());
        all.put(
                "saved_offsets_manual_classic",
                operator -> new StateFixes(operator, "classic").savedOffsetsOfAllTopics());
        all.put("skipped_records", operator -> new StateFixes(operator, "classic").skippedRecords());
        all.put("repeated_records", operator -> new StateFixes(operator, "classic").repeatedRecords());
        all.put("own_topic", operator -> new StateFixes(operator, "streams").rebuildWithOwnTopic());
        all.put("future_timestamp", operator -> new StateFixes(operator, "classic").futureTimestamp());
        all.put("previous_version", operator -> new StateFixes(operator, "classic").previousVersion());
        all.put("old_name", operator -> new StateFixes(operator, "classic").oldName());
        all.put("reused_name", operator -> new StateFixes(operator, "classic").reusedName());
        all.put("left_records", operator -> new StateFixes(operator, "classic").leftRecords());
        all.put("returns_with_gap", operator -> new StateFixes(operator, "streams").returnsWithGap());
        all.put("returns_empty", operator -> new StateFixes(operator, "streams").returnsEmpty());
        all.put("returns_complete", operator -> new StateFixes(operator, "streams").returnsComplete());
        all.put("other_global_topic", operator -> new StateFixes(operator, "streams").otherGlobalTopic());
        return all;
    }

    private void savedOffsetsOfClassicGroup() throws Exception {
        assertOffsetsAreRestored(
                this::appendByNewKey,
                () -> operator.paste(ShellCommand.SHOW_OFFSETS.with(app.name).orElseThrow()));
    }

    private void savedOffsetsOfInputs() throws Exception {
        assertOffsetsAreRestored(
                Losses.append(app, "all"),
                () -> operator.paste(
                        ShellCommand.SHOW_STREAMS_OFFSETS.with(app.name).orElseThrow()));
    }

    private void savedOffsetsOfAllTopics() throws Exception {
        assertOffsetsAreRestored(this::appendByNewKey, () -> operator.exportOffsets(app.name + "-keyed-repartition"));
    }

    /** Without the offsets of its repartition topic, this store would get records twice. */
    private void appendByNewKey(StreamsBuilder builder) {
        builder.<String, String>stream(app.input)
                .groupBy((key, value) -> "all", Grouped.as("keyed"))
                .reduce(String::concat, Materialized.as("all"))
                .toStream()
                .to(app.output);
    }

    private void assertOffsetsAreRestored(Consumer<StreamsBuilder> topology, Callable<String> print) throws Exception {
        run(topology, "a", "a");
        operator.stop();
        List<String> saved = Pattern.compile("(\\S+)[ ,]+(0)[ ,]+(\\d+)")
                .matcher(print.call())
                .results()
                .map(row -> row.group(1) + "," + row.group(2) + "," + row.group(3))
                .toList();
        deleteGroup();

        operator.moveOffsets(saved);

        run(topology, "b", "ab");
    }

    private void skippedRecords() throws Exception {
        app.send("a");
        app.with(Map.of("consumer.auto.offset.reset", "latest")).start(Losses.copy(app));
        await("a later record").until(() -> {
            app.send("b");
            return app.committed(app.input) > 1;
        });
        assertThat(app.read(app.output)).doesNotContain("a");

        operator.moveOffsets(List.of(app.input + ",0,0"));

        run(Losses.copy(app), "c", "c");
        assertThat(app.read(app.output)).endsWith(app.read(app.input).toArray(String[]::new));
    }

    private void repeatedRecords() throws Exception {
        operator.withLocalState();
        run(Losses.append(app, "all"), "a", "a");
        operator.stop();
        deleteGroup();
        run(Losses.append(app, "all"), "b", "aab");

        operator.rebuild(app.input);

        run(Losses.append(app, "all"), "c", "abc");
    }

    private void rebuildWithOwnTopic() throws Exception {
        String own = "own-" + app.name;
        Consumer<StreamsBuilder> topology = builder -> {
            builder.stream(app.input).to(own);
            append(builder.stream(own), "all").to(app.output);
        };
        app.create(own);
        run(topology, "a", "a");

        operator.rebuild(app.input);
        operator.moveOffsets(List.of(own + ",0," + app.end(own)));

        run(topology, "b", "ab");
    }

    private void futureTimestamp() throws Exception {
        Instant time = Instant.now().truncatedTo(ChronoUnit.MINUTES);
        app.send(app.input, "key", "a", time);
        app.send(app.input, "key", "b", time.plus(Duration.ofMinutes(30)));
        app.send(app.input, "key", "c", time);
        app.start(perMinute(new FailOnInvalidTimestamp()));
        app.awaitCommit(3);
        assertThat(app.read(app.output)).noneMatch(window -> window.contains("c"));

        operator.rebuild(app.input);
        app.start(perMinute((record, streamTime) ->
                record.timestamp() > System.currentTimeMillis() ? streamTime : record.timestamp()));

        operator.awaitLastOutput("abc");
    }

    private Consumer<StreamsBuilder> perMinute(TimestampExtractor timestamps) {
        return builder -> builder.stream(app.input, Consumed.<String, String>with(timestamps))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .reduce(String::concat, Materialized.as("all"))
                .toStream((window, value) -> window.key())
                .to(app.output);
    }

    private void previousVersion() throws Exception {
        shiftTheName();

        run(unnamed(UnaryOperator.identity()), "c", "ac");
    }

    private void oldName() throws Exception {
        shiftTheName();

        run(builder -> append(filter(builder.stream(app.input)), FIRST_STORE).to(app.output), "c", "ac");
    }

    private void shiftTheName() throws Exception {
        operator.withLocalState();
        run(unnamed(UnaryOperator.identity()), "a", "a");
        run(unnamed(StateFixes::filter), "b", "b");
    }

    /** Three filters take as many numbers as lie between the stores, so the first store gets the name of the second. */
    private void reusedName() throws Exception {
        run(twoStores(UnaryOperator.identity()), "a", "A");
        run(twoStores(stream -> filter(filter(filter(stream)))), "b", "B");
        run(twoStores(UnaryOperator.identity()), "c", "AbC");

        operator.rebuild(app.input);

        run(twoStores(UnaryOperator.identity()), "d", "ABCD");
    }

    private Consumer<StreamsBuilder> twoStores(UnaryOperator<KStream<String, String>> steps) {
        return builder -> {
            KStream<String, String> values = steps.apply(builder.stream(app.input));
            values.groupByKey().reduce(String::concat);
            values.mapValues(value -> value.toUpperCase(Locale.ROOT))
                    .groupByKey()
                    .reduce(String::concat)
                    .toStream()
                    .to(app.output);
        };
    }

    private void leftRecords() throws Exception {
        Consumer<StreamsBuilder> previous =
                builder -> builder.stream(app.input).repartition().to(app.output);
        run(previous, "a", "a");
        operator.stop();
        app.send(app.name + "-KSTREAM-REPARTITION-0000000001-repartition", "key", "waiting", Instant.now());
        run(builder -> filter(builder.stream(app.input)).repartition().to(app.output), "b", "b");

        operator.deploy(previous);

        operator.awaitLastOutput("waiting");
        assertThat(app.read(app.output)).containsExactly("a", "b", "waiting");
    }

    private void returnsWithGap() throws Exception {
        removeTheStore();

        run(Losses.append(app, "all"), "c", "ac");
    }

    private void returnsEmpty() throws Exception {
        removeTheStore();
        operator.stop();

        operator.run("kafka-topics.sh --delete --topic " + app.name + "-all-changelog");
        operator.deleteLocalState();

        run(Losses.append(app, "all"), "c", "c");
    }

    private void returnsComplete() throws Exception {
        removeTheStore();

        operator.deploy(Losses.append(app, "all"));
        operator.rebuild(app.input);

        run(Losses.append(app, "all"), "c", "abc");
    }

    private void removeTheStore() throws Exception {
        operator.withLocalState();
        run(Losses.append(app, "all"), "a", "a");
        run(Losses.copy(app), "b", "b");
    }

    private void otherGlobalTopic() throws Exception {
        String oldTopic = "old-" + app.name;
        String newTopic = "new-" + app.name;
        operator.withLocalState();
        app.create(oldTopic, newTopic);
        app.send(oldTopic, "key", "-old", Instant.now());
        app.send(newTopic, "other key", "-new", Instant.now());
        run(lookUp(oldTopic), "a", "a-old");
        run(lookUp(newTopic), "b", "b-old");
        operator.stop();

        Cleanup.delete(operator.localState().resolve("global"));

        run(lookUp(newTopic), "c", "cnull");
        app.send(app.input, "other key", "d", Instant.now());
        operator.awaitLastOutput("d-new");
    }

    private Consumer<StreamsBuilder> lookUp(String topic) {
        return builder -> builder.<String, String>stream(app.input)
                .leftJoin(
                        builder.<String, String>globalTable(topic, Materialized.as("rows")),
                        (key, value) -> key,
                        (value, row) -> value + row)
                .to(app.output);
    }

    private Consumer<StreamsBuilder> unnamed(UnaryOperator<KStream<String, String>> steps) {
        return builder -> steps.apply(builder.stream(app.input))
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .to(app.output);
    }

    private static KStream<String, String> append(KStream<String, String> values, String store) {
        return values.groupByKey()
                .reduce(String::concat, Materialized.as(store))
                .toStream();
    }

    private static KStream<String, String> filter(KStream<String, String> values) {
        return values.filter((key, value) -> true);
    }

    /** Deploys a version, sends a value, and waits for the result. */
    private void run(Consumer<StreamsBuilder> version, String value, String result) throws Exception {
        operator.deploy(version);
        app.send(value);
        operator.awaitLastOutput(result);
    }

    /** Does what the brokers do when all offsets of a group have expired. */
    private void deleteGroup() throws Exception {
        app.around.admin().deleteConsumerGroups(List.of(app.name)).all().get();
    }
}
