package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.offset.Simulation.Proxy;
import dev.topoxy.monitor.round.Verdict.Status;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a consumer whose connections a load balancer has spread over two gateways, with a viewer beside them. */
@Tag("long")
class BalancedGatewaysTest {
    private final Simulation world = new Simulation();
    private final Proxy second = world.new Proxy();
    private SimulatedConsumer consumer;

    @BeforeEach
    void start() {
        world.peers.addAll(List.of(second, world.new Proxy()));
        world.input(10);
        consumer = world.start(0, 1);
        consumer.fetchThrough(second);
    }

    private List<PartitionOffsets> exported() {
        return world.proxies().stream()
                .flatMap(each -> each.applications.verdictOn(GROUP).offsetsHere().partitions().stream())
                .toList();
    }

    private void assertEverywhere(Status status, Kind... problems) {
        assertThat(world.proxies()).allSatisfy(each -> {
            assertThat(each.applications.verdictOn(GROUP).problems())
                    .extracting(Problem::kind)
                    .containsExactly(problems);
            assertThat(each.applications.verdictOn(GROUP).status()).isEqualTo(status);
        });
    }

    @Test
    void each_partition_is_exported_once_and_no_broker_is_asked() {
        world.run(90);
        world.queries = 0;
        world.run(600, () -> {
            assertThat(exported()).extracting(PartitionOffsets::partition).containsExactlyInAnyOrder(0, 1);
            assertEverywhere(Status.HEALTHY);
        });
        assertThat(world.queries).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void all_proxies_see_it_fall_behind(boolean queries) {
        world.whyUnavailable = queries ? Optional.empty() : Optional.of("No login.");
        world.run(150);
        consumer.speed = 4;
        world.run(120);
        world.run(60, () -> assertEverywhere(Status.CRITICAL, Kind.FALLING_BEHIND));
    }

    @Test
    void all_proxies_see_it_blocked_and_export_it_once() {
        world.run(150);
        consumer.blocked = true;
        world.run(120);
        world.run(300, () -> {
            assertEverywhere(Status.CRITICAL, Kind.NO_PROGRESS);
            assertThat(exported())
                    .extracting(PartitionOffsets::state)
                    .containsExactly(PartitionState.BLOCKED, PartitionState.BLOCKED);
        });
    }

    @Test
    void the_brokers_say_what_became_of_a_transaction_that_ends_at_the_other_gateway() {
        consumer.endTransactionsThrough(second);
        consumer.commitInterval = 1;
        world.run(90);
        world.run(300, () -> {
            assertEverywhere(Status.HEALTHY);
            assertThat(world.shop().lag().orElseThrow()).isLessThanOrEqualTo(400);
        });
    }

    @Test
    void without_queries_such_a_commit_is_unknown_and_never_blocked() {
        world.whyUnavailable = Optional.of("No login.");
        world.run(150);
        consumer.endTransactionsThrough(second);
        world.run(90);
        world.run(900, () -> {
            assertEverywhere(Status.UNKNOWN);
            assertThat(world.shop().offsets().whyUnknown()).contains("No login.");
        });
    }
}
