package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class PushedMetricsReaderTest {

    private static final Map<String, String> SOURCE =
            Map.of("topic", "orders.in", "processor_node_id", "source", "task_id", "0_3", "thread_id", "t");

    @Test
    void the_values_of_a_streams_member_are_read() throws IOException {
        Otlp metrics = Otlp.ofMember("shop", "member-1")
                .sum("stream.topic.records.consumed.total", 1234, SOURCE)
                .gauge("stream.thread.thread.state", 4, Map.of("thread_id", "t"))
                .gauge("stream.thread.thread.state.unknown", 4, Map.of("thread_id", "t"))
                .gauge("stream.processor.node.record.e2e.latency.avg", Double.NaN, SOURCE)
                .gauge("stream.state.estimate.num.keys", 77, Map.of("rocksdb_window_state_id", "w", "task_id", "0_3"))
                .sum("consumer.fetch.manager.records.consumed.total", 1234, Map.of("topic", "orders.in"))
                .gauge("consumer.fetch.manager.records.lag", 5.0, Map.of("topic", "orders.in", "partition", "3"))
                .gauge("consumer.fetch.manager.records.lag", 5.0, Map.of("topic", "orders_in", "partition", "3"));

        assertThat(PushedMetricsReader.readSender(metrics.payload()))
                .isEqualTo(new PushedMetrics.Sender("shop", "member-1"));
        assertThat(PushedMetricsReader.read(compressed(metrics.bytes())).values())
                .containsExactlyInAnyOrderEntriesOf(Map.of(
                        new SeriesKey(ClientMetric.RECORDS_CONSUMED, "orders.in", "source", "0_3", -1),
                        1234.0,
                        SeriesKey.of(ClientMetric.THREAD_STATE),
                        4.0,
                        new SeriesKey(ClientMetric.STORE_KEYS, "", "w", "0_3", -1),
                        77.0,
                        new SeriesKey(ClientMetric.LAG, "orders.in", "", "", 3),
                        5.0));
    }

    @Test
    void topics_get_back_the_dots_that_older_clients_replace() throws IOException {
        Otlp metrics = Otlp.ofMember("shop", "member-1");
        for (String topic : List.of("in_orders", "real_underscore", "unknown_topic")) {
            metrics.gauge("consumer.fetch.manager.records.lag", 5.0, Map.of("topic", topic, "partition", "0"));
        }

        PushedMetrics named = PushedMetricsReader.read(metrics.payload())
                .withTrueNames(() -> List.of("in.orders", "real_underscore"));

        assertThat(named.values().keySet())
                .extracting(SeriesKey::topic)
                .containsExactlyInAnyOrder("in.orders", "real_underscore", "unknown_topic");
    }

    @Test
    void the_age_of_a_client_is_that_of_its_oldest_total() throws IOException {
        Otlp metrics = Otlp.ofMember("shop", "member-1")
                .sum("stream.topic.records.consumed.total", 1234, SOURCE, Duration.ofSeconds(12))
                .sum("stream.topic.records.produced.total", 1234, SOURCE, Duration.ofSeconds(9))
                .gauge("consumer.fetch.manager.records.lag", 5.0, Map.of("topic", "orders.in", "partition", "3"));
        assertThat(PushedMetricsReader.read(metrics.payload()).ageNanos())
                .isEqualTo(Duration.ofSeconds(12).toNanos());

        metrics.sum("stream.topic.bytes.consumed.total", 1234, SOURCE);
        assertThat(PushedMetricsReader.read(metrics.payload()).ageNanos())
                .as("without a start")
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void an_admin_client_belongs_to_its_application() throws IOException {
        TelemetryPayload payload = Otlp.ofAdmin()
                .gauge("stream.client.state", 2, Map.of("process_id", "p", "application_id", "shop"))
                .payload();

        assertThat(PushedMetricsReader.readSender(payload)).isEqualTo(new PushedMetrics.Sender("shop", ""));
        assertThat(PushedMetricsReader.read(payload).processId()).isEqualTo("p");
    }

    /** It has about twelve metrics for each broker, and reports them in any order. */
    @Test
    void an_admin_client_of_many_brokers_belongs_to_its_application() throws IOException {
        Otlp metrics = Otlp.ofAdmin();
        for (int i = 0; i < 50 * 12; i++) {
            metrics.gauge("admin.client.node.request.latency.avg." + i % 12, 1.5, Map.of("node_id", "node-" + i / 12));
        }
        metrics.gauge("stream.client.state", 2, Map.of("process_id", "p", "application_id", "shop"));

        assertThat(PushedMetricsReader.readSender(compressed(metrics.bytes())))
                .isEqualTo(new PushedMetrics.Sender("shop", ""));
    }

    @Test
    void a_client_without_a_group_or_member_id_is_ignored() throws IOException {
        assertThat(PushedMetricsReader.readSender(new TelemetryPayload(new byte[0], true)))
                .isEqualTo(PushedMetrics.Sender.OTHER);
        assertThat(PushedMetricsReader.readSender(
                        Otlp.ofMember("shop", "").sum("x", 1, SOURCE).payload()))
                .isEqualTo(PushedMetrics.Sender.OTHER);
        assertThat(PushedMetricsReader.readSender(
                        Otlp.ofAdmin().sum("producer.x", 1, SOURCE).payload()))
                .isEqualTo(PushedMetrics.Sender.OTHER);
    }

    @Test
    void a_second_group_in_the_same_push_is_ignored() throws IOException {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.write(Otlp.ofMember("mine", "m").sum("x", 1, SOURCE).bytes());
        both.write(Otlp.ofMember("other", "o").sum("x", 1, SOURCE).bytes());

        assertThat(PushedMetricsReader.readSender(compressed(both.toByteArray())))
                .isEqualTo(new PushedMetrics.Sender("mine", "m"));
    }

    @Test
    void a_small_push_that_expands_to_gigabytes_is_rejected_early() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(new byte[] {(byte) 0x7a, (byte) 0x80, (byte) 0x80, (byte) 0x80, (byte) 0x80, 0x04});
            for (int i = 0; i < 64; i++) {
                gzip.write(new byte[1 << 20]);
            }
        }
        TelemetryPayload bomb = new TelemetryPayload(bytes.toByteArray(), true);

        assertThat(PushedMetricsReader.readSender(bomb)).isEqualTo(PushedMetrics.Sender.OTHER);
        assertThatThrownBy(() -> PushedMetricsReader.read(bomb)).isInstanceOf(PushTooLargeException.class);
    }

    @Test
    void too_many_values_are_rejected() {
        Otlp metrics = Otlp.ofMember("shop", "member-1");
        for (int i = 0; i <= PushedMetricsReader.MAX_VALUES; i++) {
            metrics.sum("stream.topic.records.consumed.total", 1, Map.of("topic", "t" + i));
        }

        assertThatThrownBy(() -> PushedMetricsReader.read(metrics.payload())).isInstanceOf(PushTooLargeException.class);
    }

    @Test
    void too_many_long_names_are_rejected() {
        Otlp metrics = Otlp.ofMember("shop", "member-1");
        for (int i = 0; i < 600; i++) {
            metrics.sum("stream.topic.records.consumed.total", 1, Map.of("topic", i + "t".repeat(500)));
        }

        assertThatThrownBy(() -> PushedMetricsReader.read(metrics.payload())).isInstanceOf(PushTooLargeException.class);
    }

    @Test
    void damaged_metrics_cause_no_other_exception_than_an_IOException() throws IOException {
        byte[] valid = Otlp.ofMember("shop", "member-1")
                .sum("stream.topic.records.consumed.total", 1234, SOURCE)
                .gauge("stream.thread.thread.state", 4, Map.of("thread_id", "t"))
                .bytes();
        Random random = new Random(1);
        int rejected = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] damaged = valid.clone();
            for (int change = 0; change <= i % 3; change++) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            }
            try {
                PushedMetricsReader.readSender(new TelemetryPayload(damaged, false));
                PushedMetricsReader.read(new TelemetryPayload(damaged, false));
            } catch (IOException e) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    private static TelemetryPayload compressed(byte[] bytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(bytes);
        }
        return new TelemetryPayload(out.toByteArray(), true);
    }

    @Test
    void stores_in_memory_have_a_size_if_they_can_count_their_keys() throws IOException {
        Otlp metrics = Otlp.ofMember("shop", "member")
                .gauge("stream.state.num.keys", 7, Map.of("in_memory_state_id", "counts", "task_id", "0_0"))
                .gauge("stream.state.num.keys", -1, Map.of("in_memory_lru_state_id", "cache", "task_id", "0_0"));

        assertThat(PushedMetricsReader.read(metrics.payload()).values())
                .containsExactly(Map.entry(new SeriesKey(ClientMetric.STORE_KEYS, "", "counts", "0_0", -1), 7.0));
    }
}
