package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application has no group and no stored description, but its changelog exists. It may only start if that is empty. */
class UnknownContentsTest extends DeploymentFixture {

    private static final String CHANGELOG = "shop-totals-changelog";

    private static final String FILLED = "has records of an unknown version. To discard";
    private static final String UNKNOWN = "cannot see whether the topic";

    @BeforeEach
    void createChangelog() {
        coordinator.topics.put(CHANGELOG, 4);
    }

    @ParameterizedTest
    @CsvSource({
        // the coordinator's replica, whether it denies the debugging id, whether Topoxy can ask the leaders, whether
        // known
        "leader, false, false, true",
        "leader, true, false, true",
        "follower, false, false, true",
        "follower, true, true, true",
        "follower, true, false, false",
        "lagging, false, true, true",
        "lagging, false, false, false",
        "none, true, true, true",
        "none, false, false, false"
    })
    void only_a_changelog_that_is_known_to_be_empty_is_used(
            String replica, boolean deniesDebugging, boolean reachesLeaders, boolean isKnown) {
        switch (replica) {
            case "follower", "lagging" -> coordinator.followed.add(0);
            case "none" -> coordinator.topicsElsewhere.add(CHANGELOG);
            default -> {}
        }
        coordinator.isInSync = !replica.equals("lagging");
        coordinator.deniesDebugging = deniesDebugging;
        if (reachesLeaders) {
            reachLeaders();
        }

        coordinator.lastOffsets.put(CHANGELOG, 5L);
        assertThat(tryToStart("first").errorMessage()).contains(isKnown ? FILLED : UNKNOWN);

        coordinator.lastOffsets.clear();
        tryToStart("second");
        assertThat(coordinator.members.contains("second")).isEqualTo(isKnown);
    }

    @Test
    void with_allow_it_starts_although_the_contents_are_unknown() {
        allow(TopologyChanges.ALLOW);
        coordinator.topicsElsewhere.add(CHANGELOG);

        start(OLD, "new");
    }

    @Test
    void the_broker_gets_no_request_that_it_may_deny_if_the_leaders_answer() {
        coordinator.followed.add(0);
        reachLeaders();

        start(OLD, "new");

        assertThat(coordinator.broker.received(ApiKeys.LIST_OFFSETS))
                .extracting(request -> ((ListOffsetsRequestData) request.body()).replicaId())
                .containsOnly(ListOffsetsRequest.CONSUMER_REPLICA_ID);
    }

    @Test
    void topics_that_another_instance_has_just_created_are_not_abandoned() {
        coordinator.topicsElsewhere.add(CHANGELOG);
        leaders = partitions -> {
            coordinator.topology = Optional.of(OLD.join("other").topology());
            return CompletableFuture.completedFuture(Map.of());
        };

        assertThat(tryToStart("new").errorMessage()).isNull();
        assertThat(coordinator.members).contains("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"streams group", "classic group", "topic"})
    void a_passing_error_of_the_broker_does_not_hide_the_records(String query) {
        coordinator.lastOffsets.put(CHANGELOG, 5L);
        send(OLD.join("new"));
        switch (query) {
            case "streams group" -> coordinator.describeErrors.add(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            case "classic group" -> coordinator.classicErrors.add(Errors.NOT_COORDINATOR);
            default -> coordinator.topicError = Errors.LEADER_NOT_AVAILABLE;
        }

        connection.send(OLD.description("new"), 0).join();
        coordinator.topicError = Errors.NONE;

        assertThat(finish("new").errorMessage()).contains(FILLED);
    }

    private void reachLeaders() {
        leaders = partitions -> CompletableFuture.completedFuture(partitions.stream()
                .collect(Collectors.toMap(
                        each -> each,
                        each -> each.partition() > 0 || !coordinator.lastOffsets.containsKey(each.topic()))));
    }

    private StreamsGroupHeartbeatResponseData tryToStart(String member) {
        send(OLD.join(member));
        connection.send(OLD.description(member), 0).join();
        return finish(member);
    }

    private StreamsGroupHeartbeatResponseData finish(String member) {
        StreamsGroupHeartbeatResponseData response = beat(member);
        if (response.memberEpoch() != WaitingResponses.WAITING_EPOCH) {
            return response;
        }
        assertThat(response.topologyDescriptionRequired()).isTrue();
        connection.send(OLD.description(member), 0).join();
        return beat(member);
    }
}
