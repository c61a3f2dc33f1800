package dev.topoxy.filters.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.identity.RequestContext;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.Throttle;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.fleet.Fleet;
import dev.topoxy.filters.group.GroupRegistry;
import dev.topoxy.filters.testkit.Heartbeats;
import dev.topoxy.filters.testkit.ReportedMetrics;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

/** An application that sends heartbeats, but no metrics. */
class ApplicationsTest {

    private static final String SHOP = "shop";

    private final HeapShare share = HeapShare.ofBytes(5 << 20);
    private final HeapShare groupsShare = new HeapShare("groups", 1_000_000, "Members are missing");
    private final HeapShare telemetryShare = new HeapShare("telemetry", 1_000_000, "Metrics are missing");
    private Instant now = ReportedMetrics.NOW;
    private final GroupRegistry groups = registry();

    private GroupRegistry registry() {
        return new GroupRegistry(HeapShare.ofBytes(1_000_000), this::nanoTime, () -> now);
    }

    private long nanoTime() {
        return Duration.between(ReportedMetrics.NOW, now).toNanos();
    }

    /** Returns the applications as the proxy with these groups shows them. */
    private Applications applications(GroupRegistry here) {
        GroupCatalog catalog = new GroupCatalog(
                "main",
                here,
                Optional.empty(),
                name -> Optional.empty(),
                name -> TopologyChanges.REJECT,
                new TopologySummaryCache(share, new Throttle()),
                () -> now);
        return new Applications(
                catalog, Fleet.of(groups), new ReportedMetrics("other"), groupsShare, telemetryShare, () -> now);
    }

    private void join(String member) {
        Heartbeats.observe(
                groups,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(SHOP)
                        .setMemberId(member)
                        .setMemberEpoch(0),
                new StreamsGroupHeartbeatResponseData().setMemberEpoch(1).setHeartbeatIntervalMs(5_000),
                new RequestContext(
                        "main",
                        SecurityProtocol.PLAINTEXT,
                        KafkaPrincipal.ANONYMOUS,
                        InetAddress.getLoopbackAddress(),
                        ApiKeys.STREAMS_GROUP_HEARTBEAT.id,
                        0,
                        "shop-0-StreamThread-1-consumer",
                        1));
    }

    /** This proxy only knows from another one that the members have left. */
    @Test
    void every_application_that_counts_is_shown() {
        join("a");
        Heartbeats.leave(groups, SHOP, "a");
        Applications applications = applications(registry());
        assertThat(applications.list())
                .extracting(Applications.Entry::name)
                .contains(SHOP)
                .allSatisfy(name -> assertThat(applications.find(name)).isPresent());
    }

    @Test
    void an_application_that_has_just_been_restarted_is_not_to_be_restarted_again() {
        Applications applications = applications(groups);
        join("a");
        now = now.plusSeconds(600);
        join("b");
        assertThat(applications.whyNoMetrics(applications.find(SHOP).orElseThrow()))
                .contains("The first metrics arrive about 20 s after the start.");

        now = now.plusSeconds(31);
        assertThat(applications.whyNoMetrics(applications.find(SHOP).orElseThrow()))
                .hasValueSatisfying(reason -> assertThat(reason)
                        .endsWith("Restart them, unless the brokers collect the metrics themselves."));
    }

    @Test
    void clients_are_not_blamed_for_metrics_that_did_not_fit_into_the_heap() {
        Applications applications = applications(groups);
        join("a");
        now = now.plusSeconds(31);

        telemetryShare.reject(1);

        assertThat(applications.whyNoMetrics(applications.find(SHOP).orElseThrow()))
                .contains("The heap share for telemetry is full. Metrics are missing. Raise -Xmx.");
    }

    @Test
    void an_application_is_not_blamed_for_members_that_did_not_fit_into_the_heap() {
        Applications withRoom = applications(groups);
        join("a");
        now = now.plusSeconds(120);
        withRoom.diagnose();
        assertThat(withRoom.problems(SHOP)).extracting(Problem::title).containsExactly("All instances disappeared");

        groupsShare.reject(1);
        Applications withoutRoom = applications(groups);
        withoutRoom.diagnose();

        assertThat(withoutRoom.problems(SHOP)).isEmpty();
        assertThat(withoutRoom.whyNoMetrics(withoutRoom.find(SHOP).orElseThrow()))
                .isEqualTo(groupsShare.shortage());
    }
}
