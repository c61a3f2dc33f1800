package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.topoxy.monitor.model.offset.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Compares the predicted time to catch up with the time that simulated consumers then take. */
class CatchUpTest {

    private final Simulation world = new Simulation();

    private Optional<Duration> predicted() {
        return world.shop().offsets().timeToCatchUp();
    }

    /** Starts a member for each speed. Ten records arrive per second in each partition, and 20,000 wait. */
    private List<SimulatedConsumer> behind(int... speeds) {
        world.input(10);
        List<SimulatedConsumer> members = new ArrayList<>();
        for (int partition = 0; partition < speeds.length; partition++) {
            world.log(partition).append(20_000);
            SimulatedConsumer member = world.start(partition);
            member.speed = speeds[partition];
            members.add(member);
        }
        world.run(180);
        return members;
    }

    @Test
    void the_slowest_member_decides_when_the_application_has_caught_up() {
        behind(60, 30);
        long predicted = predicted().orElseThrow().toSeconds();

        long took = world.secondsUntil(
                () -> world.shop().offsets().in(PartitionState.BEHIND).isEmpty());

        assertThat(predicted).isCloseTo(took, within(60L)).isCloseTo(820, within(60L));
        assertThat(predicted()).isEmpty();
    }

    @Test
    void a_fast_member_does_not_make_up_for_one_that_falls_behind() {
        behind(60, 5);

        assertThat(world.shop().offsets().in(PartitionState.BEHIND)).hasSize(2);
        assertThat(predicted()).isEmpty();
    }

    @Test
    void nothing_is_predicted_once_a_member_is_blocked() {
        List<SimulatedConsumer> members = behind(30, 30);
        assertThat(predicted()).isPresent();

        members.get(0).blocked = true;
        world.run(120);

        assertThat(predicted()).isEmpty();
    }
}
