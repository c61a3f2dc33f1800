package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.ProblemEvent;
import dev.topoxy.monitor.judge.diagnosis.ProblemLog;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** Stopped groups give way to running ones, but never take the alarm of a lasting application with them. */
@Tag("long")
class DeadGroupsTest {

    private final Simulation world = new Simulation();

    DeadGroupsTest() {
        world.step = 5;
        world.diagnosisInterval = 15;
    }

    static Stream<Arguments> floods() {
        return Stream.of(
                Arguments.of(MonitorHeapParts.OFFSETS, true, true),
                Arguments.of(MonitorHeapParts.OFFSETS, false, false),
                Arguments.of(MonitorHeapParts.PROGRESS, true, true),
                Arguments.of(MonitorHeapParts.TRAFFIC, false, true));
    }

    @ParameterizedTest
    @MethodSource("floods")
    void short_lived_groups_give_way(HeapPart part, boolean leaveLag, boolean hasQueries) {
        world.whyUnavailable = hasQueries ? Optional.empty() : Optional.of("No login");
        SimulatedConsumer lasting = start("lasting");
        world.run(660);
        stop(lasting, true);
        world.run(120);
        List<Problem.Kind> alarm = problems("lasting");
        assertThat(alarm.contains(Problem.Kind.STOPPED) || !hasQueries).isTrue();
        pass(70, 15, leaveLag);
        // The data of a stopped group shrinks for a few minutes.
        world.run(300);
        fill(world.proxy.share.part(part));

        startShop();
        world.run(240, () -> assertThat(problems("lasting")).isEqualTo(alarm));

        world.run(45, () -> assertThat(verdict(Simulation.GROUP).whyUnknown()).isEmpty());
        assertThat(verdict(Simulation.GROUP).status()).isEqualTo(Status.HEALTHY);
        assertThat(groups()).contains("lasting");
    }

    @Test
    void no_group_is_forgotten_while_there_is_room() {
        world.run(70);
        pass(60, 15, true);
        world.run(180);

        assertThat(groups()).hasSize(60);
    }

    @Test
    void an_application_that_may_be_older_than_the_proxy_keeps_its_alarm() {
        SimulatedConsumer old = start("old");
        world.run(70);
        stop(old, true);
        pass(60, 15, true);
        world.run(120);
        fill(world.proxy.share.part(MonitorHeapParts.OFFSETS));
        world.run(120);

        assertThat(groups()).hasSize(51);
        assertThat(problems("old")).containsExactly(Problem.Kind.STOPPED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_application_that_has_run_for_a_minute_keeps_its_alarm_while_shorter_ones_pass(boolean hasQueries) {
        world.run(70);
        SimulatedConsumer young = start("young", GroupKind.STREAMS);
        world.run(65);
        stop(young, true);
        world.run(120);
        assertThat(problems("young")).containsExactly(Problem.Kind.STOPPED);
        world.whyUnavailable = hasQueries ? Optional.empty() : Optional.of("No login");

        pass(60, 15, true, GroupKind.STREAMS);
        Runnable staysRaised = () -> assertThat(problems("young")).containsExactly(Problem.Kind.STOPPED);
        world.run(120, staysRaised);
        fill(world.proxy.share.part(MonitorHeapParts.OFFSETS));
        world.run(120, staysRaised);
        assertThat(groups()).hasSize(50);

        start("young", GroupKind.STREAMS);
        world.run(45);
        assertThat(problems("young")).isEmpty();
    }

    @Test
    void the_alarm_of_a_forgotten_group_is_not_said_to_have_ended() {
        world.run(70);
        pass(60, 15, true);
        world.run(120);
        List<ProblemEvent> events = new ArrayList<>();
        world.proxy.model.subscribe(events::add);

        try (LogLines log = new LogLines(ProblemLog.class, Level.INFO)) {
            fill(world.proxy.share.part(MonitorHeapParts.OFFSETS));
            world.run(120);

            assertThat(log.warnings()).hasSize(10).noneMatch(line -> line.contains("ended"));
        }
        assertThat(groups()).hasSize(50);
        assertThat(events).hasSize(10).extracting(ProblemEvent::type).containsOnly(ProblemEvent.Type.FORGOTTEN);
    }

    @Test
    void an_alarm_outlasts_a_loss_of_the_groups_own_data() {
        SimulatedConsumer lasting = start("lasting");
        world.run(660);
        stop(lasting, true);
        world.run(120);

        world.run(120, () -> {
            world.proxy.share.lost("lasting", world.proxy.groups.nanoTime());
            assertThat(problems("lasting")).startsWith(Problem.Kind.STOPPED);
        });
    }

    @Test
    void lasting_groups_without_a_problem_only_give_way_to_a_running_group_that_lacks_memory() {
        SimulatedConsumer behind = start("behind");
        pass(10, 660, false);
        stop(behind, true);
        world.run(660);
        fill(world.proxy.share.part(MonitorHeapParts.OFFSETS));
        world.run(60);
        assertThat(groups()).hasSize(11);

        startShop();
        world.run(240);

        assertThat(verdict(Simulation.GROUP).status()).isEqualTo(Status.HEALTHY);
        assertThat(problems("behind")).containsExactly(Problem.Kind.STOPPED);
    }

    /** Takes all that a new group may use. */
    private static void fill(HeapShare share) {
        assertThat(share.tryAcquire(share.capacity() - share.capacity() / 16 - share.used()))
                .isTrue();
    }

    private void startShop() {
        world.input(5);
        SimulatedConsumer shop = world.start(0, 1, 2, 3, 4, 5);
        shop.transactional = true;
        shop.join(GroupKind.CONSUMER, Duration.ofSeconds(45), Simulation.TOPIC);
    }

    private void pass(int groups, int seconds, boolean leaveLag) {
        pass(groups, seconds, leaveLag, GroupKind.CONSUMER);
    }

    private void pass(int groups, int seconds, boolean leaveLag, GroupKind kind) {
        List<SimulatedConsumer> all = IntStream.range(0, groups)
                .mapToObj(each -> start("job" + each, kind))
                .toList();
        world.run(5);
        // Heartbeats are enough from here on, and cost less to simulate.
        all.forEach(each -> each.blocked = true);
        world.run(seconds);
        all.forEach(each -> stop(each, leaveLag));
    }

    private SimulatedConsumer start(String group) {
        return start(group, GroupKind.CONSUMER);
    }

    private SimulatedConsumer start(String group, GroupKind kind) {
        TopicPartition input = new TopicPartition(group, 0);
        world.readers.put(group, group);
        world.log(input).append(10);
        SimulatedConsumer consumer = world.start(List.of(input));
        consumer.join(kind, Duration.ofSeconds(45), group);
        return consumer;
    }

    private void stop(SimulatedConsumer consumer, boolean leavesLag) {
        consumer.stop();
        if (leavesLag) {
            world.log(new TopicPartition(consumer.group(), 0)).append(100);
        }
    }

    private List<String> groups() {
        return world.proxy.offsets.tracker().groupIds();
    }

    private Verdict verdict(String group) {
        return world.proxy.applications.verdictOn(group);
    }

    private List<Problem.Kind> problems(String group) {
        return verdict(group).problems().stream().map(Problem::kind).toList();
    }
}
