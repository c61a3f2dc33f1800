package dev.topoxy.it.bystanders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TelemetryBroker;
import dev.topoxy.testkit.proxy.CollectingProxy;
import dev.topoxy.testkit.streams.StreamsApp;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Sensor.RecordingLevel;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who makes an application read the gauges of its stores, which can crash its JVM (KAFKA-10025). */
class StoreGaugesIT {

    private static final int SEVERAL = 3;

    private final KafkaCluster cluster = TelemetryBroker.shared();

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    void no_thread_reads_a_gauge_of_a_store_unless_the_setting_accepts_that(String protocol) throws Exception {
        String brokers = cluster.bootstrap(KafkaBroker.INTERNAL);
        Reads direct = new Reads();
        Reads byDefault = new Reads();
        Reads accepted = new Reads();
        try (CollectingProxy usual = new CollectingProxy(brokers);
                CollectingProxy accepting = new CollectingProxy(brokers, true);
                StreamsApp control = start(brokers, "gauges-direct-" + protocol, protocol, direct);
                StreamsApp proxied = start(usual.bootstrap(), "gauges-default-" + protocol, protocol, byDefault);
                StreamsApp last = start(accepting.bootstrap(), "gauges-accepted-" + protocol, protocol, accepted)) {
            await().until(() -> accepted.ofTask.get() > SEVERAL && accepted.ofGlobalStore.get() > SEVERAL);

            String group = proxied.setup().applicationId();
            await().until(() -> usual.stored() > SEVERAL);
            ApplicationMetrics metrics = usual.metrics().current(group).orElseThrow();
            assertThat(metrics.processes()).as("reports of the admin client").hasSize(1);
            assertThat(metrics.threads()).isEmpty();
            assertThat(new StreamsApp[] {control, proxied, last})
                    .allMatch(each -> each.failure().isEmpty());
        }

        // After the close, for which a client may push once more.
        assertThat(direct.total()).as("reads without Topoxy").isZero();
        assertThat(byDefault.total()).as("reads with default settings").isZero();
    }

    private StreamsApp start(String bootstrap, String id, String protocol, Reads reads) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(bootstrap, id)
                .withTopology(reads::topology)
                .withSettings(Map.of(
                        "group.protocol", protocol,
                        "client.id", "named-" + id,
                        "main.consumer.client.id", "main-" + id,
                        "global.consumer.client.id", "other-" + id));
        cluster.createTopics(1, setup.topics().all().toArray(String[]::new));
        return StreamsApp.start(setup);
    }

    /** Counts the reads of one gauge of a stream thread, and one of the global thread. */
    private static final class Reads {
        final AtomicInteger ofTask = new AtomicInteger();
        final AtomicInteger ofGlobalStore = new AtomicInteger();

        int total() {
            return ofTask.get() + ofGlobalStore.get();
        }

        Topology topology(Topologies.Topics topics) {
            var strings = Consumed.with(Serdes.String(), Serdes.String());
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream(topics.orders(), strings).process(() -> new WithGauge(ofTask));
            builder.addGlobalStore(
                    Stores.keyValueStoreBuilder(
                            Stores.inMemoryKeyValueStore("products"), Serdes.String(), Serdes.String()),
                    topics.products(),
                    strings,
                    () -> new WithGauge(ofGlobalStore));
            return builder.build();
        }
    }

    /** Registers a gauge in the same way as {@code RocksDBMetrics}. */
    private record WithGauge(AtomicInteger reads) implements Processor<String, String, Void, Void> {

        @Override
        public void init(ProcessorContext<Void, Void> context) {
            Gauge<Integer> gauge = (config, now) -> reads.incrementAndGet();
            ((StreamsMetricsImpl) context.metrics())
                    .addStoreLevelMutableMetric(
                            context.taskId().toString(), "rocksdb", "store", "reads", "", RecordingLevel.INFO, gauge);
        }

        @Override
        public void process(Record<String, String> record) {}
    }
}
