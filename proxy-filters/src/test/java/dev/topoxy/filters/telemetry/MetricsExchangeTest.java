package dev.topoxy.filters.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.BoundedInput;
import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.telemetry.ApplicationMetrics.StreamThread;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsExchangeTest {

    private final AtomicLong now = new AtomicLong();
    private final Proxy one = new Proxy();
    private final Proxy other = new Proxy();

    private final class Proxy implements TelemetryListener {
        private final Uuid id = Uuid.randomUuid();
        private final HeapShare share = new HeapShare(HeapOwner.TELEMETRY, 1_000_000);
        private final MetricsCollector collector =
                new MetricsCollector("main", Duration.ofSeconds(10), Duration.ZERO, share, this, now::get);
        private final MetricsExchange exchange =
                new MetricsExchange(collector, new VerifiedClients(Duration.ofSeconds(10), share, now::get), now::get);
        private final Semaphore stored = new Semaphore(0);

        @Override
        public void pushStored(long nanos) {
            stored.release();
        }

        private void push(String member, String task, double total, double lag) throws InterruptedException {
            Payload payload = Otlp.ofMember("shop", member)
                    .sum(
                            "stream.topic.records.consumed.total",
                            total,
                            Map.of("topic", "orders", "processor_node_id", "source", "task_id", task))
                    .gauge(
                            "consumer.fetch.manager.records.lag",
                            lag,
                            Map.of("topic", "orders", "partition", task.substring(2)))
                    .payload();
            submit(member, false, payload);
        }

        private void submit(String member, boolean terminating, Payload payload) throws InterruptedException {
            collector.submit(new MetricsCollector.Push(
                    new PushedMetrics.Sender("shop", member), "client-" + member, terminating, payload, now.get()));
            stored.acquire();
        }

        private void sendTo(Proxy receiver) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            exchange.write("shop", new DataOutputStream(bytes));
            receiver.exchange.read(
                    "shop", id, new BoundedInput(new ByteArrayInputStream(bytes.toByteArray()), 100_000));
        }

        private ApplicationMetrics current() {
            return collector.current("shop").orElseThrow();
        }
    }

    private void pass(int seconds) {
        now.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @AfterEach
    void close() {
        one.collector.close();
        other.collector.close();
    }

    @Test
    void both_proxies_show_the_same_flow_and_lag() throws Exception {
        for (int i = 0; i < 3; i++) {
            one.push("a", "0_0", 1_000 * i, 5);
            pass(5);
            other.push("b", "0_1", 500 * i, 7);
            pass(5);
            one.sendTo(other);
            other.sendTo(one);
        }

        assertThat(one.current().flows())
                .isEqualTo(other.current().flows())
                .extracting(flow -> flow.records().orElseThrow())
                .containsExactly(100.0, 50.0);
        assertThat(one.current().lags())
                .isEqualTo(other.current().lags())
                .containsExactly(
                        new ApplicationMetrics.Lag("orders", 0, 5, "a"),
                        new ApplicationMetrics.Lag("orders", 1, 7, "b"));
        assertThat(one.collector.history("shop").orElseThrow().lag()[359]).isEqualTo(12);
    }

    @Test
    void the_totals_of_all_proxies_add_up_when_a_member_moves() throws Exception {
        one.push("a", "0_0", 1_000, 5);
        one.sendTo(other);
        pass(10);
        one.push("a", "0_0", 1_100, 5);
        one.sendTo(other);
        pass(10);
        other.push("a", "0_0", 1_150, 5);
        pass(10);
        other.push("a", "0_0", 1_170, 5);
        other.sendTo(one);

        assertThat(one.collector.totals("shop"))
                .singleElement()
                .satisfies(total -> assertThat(total.records()).isEqualTo(100));
        assertThat(other.collector.totals("shop"))
                .singleElement()
                .satisfies(total -> assertThat(total.records()).isEqualTo(70));
        assertThat(one.collector.receivedHere("shop")).isEmpty();
        assertThat(one.current().threads()).extracting(StreamThread::memberId).containsExactly("a");
        assertThat(one.current().flows()).hasSize(1);
    }

    /** As after a lost connection. The client then reports nothing for five minutes. */
    @Test
    void the_totals_include_the_records_of_a_pause_after_which_a_member_continues_at_another_proxy() throws Exception {
        one.push("a", "0_0", 1_000, 5);
        one.sendTo(other);
        pass(40);
        one.sendTo(other);
        pass(260);
        other.push("a", "0_0", 4_600, 5);

        assertThat(other.collector.totals("shop"))
                .singleElement()
                .satisfies(total -> assertThat(total.records()).isEqualTo(3_600));
    }

    /** They are only kept because their members may continue at this proxy. */
    @Test
    void expired_metrics_of_another_proxy_make_room_for_its_current_ones() throws Exception {
        one.push("a", "0_0", 1, 5);
        one.sendTo(other);
        pass(31);
        one.push("b", "0_1", 1, 5);
        one.sendTo(other);
        long used = other.share.used();
        other.exchange.makeRoom("shop", used - 1);

        assertThat(other.share.used()).isLessThan(used);
        assertThat(other.current().threads()).extracting(StreamThread::memberId).containsExactly("b");
    }

    @Test
    void a_member_that_left_another_proxy_disappears_with_its_next_summary() throws Exception {
        one.push("a", "0_0", 1, 5);
        other.push("b", "0_1", 1, 5);
        other.sendTo(one);
        assertThat(one.current().threads()).hasSize(2);

        other.submit("b", true, Otlp.ofMember("shop", "b").payload());
        other.push("c", "0_2", 1, 5);
        other.sendTo(one);

        assertThat(one.current().threads()).extracting(StreamThread::memberId).containsExactlyInAnyOrder("a", "c");
    }

    /** Otherwise they would show its last metrics until these expire. */
    @Test
    void other_proxies_learn_that_the_last_member_has_left() throws Exception {
        one.push("a", "0_0", 1, 5);
        one.sendTo(other);
        one.submit("a", true, Otlp.ofMember("shop", "a").payload());
        assertThat(one.exchange.groupIds()).containsExactly("shop");
        assertThat(one.exchange.hasReports("shop")).isTrue();
        one.sendTo(other);
        assertThat(other.collector.current("shop")).isEmpty();
        assertThat(other.exchange.groupIds()).isEmpty();

        pass(31);
        assertThat(one.exchange.groupIds()).isEmpty();
    }
}
