package dev.topoxy.tools.bench;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;

/**
 * Makes the producers of a workload part of a running application, so that Topoxy watches them as it does a real one.
 * The application's consumer waits for an empty topic.
 */
final class BenchApplication implements AutoCloseable {

    /** The client id of a stream thread's producer. */
    static final String PRODUCER = "bench-StreamThread-1-producer";

    private final Testbed testbed;
    private final BenchRoute route;
    private final CompletableFuture<Void> polling;
    private volatile boolean assigned;
    private volatile boolean closed;

    private BenchApplication(Testbed testbed, BenchRoute route, String input) {
        this.testbed = testbed;
        this.route = route;
        polling = CompletableFuture.runAsync(() -> poll(input), MeasuredApplication.NEW_THREAD);
    }

    /** Creates the topic that the application reads while it runs a workload. */
    static void prepare(Testbed testbed, Workload workload) {
        testbed.cluster().createTopics(1, input(workload));
    }

    private static String input(Workload workload) {
        return "bench-input-of-" + workload.name();
    }

    /** Joins a group as the same stream thread's consumer. */
    static BenchApplication start(Testbed testbed, Workload workload, BenchRoute route) {
        BenchApplication application = new BenchApplication(testbed, route, input(workload));
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> application.assigned);
        return application;
    }

    /** Each route has its own group, so that several can run at once. */
    private String group() {
        return "bench-application-" + route.name().replaceAll("\\W+", "-");
    }

    private void poll(String input) {
        Map<String, Object> settings = new HashMap<>(route.clientProperties());
        settings.put("bootstrap.servers", route.bootstrap());
        settings.put("client.id", "bench-StreamThread-1-consumer");
        settings.put("group.id", group());
        settings.put("group.protocol", "consumer");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(input));
            while (!closed) {
                consumer.poll(Duration.ofMillis(200));
                assigned = !consumer.assignment().isEmpty();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        polling.join();
        testbed.deleteGroup(route, group());
    }
}
