import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * Collects the orders of each customer in an invoice. It uses the classic group protocol, like most applications.
 *
 * <p>It has a common bug: invoices are never closed. That of the largest customer soon outgrows the changelog topic,
 * whose limit is low so that this takes seconds instead of months.
 */
public final class Invoices {
    private static final String SERVERS = System.getenv().getOrDefault("BOOTSTRAP_SERVERS", "127.0.0.1:19092");

    private Invoices() {}

    public static void main(String[] args) {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                StreamsConfig.APPLICATION_ID_CONFIG, "invoices",
                StreamsConfig.CLIENT_ID_CONFIG, "invoices-1",
                StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, SERVERS,
                StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, "1000",
                StreamsConfig.STATE_DIR_CONFIG, System.getProperty("java.io.tmpdir") + "/invoices",
                StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class,
                StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class));
        KafkaStreams streams = new KafkaStreams(topology(), settings);
        streams.setStateListener((now, before) -> System.out.println("invoices: " + now));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(Duration.ofSeconds(20))));
        streams.start();
    }

    private static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .groupByKey()
                .reduce(
                        (invoice, product) -> invoice + "\n" + product,
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("items")
                                .withLoggingEnabled(Map.of("max.message.bytes", "32768")))
                .mapValues(invoice -> invoice.lines().count() + " items")
                .toStream()
                .to("billing");
        return builder.build();
    }
}
