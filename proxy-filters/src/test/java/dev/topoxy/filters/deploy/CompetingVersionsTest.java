package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks two new versions with the same topics, each of which may replace the running one, but not join the other. */
class CompetingVersionsTest extends DeploymentFixture {

    private static final AppVersion FIRST = WITH_RETURNS.withLocalStores("cache");
    private static final AppVersion SECOND = WITH_RETURNS.withLocalStores("buffer");
    private static final Duration A_WHILE = Duration.ofSeconds(10);

    @BeforeEach
    void startOldVersion() {
        start(OLD, "old");
        connection.runOn(GlobalEventExecutor.INSTANCE);
    }

    @Test
    void the_second_version_waits_for_the_description_of_the_first_and_is_compared_with_it() {
        deployFirstWhileSecondWaits();
        run(A_WHILE, SECOND, "second");
        assertThat(coordinator.members).containsExactly("first");

        describe(FIRST, "first");

        assertThat(run(A_WHILE, SECOND, "second").errorMessage()).contains("cache");
    }

    @Test
    void another_instance_of_the_first_version_joins_when_the_description_has_arrived() {
        awaitHandover(FIRST, "first");
        leave("old");
        beat("first");
        join(FIRST, "late");
        run(A_WHILE, FIRST, "late");
        assertThat(coordinator.members).containsExactly("first");

        describe(FIRST, "first");
        run(A_WHILE, FIRST, "late");

        assertThat(coordinator.members).containsExactly("first", "late");
    }

    @Test
    void with_a_store_that_all_proxies_share_the_wait_has_no_limit() {
        shareStore();
        deployFirstWhileSecondWaits();

        assertThat(run(Duration.ofMinutes(2), SECOND, "second").errorMessage()).isNull();
        assertThat(coordinator.members).containsExactly("first");
    }

    @Test
    void an_instance_of_the_same_version_at_another_proxy_needs_no_stored_description() {
        deployFirstAtAnotherProxyWhileTwinWaits();

        run(A_WHILE, FIRST, "twin");

        assertThat(coordinator.members).containsExactly("first", "twin");
    }

    @Test
    void an_instance_of_the_same_version_does_not_vouch_for_other_members() {
        deployFirstAtAnotherProxyWhileTwinWaits();
        coordinator.members.add("unknown");

        run(Duration.ofMinutes(1), FIRST, "twin");

        assertThat(coordinator.members).doesNotContain("twin");
    }

    private void deployFirstAtAnotherProxyWhileTwinWaits() {
        shareStore();
        awaitHandover(FIRST, "twin");
        var ofTwin = connection;
        allow(TopologyChanges.ALLOW_SAFE);
        awaitHandover(FIRST, "first");
        leave("old");
        assertThat(beat("first").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        connection = ofTwin;
    }

    @Test
    void with_a_memory_store_the_description_may_be_at_another_proxy_so_the_wait_ends() {
        deployFirstWhileSecondWaits();

        run(Duration.ofSeconds(40), SECOND, "second");

        assertThat(coordinator.members).containsExactly("first", "second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a-rival", "z-rival"})
    void a_member_leaves_unnoticed_if_another_has_joined_the_empty_group_at_the_same_time(String rival) {
        awaitHandover(SECOND, "second");
        leave("old");
        coordinator.afterJoin = () -> coordinator.members.add(rival);

        assertThat(beat("second").memberEpoch()).isEqualTo(WaitingResponses.WAITING_EPOCH);
        assertThat(coordinator.members).containsExactly(rival);

        connection.clientId("second-thread");
        assertThat(send(SECOND.join("sibling").setProcessId("process-of-second"))
                        .memberEpoch())
                .isEqualTo(WaitingResponses.WAITING_EPOCH);
    }

    /** A plugin for Kafka 4.4 keeps one description for each topology epoch, which a deployment does not change. */
    @Test
    void the_description_of_the_old_topics_does_not_pass_for_that_of_a_rival() {
        TopologyDescriptionService builtIn = store;
        store = (TopologyDescriptionService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TopologyDescriptionService.class},
                (proxy, method, arguments) -> method.getName().equals("storedDigest")
                        ? CompletableFuture.completedFuture(Optional.of("digest of the old version"))
                        : method.invoke(builtIn, arguments));
        allow(TopologyChanges.ALLOW_SAFE);
        connection.runOn(GlobalEventExecutor.INSTANCE);
        awaitHandover(SECOND, "second");
        leave("old");
        coordinator.afterJoin = () -> coordinator.members.add("a-rival");

        assertThat(run(A_WHILE, SECOND, "second").memberEpoch()).isEqualTo(WaitingResponses.WAITING_EPOCH);
        assertThat(coordinator.members).containsExactly("a-rival");
    }

    @Test
    void the_member_with_the_lowest_id_stays_if_the_other_leaves() {
        awaitHandover(FIRST, "first");
        leave("old");
        coordinator.afterJoin = () -> coordinator.members.add("z-rival");
        coordinator.afterDescribe = () -> coordinator.members.remove("z-rival");

        StreamsGroupHeartbeatResponseData response = beat("first");

        assertThat(response.memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(response.topologyDescriptionRequired()).isTrue();
    }

    @Test
    void a_member_does_not_stay_if_the_group_cannot_be_described_after_its_join() {
        awaitHandover(FIRST, "first");
        leave("old");
        coordinator.afterJoin = () -> coordinator.describeError = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        assertThat(beat("first").memberEpoch()).isEqualTo(WaitingResponses.WAITING_EPOCH);
        assertThat(coordinator.members).isEmpty();

        coordinator.afterJoin = () -> {};
        coordinator.describeError = Errors.NONE;
        run(A_WHILE, FIRST, "first");

        assertThat(coordinator.members).containsExactly("first");
    }

    @Test
    void an_ordinary_handover_takes_one_heartbeat_and_three_descriptions_of_the_group() {
        awaitHandover(FIRST, "first");
        leave("old");
        coordinator.broker.received().clear();

        assertThat(beat("first").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
        assertThat(coordinator.broker.received(ApiKeys.STREAMS_GROUP_DESCRIBE)).hasSize(3);
    }

    private void shareStore() {
        TopologyDescriptionService builtIn = store;
        store = (TopologyDescriptionService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TopologyDescriptionService.class},
                (proxy, method, arguments) ->
                        method.getName().equals("history") ? Optional.empty() : method.invoke(builtIn, arguments));
        allow(TopologyChanges.ALLOW_SAFE);
    }

    private void awaitHandover(AppVersion version, String member) {
        join(version, member);
        assertThat(run(Duration.ofSeconds(4), version, member).errorMessage()).isNull();
    }

    /** Returns before the first version has pushed its description. */
    private void deployFirstWhileSecondWaits() {
        awaitHandover(FIRST, "first");
        awaitHandover(SECOND, "second");
        leave("old");
        assertThat(beat("first").memberEpoch()).isEqualTo(SimulatedCoordinator.EPOCH);
    }
}
