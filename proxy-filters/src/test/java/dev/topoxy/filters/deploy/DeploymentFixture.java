package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.PartitionLeaders;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.TestFilters;
import dev.topoxy.filters.testkit.TestServices;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The filters in front of a simulated coordinator, with a clock that advances with each heartbeat. */
abstract class DeploymentFixture {

    static final AppVersion OLD = AppVersion.of("totals");
    static final AppVersion WITH_RETURNS = AppVersion.of("totals", "returns");
    static final AppVersion WITH_REFUNDS = AppVersion.of("totals", "returns", "refunds");
    static final String RETURNS_CHANGELOG = "shop-returns-changelog";
    static final Duration TIMEOUT = Duration.ofMinutes(30);

    final SimulatedCoordinator coordinator = new SimulatedCoordinator();
    final HeapShare heap = HeapShare.ofBytes(1_250_000);
    final SteeredStore plugin = new SteeredStore();
    final TopologyDescriptionService store = TestServices.of(plugin, () -> this.now);
    TopologyDescriptionSettings descriptionSettings = TopologyDescriptionSettings.memory();
    PushListener listener = PushListener.NONE;
    PartitionLeaders leaders = PartitionLeaders.UNREACHABLE;
    String clientVersion = "";
    RollingDeployments deployments;
    ScriptedConnection connection;
    long now;

    @BeforeEach
    void start() {
        allow(TopologyChanges.ALLOW_SAFE);
    }

    /** Starts the proxy with this setting. */
    final void allow(TopologyChanges changes) {
        TestFilters filters = new TestFilters(
                store,
                descriptionSettings,
                settings(changes, Optional.empty()),
                listener,
                heap,
                () -> now,
                () -> Instant.EPOCH.plusNanos(now));
        filters.coordinator.askLeadersWith(partitions -> leaders.areEmpty(partitions));
        deployments = filters.deployments;
        connection = new ScriptedConnection(coordinator.broker, filters, clientVersion);
    }

    static TopologyChangeSettings settings(TopologyChanges changes, Optional<KafkaRelease> minBrokerVersion) {
        return new TopologyChangeSettings(changes, Map.of(), TIMEOUT, minBrokerVersion);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    /** Joins, and sends the description if the proxy asks for it. */
    StreamsGroupHeartbeatResponseData join(AppVersion version, String member) {
        StreamsGroupHeartbeatResponseData response = send(version.join(member));
        if (response.topologyDescriptionRequired()) {
            describe(version, member);
        }
        return response;
    }

    /** Joins like a client that may be reviewed first, and asserts that it becomes a member of the group. */
    void start(AppVersion version, String member) {
        join(version, member);
        if (beat(member).topologyDescriptionRequired()) {
            describe(version, member);
        }
        assertThat(coordinator.members).contains(member);
    }

    void describe(AppVersion version, String member) {
        StreamsGroupTopologyDescriptionUpdateResponseData response = connection
                .<StreamsGroupTopologyDescriptionUpdateResponseData>send(version.description(member), 0)
                .join();
        assertThat(response.errorMessage()).isNull();
    }

    /** Sends a heartbeat with the epoch of an active or a waiting member. */
    StreamsGroupHeartbeatResponseData beat(String member) {
        int epoch = coordinator.members.contains(member) ? SimulatedCoordinator.EPOCH : WaitingResponses.WAITING_EPOCH;
        return send(AppVersion.heartbeat(member, epoch));
    }

    /**
     * Sends the heartbeats of a waiting member, and its description on request, until it has joined, is rejected, or the
     * time is over. Returns the last response.
     */
    StreamsGroupHeartbeatResponseData run(Duration time, AppVersion version, String member) {
        long end = now + time.toNanos();
        StreamsGroupHeartbeatResponseData response;
        do {
            response = beat(member);
            if (response.topologyDescriptionRequired()) {
                describe(version, member);
            }
        } while (now < end && response.memberEpoch() == WaitingResponses.WAITING_EPOCH);
        return response;
    }

    void leave(String member) {
        send(AppVersion.heartbeat(member, -1));
    }

    StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) {
        return send(request, 1);
    }

    StreamsGroupHeartbeatResponseData sendAsOldClient(StreamsGroupHeartbeatRequestData request) {
        return send(request, 0);
    }

    StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request, int version) {
        now += Duration.ofSeconds(2).toNanos();
        return connection
                .<StreamsGroupHeartbeatResponseData>send(request, version)
                .join();
    }
}
