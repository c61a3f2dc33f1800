package dev.topoxy.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.replay.MemoryFleet;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.testkit.CheckpointHistory;
import dev.topoxy.monitor.testkit.Heartbeats;
import dev.topoxy.monitor.testkit.LastingRecords;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import dev.topoxy.monitor.testkit.TestModel;
import dev.topoxy.monitor.view.Applications;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the regular diagnosis costs, and what cannot hold it up. */
class TickTest {

    private final VirtualTime time = new VirtualTime(ReportedMetrics.NOW);

    /** Returns an object that reports the name of each method, and then gives its fixed answer or calls the target. */
    private static <T> T intercepted(Class<T> type, T target, Map<String, ?> answers, Consumer<String> listener) {
        return type.cast(Proxy.newProxyInstance(
                TickTest.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    listener.accept(method.getName());
                    return answers.containsKey(method.getName())
                            ? answers.get(method.getName())
                            : method.invoke(target, arguments);
                }));
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void problems_are_found_while_descriptions_checkpoints_and_timelines_hang() {
        Set<String> blocking = Set.of("document", "readAll", "read");
        Set<String> hanging = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> end = new CompletableFuture<>();
        Consumer<String> hang = method -> {
            if (blocking.contains(method)) {
                hanging.add(method);
                end.join();
            }
        };
        GroupRecords records = intercepted(GroupRecords.class, LastingRecords.likeFiles(time), Map.of(), hang);
        var summary =
                new GroupSummary("shop", time.instant(), Uuid.ONE_UUID, Uuid.ONE_UUID, "digest", time.instant(), 1);
        TopologyHistory store = intercepted(
                TopologyHistory.class,
                new CheckpointHistory(records),
                Map.of("timelines", Optional.of(records), "summary", Optional.of(summary)),
                hang);
        GroupRegistry groups = new GroupRegistry(HeapShare.unlimited(), time::nanoTime, time);
        StubbedModel.Running model = new StubbedModel(groups, time)
                .runner(withThreads())
                .metrics(new ReportedMetrics("other"))
                .store(store, 0, new TopologySummaryCache(HeapShare.unlimited(), new Throttle()))
                .start();
        Heartbeats.observe(
                groups,
                new StreamsGroupHeartbeatRequestData().setGroupId("shop").setMemberId("a"),
                new StreamsGroupHeartbeatResponseData().setMemberEpoch(1).setHeartbeatIntervalMs(5_000),
                TestClient.ALICE);
        Heartbeats.leave(groups, "shop", "a");

        try {
            time.advance(Duration.ofSeconds(30));
            model.diagnose();
            assertThat(model.applications().verdictOn("shop").whyUnknown().orElseThrow())
                    .contains("is reading what it knew");
            for (int tick = 0; tick < 60; tick++) {
                time.advance(Application.INTERVAL);
                model.diagnose();
            }

            assertThat(model.applications().verdictOn("shop").status()).isEqualTo(Verdict.Status.CRITICAL);
            await().untilAsserted(() -> assertThat(hanging).isEqualTo(blocking));
        } finally {
            end.complete(null);
        }
    }

    /** Returns a runner with the virtual clock, whose tasks can block. */
    private TaskRunner withThreads() {
        return new TaskRunner(new TaskRunner.Backend() {
            @Override
            public ModelClock clock() {
                return time;
            }

            @Override
            public void execute(String queueName, Runnable work) {
                new Thread(work, queueName).start();
            }

            @Override
            public void schedule(Duration delay, Runnable action) {}

            @Override
            public void await(Future<?> work, Duration timeout) {}
        });
    }

    @Test
    void a_slow_diagnosis_is_no_pause_of_the_process() {
        AtomicBoolean isSlow = new AtomicBoolean();
        ScriptedService store = new ScriptedService();
        store.history = Optional.of(new CheckpointHistory(intercepted(
                GroupRecords.class, LastingRecords.likeFiles(time), Map.of(), method -> {
                    if (isSlow.getAndSet(false)) {
                        time.advance(Duration.ofSeconds(40));
                    }
                })));
        ClusterModel model = TestModel.on(time.newRunner()).descriptions(store).start();
        ClusterModelTest.join(model, "shop");
        time.advance(Duration.ofSeconds(12));
        Applications applications = model.applications().orElseThrow();
        Instant observedFrom =
                applications.verdictOn("shop").application().observed().from();

        isSlow.set(true);
        time.advance(Application.INTERVAL);

        assertThat(applications.diagnosisHealth().orElseThrow().duration()).hasSeconds(40);
        assertThat(applications.verdictOn("shop").application().observed().from())
                .isEqualTo(observedFrom);
    }

    @Test
    void the_last_checkpoints_wait_for_the_diagnosis_that_runs() {
        List<String> calls = new ArrayList<>();
        Queue<ClusterModel> closing = new ArrayDeque<>();
        ScriptedService store = new ScriptedService();
        store.history = Optional.of(new CheckpointHistory(
                intercepted(GroupRecords.class, LastingRecords.likeFiles(time), Map.of(), method -> {
                    calls.add(method);
                    if (!closing.isEmpty()) {
                        calls.clear();
                        closing.remove().close();
                        calls.add("the diagnosis goes on");
                    }
                })));
        ClusterModel model = TestModel.on(time.newRunner()).descriptions(store).start();
        ClusterModelTest.join(model, "shop");
        time.advance(Duration.ofSeconds(12));

        closing.add(model);
        time.advance(Application.INTERVAL);

        assertThat(calls).startsWith("the diagnosis goes on");
    }

    @Test
    @Tag("long")
    void ten_times_the_applications_cost_two_gateways_at_most_twelve_times_as_much() {
        // The larger one comes first, so that it cannot gain more from compiled code.
        long many = cost(300);

        assertThat(many).isLessThan(12 * cost(30));
    }

    /** Returns the bytes that two diagnoses and one exchange allocate. Unlike time, they do not depend on the machine. */
    private static long cost(int applications) {
        VirtualTime time = new VirtualTime(ReportedMetrics.NOW);
        MemoryFleet fleet = new MemoryFleet();
        List<ClusterModel> gateways = Stream.generate(time::newProcess)
                .limit(2)
                .map(process -> TestModel.on(process.runner())
                        .fleet(fleet.connectorOf(process))
                        .start())
                .toList();
        for (int i = 0; i < applications; i++) {
            ClusterModelTest.join(gateways.get(i % 2), "shop-" + i);
        }
        time.advance(Duration.ofSeconds(31));
        assertThat(gateways.get(0).applications().orElseThrow().list()).hasSize(applications);

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        time.advance(Duration.ofSeconds(10));
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
