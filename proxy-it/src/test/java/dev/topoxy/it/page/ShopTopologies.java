package dev.topoxy.it.page;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Branched;
import org.apache.kafka.streams.kstream.GlobalKTable;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;

/** Topologies of the applications of a shop. The default serdes are those of strings. */
public final class ShopTopologies {

    /** The topics that a producer fills. */
    public static final List<String> INPUTS = List.of("orders", "payments", "customers", "clicks", "geo");

    public static final List<String> OUTPUTS = List.of(
            "enriched-orders",
            "orders-dlq",
            "region-counts",
            "minute-aggregates",
            "customers-clean",
            "click-report",
            "suspected-fraud",
            "invoices",
            "scores",
            "crm",
            "dashboard",
            "visits",
            "bookings");

    /** The customer with most of the payments. */
    static final String BEST_CUSTOMER = "customer-7";

    private static final Duration JOIN_WINDOW = Duration.ofMillis(20);

    /** Long enough for records of an application that falls behind. */
    private static final Duration GRACE = Duration.ofHours(1);

    private ShopTopologies() {}

    /**
     * Joins orders with customers and payments, and counts them.
     *
     * @param checksFraud whether the topology has one more output, which brokers accept as the same topology
     */
    public static Topology shop(boolean checksFraud) {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> customers = builder.table("customers", Materialized.as("customers-store"));
        Map<String, KStream<String, String>> routes = builder.<String, String>stream("orders")
                .filter((customer, order) -> !order.isEmpty())
                .mapValues(String::strip)
                .peek((customer, order) -> {})
                .split(Named.as("route-"))
                .branch((customer, order) -> order.startsWith("us"), Branched.as("us"))
                .branch((customer, order) -> order.startsWith("eu"), Branched.as("eu"))
                .defaultBranch(Branched.as("other"));
        Objects.requireNonNull(routes.get("route-other")).to("orders-dlq");
        KStream<String, String> payments =
                builder.<String, String>stream("payments").peek((customer, payment) -> {}, Named.as("check-payment"));
        KStream<String, String> paid = Objects.requireNonNull(routes.get("route-us"))
                .selectKey((customer, order) -> customer)
                .filter((customer, order) -> order.length() > 2)
                .leftJoin(customers, ShopTopologies::join)
                .merge(Objects.requireNonNull(routes.get("route-eu")).leftJoin(customers, ShopTopologies::join))
                .join(
                        payments,
                        ShopTopologies::join,
                        JoinWindows.ofTimeDifferenceAndGrace(JOIN_WINDOW, GRACE),
                        StreamJoined.as("order-payment"));
        paid.mapValues(order -> order + ";paid").to("enriched-orders");
        paid.groupBy((customer, order) -> order.substring(0, 2), Grouped.as("counts-by-region"))
                .count(Materialized.as("counts-by-region"))
                .toStream()
                .mapValues(Object::toString)
                .to("region-counts", Produced.with(Serdes.String(), Serdes.String()));
        paid.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), GRACE))
                .aggregate(() -> "", (customer, order, latest) -> order, Materialized.as("minute-agg"))
                .toStream()
                .map((window, order) -> KeyValue.pair(window.key(), order))
                .filter((customer, order) -> order != null)
                .to("minute-aggregates", Produced.with(Serdes.String(), Serdes.String()));
        customers.mapValues(customer -> customer).toStream().to("customers-clean");
        addClicks(builder);
        if (checksFraud) {
            paid.filter((customer, order) -> order.endsWith("0"), Named.as("fraud-check"))
                    .to("suspected-fraud", Produced.<String, String>as("suspects"));
        }
        return builder.build();
    }

    private static void addClicks(StreamsBuilder builder) {
        GlobalKTable<String, String> places = builder.globalTable("geo", Materialized.as("geo-store"));
        builder.<String, String>stream("clicks")
                .leftJoin(places, (customer, page) -> page, ShopTopologies::join)
                .filter((customer, page) -> !page.isEmpty())
                .flatMapValues(page -> List.of(page))
                .groupBy((customer, page) -> page, Grouped.as("clicks-rep"))
                .reduce((first, last) -> last, Materialized.as("clicks-reduced"))
                .toStream()
                .to("click-report");
    }

    private static String join(String left, String right) {
        return left + ";" + right;
    }

    /** Counts clicks in four stores with generated names, which a filter before them renumbers. */
    public static Topology tallies(boolean filters) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> all = builder.stream("clicks");
        KStream<String, String> clicks = filters ? all.filter((customer, page) -> !page.isEmpty()) : all;
        for (int i = 0; i < 4; i++) {
            clicks.groupByKey().count();
        }
        return builder.build();
    }

    /** Copies one topic to another. */
    public static Topology copy(String from, String to) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(from).mapValues(value -> value).to(to);
        return builder.build();
    }

    /** Copies one topic to another, whose name the description lacks. */
    static Topology route(String from, String to) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(from).mapValues(value -> value).to((key, value, context) -> to);
        return builder.build();
    }

    /** Copies the paid orders of one topic to another. Brokers accept it as the same topology as {@link #copy}. */
    static Topology copyPaid(String from, String to) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(from)
                .filter((customer, order) -> order.endsWith("paid"), Named.as("only-paid"))
                .mapValues(value -> value)
                .to(to);
        return builder.build();
    }
}
