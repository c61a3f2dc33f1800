package dev.topoxy.monitor.observe.offset;

import static dev.topoxy.monitor.observe.offset.Simulation.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.UnknownStatusReason;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.round.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests groups without an instance in which nothing has failed. */
class HarmlessEndsTest {

    private final Simulation world = new Simulation();

    @Test
    void an_application_that_no_longer_uses_the_proxy_has_no_stopped_tasks() {
        world.protocol = Protocol.STREAMS;
        world.input(10);
        SimulatedConsumer proxied = world.start(0, 1);
        proxied.reportTasks("0_0", "0_1");
        world.run(60);
        proxied.stop();
        world.run(10);
        assertThat(world.shop().waitingTasks()).hasSize(2);

        Simulation.Proxy watched = world.proxy;
        world.proxy = world.new Proxy();
        world.start(0, 1);
        world.proxy = watched;
        world.run(60);

        assertThat(world.shop().waitingTasks()).isEmpty();
        assertThat(UnknownStatusReason.reason(world.shop())).startsWith("The group is active at the brokers");
    }

    @Test
    void only_records_that_were_fetched_and_not_committed_are_suspects() {
        world.input(5);
        SimulatedConsumer closed = world.start(0, 1);
        world.run(70);
        closed.stop();
        world.run(90);
        assertThat(world.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.text()).contains("last to leave").doesNotContain("cannot be processed");
            assertThat(problem.command()).isEmpty();
        });

        SimulatedConsumer crashed = world.start(0, 1);
        world.run(190);
        crashed.crash();
        world.run(90);

        assertThat(world.problems().get(0).command().orElseThrow()).contains("--offset");
    }

    @Test
    void an_application_whose_topics_were_deleted_after_its_close_misses_nothing() {
        world.protocol = Protocol.STREAMS;
        world.log(0).append(100);
        SimulatedConsumer thread =
                world.start(List.of(new TopicPartition(Simulation.TOPIC, 0), new TopicPartition("refunds", 0)));
        world.run(70);
        thread.stop();
        world.committed.clear();
        List.of(Simulation.TOPIC, "refunds").forEach(topic -> world.topicErrors.put(topic, Errors.REQUEST_TIMED_OUT));

        world.run(900, () -> assertThat(world.problems()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void offsets_that_a_tool_copies_are_neither_healthy_nor_an_alarm(boolean allApplicationsHaveLimits) {
        Optional<Duration> limit = Optional.of(Duration.ofMinutes(3)).filter(any -> allApplicationsHaveLimits);
        world.proxy.model.declare(new DeclaredLimitsByPattern(
                List.of(new DeclaredLimitsByPattern.Entry("*", new DeclaredLimits(limit, limit, Set.of())))));
        world.input(5);
        for (int minute = 0; minute < 40; minute++) {
            if (minute < 10) {
                commit(GROUP, "", world.log(0).end());
                world.committed.put(
                        new TopicPartition(Simulation.TOPIC, 0), world.log(0).end());
            }
            world.run(60, () -> {
                assertThat(world.proxy.applications.verdictOn(GROUP).status()).isEqualTo(Verdict.Status.UNKNOWN);
                assertThat(world.shop().offsets().consumedPerSecond()).isEmpty();
            });
        }
        assertThat(UnknownStatusReason.reason(world.shop())).contains("MirrorMaker");
    }

    /** The job reads with one consumer, and commits with another. Neither joins the group. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_job_of_which_only_commits_are_seen_is_held_to_its_declared_limit(boolean isDelay) {
        Optional<Duration> limit = Optional.of(Duration.ofMinutes(3));
        world.proxy.model.declare(new DeclaredLimitsByPattern(List.of(new DeclaredLimitsByPattern.Entry(
                "shop", new DeclaredLimits(limit.filter(any -> isDelay), limit.filter(any -> !isDelay), Set.of())))));
        world.input(5);
        Runnable runJob = () -> {
            commit(GROUP, "", world.log(0).end());
            world.committed.put(
                    new TopicPartition(Simulation.TOPIC, 0), world.log(0).end());
        };
        for (int minute = 0; minute < 20; minute++) {
            world.run(60, () -> assertThat(world.problems()).isEmpty());
            runJob.run();
        }

        assertThat(world.secondsUntil(() -> !world.problems().isEmpty())).isBetween(180, 360);
        world.run(
                3_600,
                () -> assertThat(world.problems()).singleElement().satisfies(problem -> {
                    assertThat(problem.kind()).isEqualTo(Problem.Kind.FALLING_BEHIND);
                    assertThat(problem.text()).contains("Commits stand at offset", "commits, but no consumer");
                }));

        runJob.run();
        assertThat(world.secondsUntil(() -> world.problems().isEmpty())).isLessThanOrEqualTo(120);
    }

    @ParameterizedTest
    @CsvSource({
        "cache-0f8fad5b-d9cb-469f-a165-70867728950e, cache-7c9e6679-7425-40de-944b-e07fc1f90ae7, true",
        "cache-7d9f8b6c54-x2k4p, cache-5c6b7d8f9-qw7zn, true",
        "cache-0f8fad5b-d9cb-469f-a165-70867728950e, mails-7c9e6679-7425-40de-944b-e07fc1f90ae7, false",
        "cache-1, cache-2, false"
    })
    void the_group_of_one_pod_is_finished_if_another_pod_has_replaced_it(
            String first, String second, boolean isReplaced) {
        world.input(5);
        runPod(first);
        runPod(second);
        world.run(300);

        assertThat(world.proxy.applications.verdictOn(first).problems()).hasSize(isReplaced ? 0 : 1);
        assertThat(world.proxy.applications.verdictOn(second).problems())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.STOPPED);
    }

    private void runPod(String group) {
        Client client = Client.of(new TestClient(group, TestClient.ALICE.principal()));
        var member = new MemberEvent.Origin(group, "member", Protocol.CONSUMER, new ConnectionId(group), client);
        world.run(60, () -> {
            world.proxy.groups.record(MemberEvent.Accepted.alive(member, 1));
            commit(group, "member", world.log(0).end());
        });
        world.proxy.groups.record(new MemberEvent.Left(member, RebalanceTrigger.CLOSED));
    }

    private void commit(String group, String member, long offset) {
        world.proxy
                .offsets
                .tracker()
                .committed(group, member, List.of(CommittedOffset.of(Simulation.TOPIC, 0, offset, "")));
        world.foreign.put(
                group, Map.of(new TopicPartition(Simulation.TOPIC, 0), Optional.of(new OffsetAndMetadata(offset))));
    }
}
