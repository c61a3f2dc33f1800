package dev.topoxy.tools.bench;

import static dev.topoxy.testkit.client.RawReporter.attribute;
import static dev.topoxy.testkit.client.RawReporter.metric;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.link.FaultyLink;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.awaitility.Awaitility;

/**
 * A real sidecar with one stream thread that sends heartbeats and metrics, but no records. So nearly all that it does is
 * its own work, which records would hide.
 */
final class MeasuredSidecar implements AutoCloseable {

    static final String INPUT = "fleet-input";

    private static final int TASKS = 4;

    private final String group;
    private final String memberId = Uuid.randomUuid().toString();
    private final FaultyLink link;
    private final ProxyProcess proxy;
    private final RawClient client;
    private final RawReporter reporter;
    private final RawMember member;
    private int beats;

    /**
     * Starts the sidecar, and joins the group.
     *
     * @param link leads to the broker, and is closed with this object
     * @param store settings of the {@code kafka} store
     */
    MeasuredSidecar(String group, FaultyLink link, Map<String, String> store, Path directory) throws IOException {
        this.group = group;
        this.link = link;
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve(group + ".yaml"), """
            mode: sidecar
            admin: {listen: 127.0.0.1:%d}
            clusters:
              - bootstrap.servers: %s
                listen: %s
                telemetry.accept.rocksdb.crash.risk: true
                topology.description:
                  group.streams.topology.description.class: kafka
                  plugin.config: %s
            """.formatted(
                FreePorts.one(), link.address(), listen, store.toString().replace("=", ": ")));
        proxy = ImageRuntime.start(
                List.of("--profile", "sidecar", "--config", config.toString()),
                Map.of(),
                listen,
                directory.resolve(group + ".log"));
        client = RawClient.connect(listen, thread() + "-consumer");
        reporter = new RawReporter(client);
        member = RawMember.of(client, group, memberId);
        member.join(INPUT);
    }

    private String thread() {
        return group + "-" + memberId + "-StreamThread-1";
    }

    /** Does what a stream thread does every five seconds. */
    void beat() throws IOException {
        short error = member.heartbeat().errorCode();
        if (error != 0) {
            throw new IllegalStateException("A heartbeat failed with error " + error);
        }
        if (beats++ % 2 == 0) {
            reporter.push(RawReporter.encode(group, memberId, metrics()));
        }
    }

    /** Returns the metrics of a thread whose tasks have a source, a store and a sink. */
    private List<Metric> metrics() {
        KeyValue thread = attribute("thread_id", thread());
        List<Metric> all = new ArrayList<>();
        all.add(metric("stream.thread.thread.state", 4, List.of(thread)));
        all.add(metric("stream.thread.process.ratio", 0.3, List.of(thread)));
        for (int partition = 0; partition < TASKS; partition++) {
            KeyValue task = attribute("task_id", "0_" + partition);
            for (String direction : List.of("consumed", "produced")) {
                KeyValue node = attribute("processor_node_id", "node-" + direction);
                List<KeyValue> flow = List.of(thread, task, node, attribute("topic", "orders-" + direction));
                all.add(metric("stream.topic.records." + direction + ".total", 1_000, flow));
                all.add(metric("stream.topic.bytes." + direction + ".total", 90_000, flow));
                all.add(metric("stream.processor.node.record.e2e.latency.avg", 5, List.of(thread, task, node)));
                all.add(metric("stream.processor.node.record.e2e.latency.max", 9, List.of(thread, task, node)));
            }
            List<KeyValue> input =
                    List.of(attribute("topic", "orders-consumed"), attribute("partition", String.valueOf(partition)));
            for (String lag : List.of("lag", "lag.avg", "lag.max")) {
                all.add(metric("consumer.fetch.manager.records." + lag, 3, input));
            }
            all.add(metric("stream.task.restore.remaining.records.total", 0, List.of(thread, task)));
            all.add(metric("stream.task.dropped.records.total", 0, List.of(thread, task)));
            KeyValue store = attribute("rocksdb_state_id", "totals");
            all.add(metric("stream.state.estimate.num.keys", 9, List.of(thread, task, store)));
        }
        return all;
    }

    /** Waits until the store has read its topic, and returns the CPU time that the process has used so far. */
    Duration awaitStore(String topic) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> Files.readString(proxy.jvm().log()).contains("Topic " + topic + " has been read"));
        return ProcessHandle.of(proxy.jvm().pid())
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow();
    }

    /** Returns all bytes that the sidecar has sent to the broker and received from it. */
    long bytes() {
        return link.bytes();
    }

    @Override
    public void close() throws IOException {
        client.close();
        proxy.close();
        link.close();
    }
}
