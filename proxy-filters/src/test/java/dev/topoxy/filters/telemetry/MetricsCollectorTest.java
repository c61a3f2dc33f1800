package dev.topoxy.filters.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsCollectorTest {

    private static final String STORED = "STORED";

    private final HeapShare share = new HeapShare(HeapOwner.TELEMETRY, 300_000);
    private final LinkedBlockingQueue<String> results = new LinkedBlockingQueue<>();
    private final AtomicLong now = new AtomicLong();
    private final MetricsCollector collector =
            new MetricsCollector("main", Duration.ofSeconds(10), Duration.ZERO, share, new Results(), now::get);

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
    void new_groups_never_displace_those_that_report_and_replace_those_that_stopped() throws InterruptedException {
        assertThat(push("first", "m", false)).isEqualTo(STORED);
        int groups = 1;
        while (push("group-" + groups, "m", false).equals(STORED)) {
            groups++;
        }
        assertThat(groups).isGreaterThan(10);
        assertThat(share.used()).isLessThan(share.capacity());
        assertThat(collector.groupIds()).hasSize(groups).contains("first");
        assertThat(push("first", "m", false)).isEqualTo(STORED);

        now.addAndGet(Duration.ofSeconds(31).toNanos());
        assertThat(collector.groupIds()).isEmpty();
        assertThat(collector.history("group-1")).isPresent();
        assertThat(push("last", "m", false)).isEqualTo(STORED);
        assertThat(collector.current("last")).isPresent();
    }

    @Test
    void members_that_stopped_reporting_make_room_for_new_ones() throws InterruptedException {
        int members = 0;
        while (push("shop", "m" + members, false).equals(STORED)) {
            members++;
        }
        now.addAndGet(Duration.ofSeconds(20).toNanos());
        assertThat(push("shop", "m0", false)).isEqualTo(STORED);
        assertThat(push("shop", "new", false)).isEqualTo(DropReason.NO_MEMORY.name());

        now.addAndGet(Duration.ofSeconds(11).toNanos());
        assertThat(push("shop", "new", false)).isEqualTo(STORED);
        assertThat(collector.current("shop").orElseThrow().threads())
                .extracting(ApplicationMetrics.StreamThread::memberId)
                .containsExactlyInAnyOrder("m0", "new");
    }

    @Test
    void a_member_that_leaves_disappears_at_once() throws InterruptedException {
        push("shop", "m", false);
        assertThat(collector.current("shop")).isPresent();

        push("shop", "m", true);
        assertThat(collector.current("shop")).isEmpty();
        assertThat(collector.totals("shop")).isNotEmpty();
    }

    @Test
    void a_payload_that_does_not_fit_into_the_share_is_dropped() throws InterruptedException {
        collector.submit(new MetricsCollector.Push(
                new PushedMetrics.Sender("shop", "m"),
                "client",
                false,
                new Payload(new byte[300_000], false),
                now.get()));

        assertThat(results.poll(10, TimeUnit.SECONDS)).isEqualTo(DropReason.NO_MEMORY.name());
        assertThat(share.used()).isZero();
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
        return collector.current(groupId).orElseThrow().processes().get(0).failedThreads();
    }

    @Test
    void a_burst_of_pushes_is_decoded_before_it_fills_the_share() throws InterruptedException {
        Payload payload = Otlp.ofMember("shop", "m")
                .gauge("stream.thread.thread.state", 4, Map.of("thread_id", "t".repeat(40_000)))
                .payload();
        var push = new MetricsCollector.Push(new PushedMetrics.Sender("shop", "m"), "client", false, payload, 0);
        Duration linger = Duration.ofMinutes(1);
        try (var lingering = new MetricsCollector("main", linger, linger, share, new Results(), now::get)) {
            lingering.submit(push);
            lingering.submit(push);

            assertThat(results.poll(30, TimeUnit.SECONDS)).isEqualTo(STORED);
            assertThat(results.poll(30, TimeUnit.SECONDS)).isEqualTo(STORED);
        }
    }

    /** Another cluster can use the memory then. */
    @Test
    void a_closed_collector_has_no_metrics() throws InterruptedException {
        assertThat(push("shop", "m", false)).isEqualTo(STORED);
        collector.close();
        await().until(() -> share.used() == 0);
        assertThat(collector.groupIds()).isEmpty();
    }

    private String push(String groupId, String memberId, boolean terminating) throws InterruptedException {
        Payload payload = Otlp.ofMember(groupId, memberId)
                .sum("stream.topic.records.consumed.total", 1, Map.of("topic", "orders", "task_id", "0_0"))
                .payload();
        return push(new PushedMetrics.Sender(groupId, memberId), "client", terminating, payload);
    }

    private String push(PushedMetrics.Sender sender, String clientId, boolean terminating, Payload payload)
            throws InterruptedException {
        collector.submit(new MetricsCollector.Push(sender, clientId, terminating, payload, now.get()));
        String result = results.poll(10, TimeUnit.SECONDS);
        return result == null ? "no result" : result;
    }
}
