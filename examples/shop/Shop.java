import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;

/**
 * Checks the payment of each order, adds the customer's country, and counts the orders of each product.
 *
 * <p>Run it with {@code java Shop.java 1}. Version 2 checks payments faster and also counts the orders of each country.
 */
public final class Shop {
    private static final String SERVERS = System.getenv().getOrDefault("BOOTSTRAP_SERVERS", "127.0.0.1:19092");

    private Shop() {}

    public static void main(String[] args) {
        int version = args.length == 0 ? 1 : Integer.parseInt(args[0]);
        Properties settings = new Properties();
        settings.putAll(Map.of(
                StreamsConfig.APPLICATION_ID_CONFIG, "shop",
                StreamsConfig.CLIENT_ID_CONFIG, "shop-v" + version,
                StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, SERVERS,
                StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams",
                StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, "1000",
                StreamsConfig.NUM_STREAM_THREADS_CONFIG, "2",
                StreamsConfig.STATE_DIR_CONFIG, System.getProperty("java.io.tmpdir") + "/shop-" + version,
                StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class,
                StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class));
        // A consumer learns its lag with each fetch. A full megabyte of orders would keep version 1 busy for a minute.
        settings.put("max.partition.fetch.bytes", "16384");
        KafkaStreams streams = new KafkaStreams(topology(version), settings);
        streams.setStateListener((now, before) -> System.out.println("shop, version " + version + ": " + now));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(Duration.ofSeconds(20))));
        streams.start();
    }

    private static Topology topology(int version) {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> countries = builder.table("customers", Materialized.as("countries"));
        KStream<String, String> sales = builder.<String, String>stream("orders")
                .filter((customer, product) -> isPaid(version), Named.as("check-payment"))
                .leftJoin(countries, (product, country) -> product + " to " + country);
        sales.to("sales");
        sales.groupBy((customer, sale) -> sale.replaceAll(" to .*", ""), Grouped.as("by-product"))
                .count(Materialized.as("orders-per-product"))
                .toStream()
                .mapValues(Object::toString)
                .to("product-ranking");
        if (version > 1) {
            sales.groupBy((customer, sale) -> sale.replaceAll(".* to ", ""), Grouped.as("by-country"))
                    .count(Materialized.as("orders-per-country"))
                    .toStream()
                    .mapValues(Object::toString)
                    .to("country-ranking");
        }
        return builder.build();
    }

    /** Takes 2 ms in version 1. That is too slow for the partition with the largest customer. */
    private static boolean isPaid(int version) {
        if (version == 1) {
            LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
        }
        return true;
    }
}
