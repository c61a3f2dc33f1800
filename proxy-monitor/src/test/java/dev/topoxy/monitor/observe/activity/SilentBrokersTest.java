package dev.topoxy.monitor.observe.activity;

import static dev.topoxy.filters.testkit.TestConnection.brokerWithId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.observe.activity.ConnectionMeter.Reading;
import dev.topoxy.monitor.observe.broker.BrokerTracker;
import dev.topoxy.monitor.observe.broker.Outage;
import dev.topoxy.monitor.observe.group.Lateness;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SilentBrokersTest {

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-03-01T12:00:00Z"));
    private final BrokerTracker tracker = new BrokerTracker(
            new TrafficTracker(HeapShare.unlimited(), time::nanoTime, time),
            () -> Lateness.WITHOUT_STALL,
            HeapShare.unlimited(),
            time);
    private final SilentBrokers brokers = new SilentBrokers(tracker);

    @Test
    void a_broker_is_unreachable_for_those_who_wait_until_it_responds_on_the_same_connection() {
        waits("shop", 20);
        waits("billing", 0);
        brokers.report();
        assertThat(unreachableFor("shop")).containsExactly(1);
        assertThat(unreachableFor("billing")).isEmpty();

        isAnswered("shop");
        brokers.report();
        assertThat(unreachableFor("shop")).isEmpty();
    }

    @Test
    void a_broker_that_is_late_or_answers_others_is_only_slow() {
        waits("shop", 10);
        brokers.report();
        waits("shop", 20);
        isAnswered("billing");
        brokers.report();

        assertThat(unreachableFor("shop")).isEmpty();
    }

    @Test
    void responses_on_old_connections_do_not_show_that_new_ones_succeed() {
        tracker.connectFailed(brokerWithId(1), "Connection refused");
        tracker.referred("shop", 1);
        isAnswered("billing");
        brokers.report();

        assertThat(unreachableFor("shop")).containsExactly(1);
    }

    private void waits(String group, int seconds) {
        brokers.add(
                Optional.of(brokerWithId(1)),
                group,
                new Reading(Map.of(), 0, 0, Duration.ofSeconds(seconds), true, false));
    }

    private void isAnswered(String group) {
        brokers.add(Optional.of(brokerWithId(1)), group, new Reading(Map.of(), 0, 0, Duration.ZERO, true, true));
    }

    private List<Integer> unreachableFor(String group) {
        return tracker.obstacles(group).stream()
                .flatMap(obstacles -> obstacles.outages().stream())
                .map(Outage::broker)
                .toList();
    }
}
