package dev.topoxy.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/** Produces orders, and compares their number with what the application has counted. */
final class OrderLoad implements AutoCloseable {

    /** As many as there are products, so that all products have the same total. */
    private static final int ORDERS_AT_ONCE = 10;

    private final StreamsApp.Setup setup;
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, Long> totals = new HashMap<>();
    private final AtomicLong produced = new AtomicLong();
    private CompletableFuture<Void> producing = CompletableFuture.completedFuture(null);
    private volatile boolean stopped;

    /** Prepares to produce directly to the brokers. */
    OrderLoad(DeployedApplication application) {
        StreamsApp.Setup all = application.setup();
        setup = new StreamsApp.Setup(all.bootstrap(), all.applicationId(), all.topics(), all.topology(), Map.of());
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        setup.bootstrap(),
                        "group.id",
                        setup.applicationId() + "-totals",
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(setup.topics().totals()));
    }

    /** Produces orders without a pause until they are counted. */
    static OrderLoad start(DeployedApplication application) {
        OrderLoad load = new OrderLoad(application);
        load.producing = CompletableFuture.runAsync(load::produceUntilStopped);
        return load;
    }

    private void produceUntilStopped() {
        // The linger time limits the rate. Each transaction of the application still gets several rounds of orders.
        Map<String, Object> settings = Map.of("bootstrap.servers", setup.bootstrap(), "linger.ms", 20);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            while (!stopped) {
                StreamsApp.produce(producer, setup, ORDERS_AT_ONCE);
                produced.incrementAndGet();
            }
        }
    }

    /** Produces one order of each product. */
    void produce() {
        StreamsApp.produce(setup, ORDERS_AT_ONCE);
        produced.incrementAndGet();
    }

    /** Produces one more order of each product, and waits until the application has counted all orders so far. */
    void awaitProgress() {
        produce();
        long expected = produced.get();
        Awaitility.await("totals from " + expected)
                .atMost(Duration.ofSeconds(90))
                .until(() -> {
                    poll();
                    return totals.size() == ORDERS_AT_ONCE
                            && totals.values().stream().allMatch(total -> total >= expected);
                });
    }

    /** Stops producing, and waits until each order has been counted exactly once. */
    void awaitEachCountedOnce() {
        stopped = true;
        producing.join();
        awaitTotals(produced.get());
        // A total that was too high would have been right for a moment only.
        produce();
        awaitTotals(produced.get());
    }

    private void awaitTotals(long expected) {
        Awaitility.await("totals of " + expected).atMost(Duration.ofSeconds(90)).untilAsserted(() -> {
            poll();
            assertThat(totals)
                    .hasSize(ORDERS_AT_ONCE)
                    .allSatisfy((product, total) -> assertThat(total).isEqualTo(expected));
        });
    }

    private void poll() {
        for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(200))) {
            totals.put(each.key(), Long.valueOf(each.value()));
        }
    }

    @Override
    public void close() {
        stopped = true;
        consumer.close();
    }
}
