package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.LastingRecords;
import dev.topoxy.monitor.view.Applications;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a proxy shows of a group that has stopped with nothing waiting, also after its own restart. */
@Tag("long")
class StoppedGroupsTest {

    private final Simulation world = new Simulation();
    private SimulatedConsumer consumer;

    @BeforeEach
    void processEverything() {
        world.checkpoints = Optional.of(LastingRecords.likeTopic(world::now));
        world.restartProxy();
        world.input(5);
        consumer = world.start(0, 1);
        world.run(60);
        world.input(0);
        world.run(60);
    }

    private void stopAndRestartProxy() {
        consumer.stop();

        world.run(60);
        world.restartProxy();
    }

    private int followed() {
        return world.proxies().stream()
                .mapToInt(each -> each.applications
                        .verdictOn(GROUP)
                        .offsetsHere()
                        .partitions()
                        .size())
                .sum();
    }

    @Test
    void a_group_is_stopped_once_a_restart_would_be_over_and_until_it_runs() {
        world.run(
                600,
                () -> assertThat(Diagnosis.isStopped(world.shop())).as("idle").isFalse());
        consumer.stop();
        world.run(40, () -> assertThat(Diagnosis.isStopped(world.shop())).isFalse());
        world.run(20);
        world.run(7_500, () -> {
            assertThat(Diagnosis.isStopped(world.shop())).isTrue();
            assertThat(world.proxy.applications.verdictOn(GROUP).status()).isEqualTo(Status.UNKNOWN);
        });

        world.start(0, 1);
        world.run(5);
        assertThat(Diagnosis.isStopped(world.shop())).isFalse();
    }

    @Test
    void a_restarted_proxy_shows_the_records_that_wait_until_the_group_is_deleted() {
        stopAndRestartProxy();
        world.run(75);
        assertThat(world.shop().lag()).hasValue(0);
        assertThat(Diagnosis.isStopped(world.shop())).isTrue();
        assertThat(world.proxy.applications.verdictOn(GROUP).status()).isEqualTo(Status.UNKNOWN);

        world.log(0).append(700);
        world.run(150);
        assertThat(world.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.title()).isEqualTo("No instance is reading");
            assertThat(problem.text()).startsWith("700 records wait.");
        });

        world.committed.clear();
        world.run(60);
        assertThat(followed()).isZero();
        assertThat(world.problems()).isEmpty();
    }

    @Test
    void a_single_offset_that_nobody_has_fetched_may_be_a_marker() {
        stopAndRestartProxy();
        world.log(0).append(1);
        world.run(600, () -> assertThat(world.problems()).isEmpty());
        assertThat(world.shop().lag()).hasValue(1);
    }

    @Test
    void brokers_that_are_down_at_first_are_asked_again() {
        world.whyUnavailable = Optional.of("No connection.");
        stopAndRestartProxy();
        world.run(900);
        world.whyUnavailable = Optional.empty();
        world.run(15);
        assertThat(world.shop().lag()).hasValue(0);
    }

    @Test
    void a_sidecar_does_not_ask_for_the_groups_of_others() {
        world.mode = Mode.SIDECAR;
        stopAndRestartProxy();
        world.queries = 0;
        world.run(300);
        assertThat(world.queries).isZero();
    }

    @Test
    void a_group_that_runs_without_the_proxy_is_not_followed() {

        world.run(5);
        world.proxy = world.new Proxy();
        world.run(300, () -> assertThat(followed()).isZero());
    }

    @Test
    void only_one_of_several_restarted_proxies_keeps_asking() {
        stopAndRestartProxy();
        world.peers.add(world.new Proxy());
        world.peers.add(world.new Proxy());
        world.run(150);
        world.run(300, () -> assertThat(followed()).isEqualTo(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void after_a_restart_the_list_is_not_complete_until_it_has_the_stopped_group(boolean hasStore) {
        consumer.stop();
        world.input(5);
        world.run(180);
        world.checkpoints = world.checkpoints.filter(any -> hasStore);

        world.restartProxy();

        Applications list = world.proxy.applications;
        assertThat(list.isComplete()).isFalse();
        world.run(
                75,
                () -> assertThat(!list.isComplete() || list.find(GROUP).isPresent())
                        .isTrue());
        assertThat(list.isComplete()).isTrue();
    }

    @Test
    void without_queries_the_list_is_complete_once_the_stopped_group_runs_again() {
        world.whyUnavailable = Optional.of("No credentials.");
        consumer.stop();
        world.restartProxy();
        world.run(120);
        assertThat(world.proxy.applications.isComplete()).isFalse();

        world.start(0, 1);
        world.run(15);

        assertThat(world.proxy.applications.isComplete()).isTrue();
    }

    @Test
    void the_list_says_why_the_brokers_cannot_be_asked_for_stopped_groups() {
        world.checkpoints = Optional.empty();
        world.whyUnavailable = Optional.of("No connection.");
        stopAndRestartProxy();
        world.run(300);

        assertThat(world.proxy.applications.whyStoppedAreMissing().orElseThrow())
                .endsWith("No connection.");
    }
}
