package dev.topoxy.it.page;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.proxy.ProxyConfigFile;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.Topology;

/** The applications of a shop with constant load, behind a proxy that serves the web page. */
public final class RunningShop implements AutoCloseable {

    /** Name of the cluster with the applications. A second cluster, "empty", has none. */
    static final String CLUSTER = "prod-eu";

    private static final int PARTITIONS = 4;
    private static final int TICK_MS = 100;

    private final ProxyProcess proxy;
    private final String page;
    private final List<StreamsApp> applications = new CopyOnWriteArrayList<>();
    private final KafkaProducer<String, String> producer;
    private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService consumers = Executors.newCachedThreadPool();
    private final Random random = new Random(1);

    private RunningShop(KafkaCluster cluster, ProxyProcess proxy, String page) {
        this.proxy = proxy;
        this.page = page;
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    /**
     * Creates the topics and starts the proxy and the load.
     *
     * @param recordsPerTick number of payments in a tenth of a second; the other topics get fewer records
     */
    public static RunningShop open(KafkaCluster cluster, Path directory, int recordsPerTick) throws IOException {
        cluster.createTopics(PARTITIONS, ShopTopologies.INPUTS.toArray(String[]::new));
        cluster.createTopics(PARTITIONS, ShopTopologies.OUTPUTS.toArray(String[]::new));
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String admin = "127.0.0.1:" + FreePorts.consecutive(1);
        Path config = Files.writeString(
                directory.resolve("topoxy.yaml"),
                "clusters:\n" + cluster(CLUSTER, cluster.bootstrap(), listen, directory)
                        + cluster(
                                "empty",
                                cluster.bootstrap(),
                                "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS),
                                directory)
                        + "admin:\n  publish: anyone\n  listen: " + admin + "\n");
        ProxyProcess proxy = ProxyProcess.withConfig(config, listen, directory.resolve("proxy.log"));
        RunningShop shop = new RunningShop(cluster, proxy, "http://" + admin + "/");
        shop.load.scheduleAtFixedRate(() -> shop.produce(recordsPerTick), 0, TICK_MS, TimeUnit.MILLISECONDS);
        return shop;
    }

    private static String cluster(String name, String bootstrapServers, String listen, Path directory) {
        return "  - name: " + name + "\n    bootstrap.servers: " + bootstrapServers + "\n    listen: " + listen
                + "\n    topology.changes: allow\n    topology.changes.groups: {tallies: allow-safe}"
                + "\n    " + ProxyConfigFile.fileStore(directory.resolve(name))
                + "\n    telemetry:\n      interval.ms: 1000\n      accept.rocksdb.crash.risk: true\n";
    }

    private void produce(int records) {
        for (int i = 0; i < records; i++) {
            String customer = "customer-" + random.nextInt(100);
            send("payments", i % 2 == 0 ? ShopTopologies.BEST_CUSTOMER : customer, "card-" + i);
            if (i % 2 == 0) {
                String region = List.of("us", "eu", "us", "eu", "??").get(random.nextInt(5));
                send("orders", customer, region + ";product-" + random.nextInt(50));
            }
            if (i % 4 == 0) {
                send("clicks", customer, "page-" + random.nextInt(20));
            }
            if (i % 16 == 0) {
                send("customers", customer, "name-" + i);
            }
        }
    }

    private void send(String topic, String key, String value) {
        var unused = producer.send(new ProducerRecord<>(topic, key, value));
    }

    /** Starts an instance of an application, and returns before it is running. */
    public StreamsApp start(String application, String instance, Topology topology, Map<String, String> settings) {
        String text = Serdes.StringSerde.class.getName();
        StreamsApp app = StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(proxy.bootstrap(), application)
                .withTopology(topics -> topology)
                .withSetting("client.id", instance)
                .withSetting("default.key.serde", text)
                .withSetting("default.value.serde", text)
                .withSetting("statestore.cache.max.bytes", "0")
                .withSettings(settings));
        applications.add(app);
        return app;
    }

    /** Starts an instance of the main application, with two threads. */
    public StreamsApp startShop(int instance, boolean checksFraud) {
        return start(
                "shop",
                "shop-" + instance,
                ShopTopologies.shop(checksFraud),
                Map.of(
                        "num.stream.threads", "2",
                        // Clients learn the end of a partition with each fetch. Small ones keep the lag up to date.
                        "max.partition.fetch.bytes", "4096",
                        "max.poll.records", "50",
                        "buffered.records.per.partition", "50"));
    }

    /** Starts a plain consumer without client metrics, which stops after some records. */
    public void startConsumer(String group, String topic, int records) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                proxy.bootstrap(),
                "group.id",
                group,
                "client.id",
                group + "-0",
                "enable.metrics.push",
                false,
                "auto.commit.interval.ms",
                1000);
        var unused = consumers.submit(() -> {
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(topic));
                int read = 0;
                while (read < records) {
                    read += consumer.poll(Duration.ofSeconds(1)).count();
                }
            }
        });
    }

    /** Waits until all applications are running. */
    public void awaitRunning() {
        applications.forEach(StreamsApp::awaitRunning);
    }

    /** Waits until the proxy has the description of a new application. Until then, the page gets errors for it. */
    void awaitDescription(StreamsApp application) {
        application.awaitRunning();
        NativeTopology.awaitAvailable(proxy.bootstrap(), application.setup().applicationId());
    }

    void stop(StreamsApp application) {
        applications.remove(application);
        application.close();
    }

    /** Opens a Kafka connection to the proxy. */
    RawClient connect() throws IOException {
        return RawClient.connect(proxy.bootstrap());
    }

    /** Returns the address of the web page. */
    public String page() {
        return page;
    }

    @Override
    public void close() {
        load.shutdownNow();
        consumers.shutdownNow();
        applications.parallelStream().forEach(StreamsApp::close);
        producer.close();
        proxy.close();
    }
}
