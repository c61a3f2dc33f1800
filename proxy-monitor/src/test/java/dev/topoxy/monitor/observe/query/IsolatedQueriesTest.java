package dev.topoxy.monitor.observe.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.testkit.FakeQueries;
import dev.topoxy.monitor.testkit.WaitingQueries;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Asks for 500 partitions of one broker, which responds to no request that names a hanging partition. */
class IsolatedQueriesTest {

    private static final String GROUP = "shop";
    private static final Set<TopicPartition> ALL =
            IntStream.range(0, 500).mapToObj(IsolatedQueriesTest::partition).collect(Collectors.toSet());

    private final VirtualTime time = new VirtualTime(Instant.EPOCH);
    private final WaitingQueries tasks = new WaitingQueries(time.newProcess());
    private final TaskRunner runner = new TaskRunner(tasks);
    private final TaskQueue rounds = runner.newQueue("queries-main");
    private final ResponseTimes times = new ResponseTimes(AdminConnection.QUERY_TIMEOUT, runner.clock()::nanoTime);
    private final Broker broker = new Broker(AdminConnection.QUERY_TIMEOUT);
    private final IsolatedQueries queries = IsolatedQueries.forMonitor("main", broker, HeapShare.unlimited(), runner);

    private final Set<TopicPartition> hanging = new HashSet<>();
    private final Set<TopicPartition> offline = new HashSet<>();
    private Optional<String> outage = Optional.empty();
    private Duration latency = Duration.ZERO;
    private Duration connectionCheck = Duration.ZERO;
    private boolean canConnect = true;
    private boolean canProbe = true;
    private int requests;
    private Answers<TopicPartition, Long> last = Answers.notAsked();

    private class Broker implements FakeQueries {
        private final Duration timeout;

        Broker(Duration timeout) {
            this.timeout = timeout;
        }

        @Override
        public ResponseTimes responseTimes() {
            return times;
        }

        @Override
        public BrokerQueries separately() {
            if (canProbe) {
                return this;
            }
            return new Broker(timeout) {
                @Override
                public BrokerQueries within(Duration limit) {
                    return this;
                }

                @Override
                public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
                    tasks.sleep(AdminConnection.QUERY_TIMEOUT);
                    return Answers.notAsked();
                }
            };
        }

        @Override
        public BrokerQueries within(Duration limit) {
            return new Broker(limit);
        }

        @Override
        public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
            if (partitions.isEmpty()) {
                return Answers.notAsked();
            }
            if (!canConnect) {
                tasks.sleep(AdminConnection.QUERY_TIMEOUT);
                return Answers.notAsked();
            }
            requests++;
            boolean responds = Collections.disjoint(partitions, hanging) && latency.compareTo(timeout) < 0;
            tasks.sleep(responds ? latency : timeout.plus(connectionCheck));
            if (responds || !connectionCheck.isZero()) {
                times.responded("0", latency);
            }
            Answers<TopicPartition, Long> answers = new Answers<>(new HashMap<>(), new HashMap<>());
            for (TopicPartition each : partitions) {
                if (responds && !offline.contains(each)) {
                    answers.values().put(each, 0L);
                } else {
                    answers.errors().put(each, new TimeoutException());
                }
            }
            return answers;
        }

        @Override
        public Optional<String> whyUnavailable() {
            return outage;
        }

        @Override
        public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
                Map<String, Set<TopicPartition>> partitions) {
            return Answers.notAsked();
        }

        @Override
        public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
            Answers<TopicPartition, Long> ends = offsets(times.keySet(), Bound.END);
            Map<TopicPartition, Optional<Stamp>> found = new HashMap<>();
            ends.values().keySet().forEach(each -> found.put(each, Optional.empty()));
            return new Answers<>(found, ends.errors());
        }

        @Override
        public Answers<String, Set<String>> emptyGroups() {
            return Answers.notAsked();
        }

        @Override
        public Answers<String, Boolean> haveMembers(Set<String> groups) {
            return offsets(ALL, Bound.END).values().isEmpty()
                    ? new Answers<>(Map.of(), Map.of(GROUP, new TimeoutException()))
                    : new Answers<>(Map.of(GROUP, true), Map.of());
        }

        @Override
        public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
            return offsets(firstOffsets.keySet(), Bound.END).values().keySet().stream()
                    .collect(Collectors.toMap(each -> each, each -> "open"));
        }
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition("orders", number);
    }

    @AfterEach
    void releaseThreads() {
        tasks.close();
    }

    /** Asks every five seconds, as the monitor does. */
    private void askFor(int seconds) {
        for (int second = 0; second < seconds; second += 5) {
            if (rounds.isIdle()) {
                rounds.execute(() -> last = queries.offsets(ALL, BrokerQueries.Bound.END));
            }
            time.advance(Duration.ofSeconds(5));
        }
    }

    @Test
    void a_healthy_broker_gets_one_request_for_each_batch() {
        askFor(60);
        assertThat(requests).isEqualTo(12);
        assertThat(last.values()).hasSize(ALL.size());
    }

    @Test
    void a_partition_that_hangs_is_found_among_the_others_and_is_asked_again_once_it_responds() {
        hanging.add(partition(7));
        askFor(40);
        assertThat(last.timedOut()).containsExactly(partition(7));
        assertThat(last.errors().get(partition(7))).hasMessageContaining("orders-7");

        hanging.clear();
        askFor(35);
        assertThat(last.values()).hasSize(ALL.size());
    }

    @Test
    void several_partitions_that_hang_keep_no_other_one_held() {
        IntStream.range(0, 5).forEach(number -> hanging.add(partition(number * 31)));
        askFor(75);
        assertThat(last.timedOut()).isEqualTo(hanging);

        askFor(120);
        hanging.remove(partition(0));
        askFor(60);
        assertThat(last.timedOut()).isEqualTo(hanging);
    }

    @Test
    void a_broker_that_responds_to_nothing_gets_at_most_twice_as_many_requests() {
        hanging.addAll(ALL);
        askFor(600);
        assertThat(requests).isLessThanOrEqualTo(2 * 600 / 5);
    }

    @Test
    void a_broker_that_is_only_slow_gets_the_time_that_it_needs() {
        latency = Duration.ofSeconds(6);
        askFor(60);
        for (int round = 0; round < 60; round++) {
            assertThat(last.values()).hasSize(ALL.size());
            askFor(5);
        }
    }

    @Test
    void a_broker_that_becomes_slower_step_by_step_misses_no_batch() {
        for (int seconds : new int[] {4, 9, 1, 8}) {
            latency = Duration.ofSeconds(seconds);
            askFor(10);
            assertThat(last.values()).hasSize(ALL.size());
        }
    }

    @Test
    void a_broker_that_is_suddenly_very_slow_is_recognized_before_all_parts_are_tried() {
        latency = Duration.ofSeconds(7);
        askFor(35);
        assertThat(last.values()).hasSize(ALL.size());
    }

    @Test
    void a_slow_response_to_one_kind_of_query_gives_the_other_kinds_more_time() {
        latency = Duration.ofSeconds(7);
        askFor(60);
        assertThat(queries.haveMembers(Set.of(GROUP)).values()).containsOnlyKeys(GROUP);
    }

    @Test
    void a_partition_that_hangs_is_also_found_at_a_slow_broker() {
        latency = Duration.ofSeconds(4);
        askFor(10);
        hanging.add(partition(7));
        askFor(180);
        assertThat(last.timedOut()).containsExactly(partition(7));
    }

    @Test
    void a_broker_that_is_quick_again_gets_the_short_timeout_again() {
        latency = Duration.ofSeconds(7);
        askFor(60);
        latency = Duration.ZERO;
        askFor(100);
        hanging.add(partition(7));
        askFor(10);
        assertThat(last.timedOut()).contains(partition(7));
    }

    @Test
    void a_broker_that_is_too_slow_for_a_second_connection_gets_its_time_on_the_first() {
        canProbe = false;
        latency = Duration.ofSeconds(6);
        connectionCheck = Duration.ofSeconds(11);
        askFor(150);
        assertThat(last.values()).hasSize(ALL.size());
    }

    @Test
    void a_probe_that_cannot_connect_does_not_lengthen_the_timeout() {
        canProbe = false;
        hanging.addAll(ALL);
        askFor(20);
        hanging.clear();
        latency = Duration.ofSeconds(6);
        askFor(120);
        assertThat(last.values()).isEmpty();
    }

    @Test
    void a_batch_that_cannot_connect_does_not_lengthen_the_timeout() {
        canConnect = false;
        askFor(15);
        canConnect = true;
        hanging.add(partition(7));
        askFor(10);
        assertThat(last.timedOut()).contains(partition(7));
    }

    @Test
    void brokers_that_turn_slow_during_a_batch_get_the_next_batch_at_once() {
        canProbe = false;
        latency = Duration.ofSeconds(6);
        connectionCheck = Duration.ofSeconds(8);
        askFor(25);
        assertThat(last.values()).hasSize(ALL.size());
    }

    @Test
    void other_work_only_leaves_the_first_connection_while_a_broker_is_slow() {
        askFor(10);
        assertThat(queries.forBackground()).isSameAs(queries);

        latency = Duration.ofSeconds(2);
        askFor(10);
        assertThat(queries.forBackground()).isSameAs(broker.separately());

        latency = Duration.ZERO;
        askFor(60);
        assertThat(queries.forBackground()).isSameAs(queries);
    }

    @Test
    void a_slow_broker_names_a_transaction_at_the_only_attempt() {
        latency = Duration.ofSeconds(7);
        assertThat(queries.transactions(Map.of(partition(7), 0L))).containsOnlyKeys(partition(7));
    }

    @Test
    void an_offline_partition_does_not_keep_a_slow_broker_from_getting_its_time() {
        offline.add(partition(7));
        askFor(30);
        latency = Duration.ofSeconds(6);
        askFor(60);
        for (int round = 0; round < 60; round++) {
            assertThat(last.values()).hasSize(ALL.size() - 1);
            askFor(5);
        }
    }

    @Test
    void no_partition_is_probed_while_all_brokers_are_down() {
        hanging.addAll(ALL);
        outage = Optional.of("The brokers do not answer.");
        askFor(60);
        assertThat(requests).isEqualTo(12);
    }

    @Test
    void a_search_by_timestamp_leaves_out_a_partition_that_is_known_to_hang() {
        hanging.add(partition(7));
        askFor(40);
        var answers = queries.firstRecords(Map.of(partition(6), Instant.EPOCH, partition(7), Instant.EPOCH));
        assertThat(answers.values()).containsOnlyKeys(partition(6));
        assertThat(answers.timedOut()).containsExactly(partition(7));
    }

    @Test
    void a_partition_that_nobody_asks_for_is_no_longer_probed() {
        hanging.add(partition(7));
        askFor(60);
        time.advance(Duration.ofMinutes(3));
        requests = 0;
        time.advance(Duration.ofMinutes(10));
        assertThat(requests).isZero();
    }

    @Test
    void a_command_gets_all_other_answers_from_its_only_call() {
        hanging.add(partition(7));
        var answers = IsolatedQueries.forCommand(broker).offsets(ALL, BrokerQueries.Bound.END);
        assertThat(answers.timedOut()).containsExactly(partition(7));
        assertThat(answers.values()).hasSize(ALL.size() - 1);
    }
}
