package dev.topoxy.filters.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.RelayedConnection;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassicMemberTrafficTest {

    @ParameterizedTest
    @CsvSource({
        "NONE, true",
        "REBALANCE_IN_PROGRESS, true",
        "GROUP_AUTHORIZATION_FAILED, false",
        "UNKNOWN_MEMBER_ID, false",
        "NOT_COORDINATOR, false"
    })
    void only_what_the_broker_accepts_shows_a_member(Errors error, boolean isMember) {
        List<String> seen = new ArrayList<>();
        var connection = new RelayedConnection(new ClassicMemberTraffic(seen::add), "client", "ANONYMOUS", "127.0.0.1");

        connection
                .exchange(
                        new JoinGroupRequestData().setGroupId("joining"),
                        new JoinGroupResponseData().setErrorCode(error.code()),
                        9)
                .run();
        connection
                .exchange(
                        new HeartbeatRequestData().setGroupId("running"),
                        new HeartbeatResponseData().setErrorCode(error.code()),
                        4)
                .run();

        assertThat(seen).isEqualTo(isMember ? List.of("joining", "running") : List.of());
    }
}
