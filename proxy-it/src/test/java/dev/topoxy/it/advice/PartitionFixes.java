package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.it.advice.FollowedAdviceIT.Fix;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;

/** The fixes for topics whose numbers of partitions do not fit. {@code GrownInputIT} has those for a count. */
final class PartitionFixes {

    private static final int OLD = 2;
    private static final int NEW = 4;
    private static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(number -> "key-" + number).toList();

    /** The keys that get a new row after the input has grown. */
    private static final List<String> CHANGED = KEYS.subList(0, 12);

    private final Operator operator;
    private final EndangeredApp app;
    private final Admin admin;
    private final String other;
    private final Map<String, String> results = new ConcurrentHashMap<>();

    /** How the producers choose the partition of a key. */
    private ToIntBiFunction<String, Integer> partitioner =
            (key, partitions) -> Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % partitions;

    private PartitionFixes(Operator operator, String protocol) {
        this.operator = operator.withProtocol(protocol);
        app = operator.app;
        admin = app.around.admin();
        other = "other-" + app.name;
    }

    static Map<String, Fix> all() {
        Map<String, Fix> all = new LinkedHashMap<>();
        all.put("optimized_table", operator -> new PartitionFixes(operator, "classic").optimizedTable());
        for (String protocol : List.of("classic", "streams")) {
            all.put("grown_table_" + protocol, operator -> new PartitionFixes(operator, protocol).grownTable());
        }
        all.put("other_partitioner", operator -> new PartitionFixes(operator, "streams").otherPartitioner());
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

    private void grownTable() throws Exception {
        joinTablesAndGrow(true);

        operator.deploy(tableJoin(this::repartitionedTable));

        assertAllRowsAreCurrent();
    }

    /** The table has no changelog, and the instance hangs. */
    private void optimizedTable() throws Exception {
        app.with(Map.of("topology.optimization", "all", "main.consumer.metadata.max.age.ms", 2_000));
        joinTablesAndGrow(false);
        operator.awaitProblem(other + " has 2 partitions for 4 tasks", "#an-input-has-grown");

        operator.deploy(tableJoin(this::repartitionedTable));
        operator.rebuild(app.input, other);
        app.start(tableJoin(this::repartitionedTable));
        awaitNoLag(app.input);
        send(app.input, CHANGED, "new");

        assertAllRowsAreCurrent();
    }

    private void joinTablesAndGrow(boolean stops) throws Exception {
        create(app.input, OLD);
        create(other, OLD);
        send(app.input, KEYS, "old");
        send(other, KEYS, "-1");
        app.start(tableJoin(builder -> builder.table(app.input, Materialized.as("rows"))));
        awaitResults(key -> "old-1");
        awaitNoLag(app.input);
        if (stops) {
            operator.stop();
        }
        grow();
        send(app.input, CHANGED, "new");
    }

    private KTable<String, String> repartitionedTable(StreamsBuilder builder) {
        return builder.<String, String>stream(app.input)
                .repartition(Repartitioned.numberOfPartitions(OLD))
                .toTable(Materialized.as("rows"));
    }

    private Consumer<StreamsBuilder> tableJoin(Function<StreamsBuilder, KTable<String, String>> table) {
        return builder -> table.apply(builder)
                .join(builder.<String, String>table(other, Materialized.as("others")), String::concat)
                .toStream()
                .foreach(results::put);
    }

    private void assertAllRowsAreCurrent() throws Exception {
        send(other, KEYS, "-2");
        awaitResults(key -> CHANGED.contains(key) ? "new-2" : "old-2");
    }

    /** The producers partition as librdkafka does by default. */
    @SuppressWarnings("removal") // A lambda can only implement the deprecated method.
    private void otherPartitioner() throws Exception {
        partitioner = (key, partitions) -> {
            CRC32 checksum = new CRC32();
            checksum.update(key.getBytes(UTF_8));
            return (int) (checksum.getValue() % partitions);
        };
        create(app.input, OLD);
        send(app.input, KEYS, "a");
        app.start(append(UnaryOperator.identity()));
        awaitResults(key -> "a");
        operator.stop();
        grow();
        send(app.input, KEYS, "b");

        operator.deploy(append(stream -> stream.repartition(Repartitioned.<String, String>numberOfPartitions(OLD)
                .withStreamPartitioner((topic, key, value, partitions) ->
                        Optional.of(Set.of(partitioner.applyAsInt(key, partitions)))))));

        awaitResults(key -> "ab");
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
        operator.awaitProblem("Call `repartition()` before the join");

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

    private void grow() throws Exception {
        admin.createPartitions(Map.of(app.input, NewPartitions.increaseTo(NEW)))
                .all()
                .get();
        await("the new partitions").until(() -> end(new TopicPartition(app.input, NEW - 1)) == 0);
    }

    /** A new producer knows the topic's current partitions. */
    private void send(String topic, List<String> keys, String value) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", app.around.brokers()),
                new StringSerializer(),
                new StringSerializer())) {
            int partitions = producer.partitionsFor(topic).size();
            for (String key : keys) {
                producer.send(new ProducerRecord<>(topic, partitioner.applyAsInt(key, partitions), key, value))
                        .get();
            }
        }
    }

    private long end(TopicPartition partition) throws Exception {
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private void awaitNoLag(String topic) {
        await("no lag in " + topic).untilAsserted(() -> {
            var commits = admin.listConsumerGroupOffsets(app.name)
                    .partitionsToOffsetAndMetadata()
                    .get();
            for (var each : admin.describeTopics(List.of(topic))
                    .allTopicNames()
                    .get()
                    .values()
                    .iterator()
                    .next()
                    .partitions()) {
                TopicPartition partition = new TopicPartition(topic, each.partition());
                assertThat(commits.getOrDefault(partition, new OffsetAndMetadata(0))
                                .offset())
                        .isEqualTo(end(partition));
            }
        });
    }

    private void awaitResults(UnaryOperator<String> expected) {
        await("the results of " + app.name)
                .untilAsserted(() ->
                        assertThat(results).isEqualTo(KEYS.stream().collect(Collectors.toMap(key -> key, expected))));
    }
}
