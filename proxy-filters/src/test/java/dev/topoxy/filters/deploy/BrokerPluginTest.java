package dev.topoxy.filters.deploy;

import static org.apache.kafka.common.requests.StreamsGroupDescribeResponse.TOPOLOGY_DESCRIPTION_STATUS_ERROR;
import static org.apache.kafka.common.requests.StreamsGroupDescribeResponse.TOPOLOGY_DESCRIPTION_STATUS_NOT_STORED;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The running version has bypassed Topoxy, so only the broker's own plugin can have its description. */
class BrokerPluginTest extends DeploymentFixture {

    private static final AppVersion NEXT = OLD.withLocalStores("cache");

    @Test
    void a_plugin_that_fails_is_not_taken_for_one_without_a_description() {
        coordinator.broker.supports(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 1);
        coordinator.topology = Optional.of(OLD.join("old").topology());
        coordinator.members.add("old");
        coordinator.descriptionStatus = TOPOLOGY_DESCRIPTION_STATUS_ERROR;

        join(NEXT, "new");
        run(Duration.ofMinutes(1), NEXT, "new");

        assertThat(coordinator.members).containsExactly("old");
        assertThat(deployments.waitingInstances()).containsOnlyKeys(WaitReason.DESCRIPTION_STORE);

        coordinator.descriptionStatus = TOPOLOGY_DESCRIPTION_STATUS_NOT_STORED;
        run(Duration.ofMinutes(1), NEXT, "new");

        assertThat(coordinator.members).containsExactly("old", "new");
    }
}
