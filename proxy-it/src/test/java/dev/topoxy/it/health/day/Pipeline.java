package dev.topoxy.it.health.day;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.ProductionExceptionHandler;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/** The versions of an application's code. Each counts its input in a store, and writes one result for each record. */
enum Pipeline {
    FIRST,
    /** Has a second store and a second output. */
    AUDITED,
    /** Would lose the state of the other versions. */
    RENAMED_STORE,
    /** Manages a quarter of its input. */
    SLOW,
    CACHED,
    /** Makes every fifth result too large for its topic. */
    OVERSIZED;

    /** A value that ends every version. */
    static final String POISON = "poison";

    static final int MAX_MESSAGE_BYTES = 4_000;

    private static final Duration SLOW_LOOKUP = Duration.ofSeconds(4).dividedBy(Feed.RECORDS_PER_SECOND);

    /** Skips the records that the broker rejects. */
    public static final class Skipping implements ProductionExceptionHandler {

        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception error) {
            return Response.resume();
        }

        @Override
        public void configure(Map<String, ?> settings) {}
    }

    static String input(String application) {
        return "in." + application;
    }

    /** Returns the outputs of all versions. */
    static List<String> allOutputs(String application) {
        return AUDITED.outputs(application);
    }

    List<String> outputs(String application) {
        return this == AUDITED ? List.of("out." + application, "audit." + application) : List.of("out." + application);
    }

    List<String> changelogs(String application) {
        return stores().stream()
                .map(store -> application + "-" + store + "-changelog")
                .toList();
    }

    private List<String> stores() {
        return switch (this) {
            case AUDITED -> List.of("totals", "audited");
            case RENAMED_STORE -> List.of("sums");
            default -> List.of("totals");
        };
    }

    /** Returns the settings without which Kafka's clients would do more harm than the code. */
    Map<String, String> settings() {
        return switch (this) {
            // A thread only shuts down when it has processed all that it has polled.
            case SLOW -> Map.of("max.poll.records", "10");
            // The producer can split a batch of a large and a tiny record forever.
            case OVERSIZED -> Map.of("batch.size", "0");
            default -> Map.of();
        };
    }

    Topology topology(String application) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> records = builder.stream(
                input(application),
                Consumed.with(Serdes.String(), Serdes.String()).withName("read"));
        for (String store : stores()) {
            records.groupByKey()
                    .count(Named.as("count-" + store), Materialized.as(Stores.inMemoryKeyValueStore(store)));
        }
        KStream<String, String> results = records.mapValues(this::result, Named.as(name().toLowerCase(Locale.ROOT)));
        for (String output : outputs(application)) {
            results.to(output, Produced.with(Serdes.String(), Serdes.String()).withName("write-" + output));
        }
        return builder.build();
    }

    private String result(String value) {
        if (value.equals(POISON)) {
            throw new IllegalArgumentException(POISON);
        }
        if (this == SLOW) {
            LockSupport.parkNanos(SLOW_LOOKUP.toNanos());
        }
        return this == OVERSIZED ? "x".repeat(Long.parseLong(value) % 5 == 0 ? 2 * MAX_MESSAGE_BYTES : 100) : value;
    }
}
