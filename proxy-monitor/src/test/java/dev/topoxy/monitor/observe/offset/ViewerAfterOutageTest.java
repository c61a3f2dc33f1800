package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.observe.offset.Simulation.Proxy;
import dev.topoxy.monitor.share.fleet.FleetLink;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * After an outage, a consumer begins at its committed offset, and commits its backlog a moment later. A viewer learns of
 * the start from the gateway, and of the commit from its own query. It must not put them in the wrong order.
 */
class ViewerAfterOutageTest {

    private final Simulation world = new Simulation();
    private final Proxy gateway = world.proxy;
    private final Proxy viewer = world.new Proxy();
    private final SimulatedConsumer consumer = world.start(0, 1).seenToStart();

    @BeforeEach
    void runUntilTheViewerQueriesTheBrokersItself() {
        consumer.commitInterval = 1;
        consumer.commitsStreamTime = false;
        world.input(5);
        world.proxy = viewer;
        world.peers.add(gateway);
        world.run(60);

        world.peers.clear();
        world.consumers.clear();
        world.run(80);
    }

    private void reconnectAndCatchUp() {
        consumer.connect(gateway);
        world.consumers.add(consumer);
        world.run(1);
    }

    private List<OffsetBreak> breaksOnceSummariesArriveAgain() {
        world.peers.add(gateway);
        world.run(60);
        assertThat(world.shop().lag()).isPresent();
        return world.shop().positionHistory().breaks();
    }

    @Test
    void a_start_in_a_late_summary_is_not_compared_with_a_later_commit() {
        reconnectAndCatchUp();
        Runnable arrival = FleetLink.sendLater(gateway.exchange, List.of(viewer.exchange));
        consumer.commitInterval = 0;
        world.run(29);
        arrival.run();
        world.run(5);
        consumer.commitInterval = 1;

        assertThat(breaksOnceSummariesArriveAgain()).isEmpty();
    }

    @Test
    void a_start_is_not_compared_with_a_commit_from_a_query_that_was_waiting_then() {
        world.duringNextQuery = Optional.of(() -> {
            world.pause(7);
            reconnectAndCatchUp();
            FleetLink.send(gateway.exchange, List.of(viewer.exchange));
        });
        world.secondsUntil(() -> world.duringNextQuery.isEmpty());

        assertThat(world.consumers).contains(consumer);
        assertThat(breaksOnceSummariesArriveAgain()).isEmpty();
    }

    @Test
    void a_real_step_back_is_still_found() {
        reconnectAndCatchUp();
        world.peers.add(gateway);
        world.run(30);
        consumer.stop();
        world.run(10);
        consumer.commit(new TopicPartition(Simulation.TOPIC, 0), 100, "", Errors.NONE);
        world.run(30);

        assertThat(world.shop().positionHistory().breaks())
                .extracting(OffsetBreak::cause, OffsetBreak::effect)
                .containsExactly(tuple(OffsetBreak.Cause.RESET, OffsetBreak.Effect.REPEATED));
    }
}
