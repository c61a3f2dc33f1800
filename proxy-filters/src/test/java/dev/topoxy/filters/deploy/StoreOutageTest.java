package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks reviews while the store or plugin cannot return the running version. */
class StoreOutageTest extends DeploymentFixture {

    private volatile boolean isDown;

    @BeforeEach
    void startOldVersionAndFailReads() {
        TopologyDescriptionService working = store;
        store = (TopologyDescriptionService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TopologyDescriptionService.class},
                (proxy, method, arguments) ->
                        isDown && Set.of("getTopology", "storedDigest").contains(method.getName())
                                ? CompletableFuture.failedFuture(new IOException("down"))
                                : method.invoke(working, arguments));
        allow(TopologyChanges.ALLOW_SAFE);
        start(OLD, "old");
        isDown = true;
    }

    @Test
    void an_instance_with_the_same_topics_joins() {
        join(OLD, "restarted");
        beat("restarted");

        assertThat(coordinator.members).contains("restarted");
    }

    @Test
    void a_version_with_other_topics_waits_until_it_has_been_reviewed() {
        join(WITH_RETURNS, "new");
        leave("old");
        runForAMinute(WITH_RETURNS, "new");
        assertThat(coordinator.members).isEmpty();

        isDown = false;
        runForAMinute(WITH_RETURNS, "new");
        assertThat(coordinator.members).containsExactly("new");
    }

    private void runForAMinute(AppVersion version, String member) {
        for (int i = 0; i < 30; i++) {
            StreamsGroupHeartbeatResponseData response = beat(member);
            assertThat(response.errorCode()).isZero();
            if (response.topologyDescriptionRequired()) {
                describe(version, member);
            }
        }
    }
}
