package dev.topoxy.monitor.round;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.deploy.WaitReason;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.model.application.TrafficSource;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.TrafficScene;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Which clients count as rejected when the broker refuses a changed topology. */
class RejectedClientsTest {

    private final TrafficScene scene = new TrafficScene();
    private Optional<Deployment> deployment = Optional.empty();

    private void refuseJoin(String instance) {
        scene.start("shop", instance, "alice", TrafficScene.HOST)
                .consumer
                .pass(
                        new StreamsGroupHeartbeatRequestData()
                                .setGroupId("shop")
                                .setMemberId(instance),
                        new StreamsGroupHeartbeatResponseData()
                                .setErrorCode(Errors.INVALID_REQUEST.code())
                                .setErrorMessage("Topology updates are not supported yet."));
    }

    private void deploy(String instance, Deployment.State state) {
        var member = new Deployment.NewMember(
                instance, instance + "-StreamThread-1-consumer", "process", instance, scene.instant());
        deployment = Optional.of(new Deployment(
                "shop",
                state,
                false,
                scene.instant(),
                scene.instant(),
                Optional.of(WaitReason.RUNNING_VERSION).filter(any -> state == Deployment.State.WAITING),
                List.of(),
                List.of(),
                List.of(member),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty()));
    }

    private List<String> rejected() {
        GroupRegistry groups = new GroupRegistry(HeapShare.unlimited(), () -> 0, scene);
        StubbedModel.Running model = new StubbedModel(groups, Clocks.wall(scene))
                .traffic(new TrafficSource(scene.traffic, Fleets.of(groups)), Offsets.none())
                .deployments(group -> deployment, group -> TopologyChanges.ALLOW_SAFE)
                .start();
        return model.applications().rejectedClients().stream()
                .map(RejectedClient::clientId)
                .toList();
    }

    @Test
    void an_instance_that_waits_for_its_deployment_is_not_rejected() {
        refuseJoin("shop-new");
        refuseJoin("stranger");
        assertThat(rejected()).containsExactlyInAnyOrder("shop-new", "stranger");

        deploy("shop-new", Deployment.State.WAITING);
        assertThat(rejected()).containsExactly("stranger");

        deploy("shop-new", Deployment.State.EXPIRED);
        assertThat(rejected()).containsExactlyInAnyOrder("shop-new", "stranger");
    }
}
