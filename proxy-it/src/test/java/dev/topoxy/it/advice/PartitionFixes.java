package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.it.advice.FollowedAdviceIT.Fix;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;

/** The fixes for topics whose numbers of partitions do not fit. {@code GrownInputIT} has those for an input that has grown. */
final class PartitionFixes {

    private static final int OLD = 2;
    private static final int NEW = 4;
    private static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(number -> "key-" + number).toList();

    private final Operator operator;
    private final EndangeredApp app;
    private final String other;
    private final Map<String, String> results = new ConcurrentHashMap<>();

    private PartitionFixes(Operator operator, String protocol) {
        this.operator = operator.withProtocol(protocol);
        app = operator.app;
        other = "other-" + app.name;
    }

    static Map<String, Fix> all() {
        Map<String, Fix> all = new LinkedHashMap<>();
        all.put("unequal_join", operator -> new PartitionFixes(operator, "streams").unequalJoin());
        all.put("other_size", operator -> new PartitionFixes(operator, "classic").otherSizeIsRolledBack());
        all.put(
                "merge_without_idling",
                operator -> new PartitionFixes(operator, "streams").stalledMerge(Map.of("max.task.idle.ms", -1)));
        all.put(
                "merge_with_classic",
                operator -> new PartitionFixes(operator, "streams").stalledMerge(Map.of("group.protocol", "classic")));
        return all;
    }

    private void otherSizeIsRolledBack() throws Exception {
        Function<Integer, Consumer<StreamsBuilder>> withSize = size -> append(stream ->
                stream.repartition(Repartitioned.<String, String>as("keyed").withNumberOfPartitions(size)));
        create(app.input, NEW);
        send(app.input, KEYS, "a");
        app.start(withSize.apply(OLD));
        awaitResults(key -> "a");
        operator.deployAndAwaitFailure(withSize.apply(NEW));
        send(app.input, KEYS, "b");
        operator.awaitProblem("partition_mismatch", "roll it back");

        operator.deploy(withSize.apply(OLD));

        awaitResults(key -> "ab");
    }

    private Consumer<StreamsBuilder> append(UnaryOperator<KStream<String, String>> steps) {
        return builder -> steps.apply(builder.stream(app.input))
                .groupByKey()
                .reduce(String::concat, Materialized.as("all"))
                .toStream()
                .foreach(results::put);
    }

    private void unequalJoin() throws Exception {
        Function<UnaryOperator<KStream<String, String>>, Consumer<StreamsBuilder>> joinAfter =
                steps -> builder -> steps.apply(builder.stream(app.input))
                        .join(builder.<String, String>table(other, Materialized.as("rows")), String::concat)
                        .foreach(results::put);
        create(app.input, NEW);
        create(other, OLD);
        send(other, KEYS, "-row");
        send(app.input, KEYS, "a");
        operator.deployAndAwaitFailure(joinAfter.apply(UnaryOperator.identity()));
        operator.awaitProblem("first start, call `repartition()` before the join");

        operator.deploy(joinAfter.apply(KStream::repartition));

        awaitResults(key -> "a-row");
    }

    private void stalledMerge(Map<String, ?> fix) throws Exception {
        Consumer<StreamsBuilder> merge = builder -> builder.<String, String>stream(app.input)
                .merge(builder.stream(other))
                .foreach((key, value) -> results.merge(key, value, String::concat));
        create(app.input, NEW);
        create(other, OLD);
        send(app.input, KEYS, "a");
        app.start(merge);
        app.awaitCommit(1);
        operator.stop();
        assertThat(results).hasSizeLessThan(KEYS.size());

        app.with(fix).start(merge);

        awaitResults(key -> "a");
    }

    private void create(String topic, int partitions) {
        app.create(new NewTopic(topic, partitions, (short) 1));
    }

    private void send(String topic, List<String> keys, String value) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", app.around.brokers()),
                new StringSerializer(),
                new StringSerializer())) {
            for (String key : keys) {
                producer.send(new ProducerRecord<>(topic, key, value)).get();
            }
        }
    }

    private void awaitResults(UnaryOperator<String> expected) {
        await("the results of " + app.name)
                .untilAsserted(() ->
                        assertThat(results).isEqualTo(KEYS.stream().collect(Collectors.toMap(key -> key, expected))));
    }
}
