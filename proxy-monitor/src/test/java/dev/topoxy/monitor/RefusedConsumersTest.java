package dev.topoxy.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import dev.topoxy.monitor.testkit.TestModel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests a plain consumer to which a framework gives the id of the Streams application in the same process. */
class RefusedConsumersTest {

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-01-05T14:00:00Z"));
    private final ClusterModel model = TestModel.on(time.newRunner()).start();
    private final RelayedConnection streams = connect("shop-StreamThread-1-consumer");
    private final RelayedConnection listener = connect("listener");

    private RelayedConnection connect(String clientId) {
        return new RelayedConnection(model, clientId, "ANONYMOUS", "10.0.0.1");
    }

    private void join(RelayedConnection client, String member, Errors error) {
        join(client, "shop", member, error);
    }

    private void join(RelayedConnection client, String group, String member, Errors error) {
        client.pass(
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setProtocolType("consumer")
                        .setSessionTimeoutMs(45_000),
                new JoinGroupResponseData()
                        .setErrorCode(error.code())
                        .setGenerationId(1)
                        .setProtocolName(member.equals("streams") ? "stream" : "range")
                        .setMemberId(member));
        time.advance(Duration.ofSeconds(10));
    }

    private List<String> rejected() {
        return model.applications().orElseThrow().rejectedClients().stream()
                .map(RejectedClient::clientId)
                .toList();
    }

    @Test
    void it_is_listed_although_topoxy_has_only_seen_heartbeats_of_the_group() {
        streams.pass(
                new HeartbeatRequestData()
                        .setGroupId("shop")
                        .setMemberId("streams")
                        .setGenerationId(1),
                new HeartbeatResponseData());

        join(listener, "", Errors.INCONSISTENT_GROUP_PROTOCOL);

        assertThat(rejected()).containsExactly("listener");
    }

    @Test
    void a_former_member_stays_listed_when_the_application_joins_and_until_it_gets_in_itself() {
        join(listener, "plain", Errors.NONE);
        join(listener, "", Errors.INCONSISTENT_GROUP_PROTOCOL);

        join(streams, "streams", Errors.NONE);
        assertThat(rejected()).containsExactly("listener");

        join(listener, "plain-again", Errors.NONE);
        assertThat(rejected()).isEmpty();
    }

    @Test
    void it_stays_listed_while_a_consumer_with_its_client_id_is_a_member_of_another_group() {
        join(streams, "streams", Errors.NONE);
        join(listener, "", Errors.INCONSISTENT_GROUP_PROTOCOL);

        join(connect("listener"), "reports", "namesake", Errors.NONE);

        assertThat(rejected()).containsExactly("listener");
    }
}
