package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks reviews while the store or plugin cannot return the running version. */
class StoreOutageTest extends DeploymentFixture {

    private static final AppVersion CACHING = OLD.withLocalStores("cache");
    private static final AppVersion CHANGED = WITH_RETURNS.withLocalStores("cache");

    private volatile boolean isDown;
    private volatile boolean isPlugin;

    @BeforeEach
    void startOldVersionAndFailReads() {
        TopologyDescriptionService working = store;
        store = (TopologyDescriptionService) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TopologyDescriptionService.class},
                (proxy, method, arguments) -> {
                    if (isPlugin && method.getName().equals("history")) {
                        return Optional.empty();
                    }
                    return isDown && Set.of("getTopology", "storedDigest").contains(method.getName())
                            ? CompletableFuture.failedFuture(new IOException("down"))
                            : method.invoke(working, arguments);
                });
        allow(TopologyChanges.ALLOW_SAFE);
        start(CACHING, "old");
        isDown = true;
    }

    @Test
    void an_instance_with_the_same_topics_joins_although_the_outage_lasts() {
        join(CACHING, "restarted");
        run(Duration.ofSeconds(22), CACHING, "restarted");

        assertThat(coordinator.members).contains("restarted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_short_outage_lets_no_unsafe_version_with_the_same_topics_in(boolean plugin) {
        isPlugin = plugin;
        AppVersion unsafe = CACHING.withLocalStores("renamed");
        join(unsafe, "new");
        run(Duration.ofSeconds(10), unsafe, "new");
        assertThat(coordinator.members).containsExactly("old");

        isDown = false;
        run(Duration.ofSeconds(2), unsafe, "new");

        assertThat(beat("new").errorMessage()).contains("cache");
        assertThat(coordinator.members).containsExactly("old");
    }

    @Test
    void a_version_with_other_topics_waits_until_it_has_been_reviewed() {
        join(CHANGED, "new");
        leave("old");
        run(Duration.ofMinutes(1), CHANGED, "new");
        assertThat(coordinator.members).isEmpty();

        isDown = false;
        run(Duration.ofMinutes(1), CHANGED, "new");
        assertThat(coordinator.members).containsExactly("new");
    }

    private void run(Duration time, AppVersion version, String member) {
        long end = now + time.toNanos();
        while (now < end) {
            StreamsGroupHeartbeatResponseData response = beat(member);
            assertThat(response.errorCode()).isZero();
            if (response.topologyDescriptionRequired()) {
                describe(version, member);
            }
        }
    }
}
