package dev.topoxy.it.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.testkit.harness.StreamsInstance;
import dev.topoxy.testkit.streams.DeployedApplication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.processor.FailOnInvalidTimestamp;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/**
 * An application of {@link GrownInputIT}, and the producer of its input. In each round, the producer sends the round's
 * number for each key, and once without a key. The application lists these numbers by key, so its results show each
 * record that was lost, repeated, overtaken or processed in another task.
 *
 * <p>The producer writes keys as {@code {"id": 7}}, and the application's serde writes them back without the space.
 */
final class GrownApplication implements AutoCloseable {

    static final int OLD_PARTITIONS = 4;

    private static final int KEYS = 16;
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Serde<JsonNode> JSON = Serdes.serdeFrom(
            (topic, key) -> key == null ? null : key.toString().getBytes(UTF_8),
            (topic, bytes) -> bytes == null ? null : parse(bytes));

    private static final String COPY = """
            builder.stream("%s", Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())
                    .withTimestampExtractor(new FailOnInvalidTimestamp()))
                .to("%s", Produced.with(Serdes.ByteArray(), Serdes.ByteArray()));
            """;
    private static final Pattern SINK = Pattern.compile("\\.to\\(\"([^\"]+)\"");
    private static final Pattern FIXED_SIZE = Pattern.compile(
            "\\.repartition\\(Repartitioned\\.<K, V>as\\(\"([^\"]+)\"\\)\\.withNumberOfPartitions\\((\\d+)\\)\\)");

    /** The keys of the application's state. */
    enum StateKeys {
        OF_THE_INPUT,
        NEW
    }

    final String id;
    final String input;
    final Map<String, Object> settings = new HashMap<>(StreamsInstance.STRING_SERDES);

    private final StateKeys stateKeys;
    private final Map<Integer, String> results = new ConcurrentHashMap<>();
    private final Set<Integer> roundsWithoutKey = ConcurrentHashMap.newKeySet();

    private Optional<String> copy = Optional.empty();
    private Optional<Repartitioned<String, String>> fixedSize = Optional.empty();
    private Optional<StreamsInstance> instance = Optional.empty();

    // Guarded by this.
    private int rounds;
    private int partitionsOfProducer;

    GrownApplication(String id, String protocol, StateKeys stateKeys, String proxy) {
        this.id = id;
        this.stateKeys = stateKeys;
        input = "in." + id;
        settings.put("application.id", id);
        settings.put("bootstrap.servers", proxy);
        settings.put("group.protocol", protocol);
        // Otherwise, an instance that dies repeats the records since its last commit.
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("producer.transaction.timeout.ms", 60_000);
        settings.put("commit.interval.ms", 2_000);
        settings.put("poll.ms", 500);
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put("enable.metrics.push", false);
    }

    private static JsonNode parse(byte[] key) {
        try {
            return MAPPER.readTree(key);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<JsonNode, String> records = builder.stream(copy.orElse(input), Consumed.with(JSON, Serdes.String()));
        records.filter((key, round) -> key == null)
                .foreach((key, round) -> roundsWithoutKey.add(Integer.valueOf(round)));
        KStream<JsonNode, String> keyed = records.filter((key, round) -> key != null);
        if (stateKeys == StateKeys.OF_THE_INPUT) {
            keyed.groupByKey()
                    .reduce(GrownApplication::append)
                    .toStream()
                    .foreach((key, all) -> results.put(key.path("id").asInt(), all));
        } else {
            groupByNewKey(keyed)
                    .reduce(GrownApplication::append, Materialized.as("rounds"))
                    .toStream()
                    .foreach((key, all) -> results.put(Integer.valueOf(key), all));
        }
        copy.ifPresent(topic -> builder.stream(
                        input,
                        Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())
                                .withTimestampExtractor(new FailOnInvalidTimestamp()))
                .to(topic, Produced.with(Serdes.ByteArray(), Serdes.ByteArray())));
        return builder.build();
    }

    private KGroupedStream<String, String> groupByNewKey(KStream<JsonNode, String> records) {
        KStream<String, String> rekeyed =
                records.selectKey((key, round) -> key.path("id").asText());
        return fixedSize
                .map(size -> rekeyed.repartition(size).groupByKey())
                .orElseGet(() -> rekeyed.groupByKey(Grouped.as("by-id")));
    }

    private static String append(String all, String round) {
        return all + " " + round;
    }

    /** Adds the code of the step that deploys the copy. */
    void addCopy(String code) {
        Matcher sink = SINK.matcher(code);
        assertThat(sink.find()).as(code).isTrue();
        assertThat(code).isEqualToIgnoringWhitespace(COPY.formatted(input, sink.group(1)));
        copy = Optional.of(sink.group(1));
    }

    /** Adds the code of the step that fixes the size of the repartition topic. */
    void fixSize(String code) {
        Matcher line = FIXED_SIZE.matcher(code);
        assertThat(line.matches()).as(code).isTrue();
        fixedSize = Optional.of(Repartitioned.<String, String>as(line.group(1))
                .withNumberOfPartitions(Integer.parseInt(line.group(2))));
    }

    Optional<String> copy() {
        return copy;
    }

    /** Starts an instance without local state. */
    void start() {
        StreamsInstance started = new StreamsInstance(
                topology(),
                settings,
                e -> (e + " " + e.getCause()).matches("(?s)" + DeployedApplication.KAFKA_BUGS)
                        ? StreamThreadExceptionResponse.REPLACE_THREAD
                        : StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
        instance = Optional.of(started);
        started.streams().start();
    }

    boolean isStarted() {
        return instance.isPresent();
    }

    boolean hasRun() {
        return instance.filter(StreamsInstance::hasReportedRunning).isPresent();
    }

    Optional<Throwable> failure() {
        return instance.flatMap(StreamsInstance::failure);
    }

    void stop() {
        instance.ifPresent(running -> {
            var unused = running.streams()
                    .close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                            .withTimeout(Duration.ofSeconds(30)));
            running.close();
        });
        instance = Optional.empty();
    }

    /** Lets the producer send, as Java's does while it knows of this many partitions. */
    synchronized void produceTo(int partitions) {
        partitionsOfProducer = partitions;
    }

    void stopProducer() {
        produceTo(0);
    }

    synchronized boolean isProducing() {
        return partitionsOfProducer > 0;
    }

    synchronized void produceRound(Producer<String, String> producer) {
        if (!isProducing()) {
            return;
        }
        String round = Integer.toString(rounds);
        for (int key = 0; key < KEYS; key++) {
            producer.send(new ProducerRecord<>(input, partitionOf(key, partitionsOfProducer), asJson(key), round));
        }
        producer.send(new ProducerRecord<>(input, rounds % partitionsOfProducer, null, round));
        producer.flush();
        rounds++;
    }

    private static String asJson(int key) {
        return "{\"id\": " + key + "}";
    }

    static int partitionOf(int key, int partitions) {
        return Utils.toPositive(Utils.murmur2(asJson(key).getBytes(UTF_8))) % partitions;
    }

    synchronized int rounds() {
        return rounds;
    }

    /** Returns the results of an application that has processed each record once, and in order. */
    Map<Integer, List<Integer>> expectedResults() {
        List<Integer> all = IntStream.range(0, rounds()).boxed().toList();
        return IntStream.range(0, KEYS).boxed().collect(Collectors.toMap(key -> key, key -> all));
    }

    /** Returns the rounds in the state of each key, in the order in which they were processed. */
    Map<Integer, List<Integer>> results() {
        return results.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        each -> Stream.of(each.getValue().split(" "))
                                .map(Integer::valueOf)
                                .toList()));
    }

    /** Returns the keys for which a count or sum would be wrong. For those, the order does not matter. */
    List<Integer> keysWithWrongSums() {
        Map<Integer, List<Integer>> actual = results();
        return expectedResults().entrySet().stream()
                .filter(expected -> !actual.getOrDefault(expected.getKey(), List.of()).stream()
                        .sorted()
                        .toList()
                        .equals(expected.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    Set<Integer> roundsWithoutKey() {
        return Set.copyOf(roundsWithoutKey);
    }

    @Override
    public void close() {
        stopProducer();
        stop();
    }
}
