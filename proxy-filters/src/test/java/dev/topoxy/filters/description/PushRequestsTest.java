package dev.topoxy.filters.description;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.AcceptedMembers.Standing;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.testkit.TestFilters;
import dev.topoxy.filters.topology.TopologyVersion;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PushRequestsTest {
    private static final Standing MEMBER = new Standing(false, Optional.empty());

    private final ScriptedService service = new ScriptedService();
    private final PushRequests requests =
            new TestFilters(service, TopologyDescriptionSettings.memory()).descriptions.pushRequests();

    @Test
    void a_description_that_was_too_large_is_not_requested_when_its_topology_returns() {
        requests.markTooLarge(version(1));

        assertThat(requests.mustAsk(version(2), MEMBER, TestClient.ALICE)).isTrue();
        assertThat(requests.mustAsk(version(1), MEMBER, TestClient.ALICE)).isFalse();
    }

    @Test
    void a_description_that_was_too_large_is_requested_in_a_new_group_with_the_same_id() {
        requests.markTooLarge(version(1));

        requests.forget("g");

        assertThat(requests.mustAsk(version(1), MEMBER, TestClient.ALICE)).isTrue();
    }

    private static TopologyVersion version(long id) {
        return new TopologyVersion("g", 0, new Uuid(1, id));
    }
}
