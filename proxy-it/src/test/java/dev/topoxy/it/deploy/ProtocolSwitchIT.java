package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitFailure;
import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static dev.topoxy.testkit.streams.DeployedApplication.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.ClassicApp;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.Versions;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Switches a running application from the classic protocol to the streams protocol. */
class ProtocolSwitchIT {

    private static final Map<String, String> CLASSIC = Map.of(
            "group.protocol", "classic",
            "client.id", "old",
            "session.timeout.ms", String.valueOf(ClassicApp.SESSION_TIMEOUT.toMillis()),
            "heartbeat.interval.ms", "1000");

    @TempDir
    Path directory;

    @Test
    void instances_are_replaced_one_by_one_through_sidecars_and_each_record_is_counted_once() throws Exception {
        DeployedApplication application = DeployedApplication.create(
                DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION),
                "switched",
                Map.of("processing.guarantee", "exactly_once_v2"));
        // The old instances use no proxy, so that neither of these has ever seen one.
        StreamsApp.Setup classic = application.setup().withSettings(CLASSIC);
        try (ProxyProcess one = application.startSidecar(directory);
                ProxyProcess two = application.startSidecar(directory);
                OrderLoad load = OrderLoad.start(application);
                StreamsApp old1 = StreamsApp.start(classic);
                StreamsApp old2 = StreamsApp.start(classic.withSetting("client.id", "older"))) {
            load.awaitProgress();
            try (StreamsApp lossy = application.startWithoutWaiting(one, Versions::withRenamedStore)) {
                assertThat(awaitFailure(lossy)).contains("order-totals may be a renamed store");
            }
            try (StreamsApp new1 = application.start(one, Topologies::orders)) {
                Awaitility.await()
                        .untilAsserted(() -> assertThat(one.jvm().log())
                                .content()
                                .containsPattern("The switch to the streams protocol of application 'switched' waits"
                                        + " .*'older-"));
                old1.close();
                load.awaitProgress();
                try (StreamsApp new2 = application.start(two, Topologies::orders)) {
                    assertThat(tasks(new1) + tasks(new2)).isZero();
                    old2.close();
                    awaitTasks(new1);
                    awaitTasks(new2);
                    load.awaitEachCountedOnce();
                    assertThat(new1.failure()).isEmpty();
                    assertThat(new2.failure()).isEmpty();
                }
            }
            assertThat(old1.failure()).isEmpty();
            assertThat(old2.failure()).isEmpty();
        }
    }
}
