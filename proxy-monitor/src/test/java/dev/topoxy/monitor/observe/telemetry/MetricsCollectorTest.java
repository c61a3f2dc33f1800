package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.testkit.Clocks;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsCollectorTest {

    private static final String STORED = "STORED";

    private static final CompletableFuture<Boolean> ALLOWED = CompletableFuture.completedFuture(true);

    private final HeapShare share = HeapShare.unlimited();
    private final LinkedBlockingQueue<String> results = new LinkedBlockingQueue<>();
    private final AtomicLong now = new AtomicLong();
    private final MetricsTable table = new MetricsTable(Duration.ofSeconds(10), share, Clocks.steady(now::get));
    private final MetricsCollector collector =
            new MetricsCollector("main", table, 100_000, new Results(), TaskRunner.SYSTEM);

    private final class Results implements TelemetryListener {
        @Override
        public void pushStored(long nanos) {
            results.add(STORED);
        }

        @Override
        public void pushDropped(DropReason reason) {
            results.add(reason.name());
        }
    }

    @AfterEach
    void close() {
        collector.close();
    }

    @Test
    void a_member_that_leaves_disappears_at_once() throws InterruptedException {
        push("shop", "m", false);
        assertThat(table.current("shop")).isPresent();

        push("shop", "m", true);
        assertThat(table.current("shop")).isEmpty();
        assertThat(table.totals("shop")).isNotEmpty();
    }

    @Test
    void pushes_that_wait_for_a_broker_are_bounded() {
        var large = new MetricsCollector.Push(
                new PushedMetrics.Sender("shop", "m"),
                "client",
                false,
                new TelemetryPayload(new byte[60_000], false),
                0);
        CompletableFuture<Boolean> broker = new CompletableFuture<>();

        assertThat(collector.submit(large, broker)).isNotDone();
        assertThat(collector.submit(large, broker)).isCompletedWithValue(false);
        broker.completeExceptionally(new IOException("disconnected"));

        assertThat(results).containsExactly(DropReason.QUEUE_FULL.name(), DropReason.NOT_A_MEMBER.name());
        assertThat(collector.submit(large, ALLOWED)).isCompletedWithValue(true);
    }

    /** Other processes have reported them to another proxy, or to the old process of this one. */
    @Test
    void threads_that_failed_before_the_first_report_are_only_counted_if_their_process_is_new()
            throws InterruptedException {
        assertThat(failedThreads("new", Duration.ofSeconds(8))).hasValue(1);
        assertThat(failedThreads("from-old-process", Duration.ofMinutes(6))).hasValue(0);

        now.addAndGet(Duration.ofDays(1).toNanos());
        assertThat(failedThreads("from-other-proxy", Duration.ofHours(1))).hasValue(0);
    }

    /** Returns how many threads failed in a process that reports one after it has run for the given time. */
    private OptionalLong failedThreads(String groupId, Duration age) throws InterruptedException {
        push(
                new PushedMetrics.Sender(groupId, "m"),
                groupId + "-StreamThread-1-consumer",
                false,
                Otlp.ofMember(groupId, "m")
                        .gauge("stream.thread.thread.state", 4, Map.of())
                        .payload());
        push(
                new PushedMetrics.Sender(groupId, ""),
                groupId + "-admin",
                false,
                Otlp.ofAdmin()
                        .gauge("stream.client.state", 2, Map.of("process_id", "p", "application_id", groupId))
                        .sum("stream.failed.stream.threads", 1, Map.of(), age)
                        .payload());
        return table.current(groupId).orElseThrow().processes().get(0).failedThreads();
    }

    /** Another cluster can use the memory then. */
    @Test
    void a_closed_collector_has_no_metrics() throws InterruptedException {
        assertThat(push("shop", "m", false)).isEqualTo(STORED);
        collector.close();
        await().until(() -> share.used() == 0);
        assertThat(table.groupIds()).isEmpty();
    }

    private String push(String groupId, String memberId, boolean terminating) throws InterruptedException {
        TelemetryPayload payload = Otlp.ofMember(groupId, memberId)
                .sum("stream.topic.records.consumed.total", 1, Map.of("topic", "orders", "task_id", "0_0"))
                .payload();
        return push(new PushedMetrics.Sender(groupId, memberId), "client", terminating, payload);
    }

    private String push(PushedMetrics.Sender sender, String clientId, boolean terminating, TelemetryPayload payload)
            throws InterruptedException {
        var unused =
                collector.submit(new MetricsCollector.Push(sender, clientId, terminating, payload, now.get()), ALLOWED);
        String result = results.poll(10, TimeUnit.SECONDS);
        return result == null ? "no result" : result;
    }
}
