package dev.topoxy.it.deploy;

import static dev.topoxy.testkit.streams.DeployedApplication.awaitTasks;
import static dev.topoxy.testkit.streams.DeployedApplication.tasks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.DeployedApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.StreamsMetadata;
import org.apache.kafka.streams.state.HostInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Looks up the owners of keys at an instance that waits in a rollout. The control is an old instance without a proxy. */
class WaitingQueriesIT {

    private static final HostInfo FIRST = new HostInfo("127.0.0.1", 7001);
    private static final HostInfo SECOND = new HostInfo("127.0.0.1", 7002);
    private static final HostInfo NEW = new HostInfo("127.0.0.1", 7003);

    @TempDir
    Path directory;

    private static DeployedApplication application(String name) {
        return DeployedApplication.create(
                DeployedApplication.sharedBroker(DeployedApplication.BROKER_VERSION), name, Map.of());
    }

    private static Map<String, String> serving(HostInfo host, int threads) {
        return Map.of(
                "application.server", host.host() + ":" + host.port(), "num.stream.threads", String.valueOf(threads));
    }

    @Test
    void a_waiting_instance_finds_the_same_owners_as_a_member_and_follows_their_changes() throws Exception {
        DeployedApplication application = application("queried");
        try (ProxyProcess proxy = application.startSidecar(directory);
                StreamsApp first = StreamsApp.start(application.setup().withSettings(serving(FIRST, 1)));
                StreamsApp waiting = application.start(proxy, Topologies::ordersAndReturns, serving(NEW, 2))) {
            awaitOwners(waiting, first, FIRST);
            assertThat(owner(waiting, "returns", "any").activeHost()).isEqualTo(HostInfo.unavailable());

            try (StreamsApp second = StreamsApp.start(application.setup().withSettings(serving(SECOND, 1)))) {
                awaitOwners(waiting, second, FIRST, SECOND);
                assertThat(waiting.streams().metadataForAllStreamsClients())
                        .extracting(StreamsMetadata::hostInfo)
                        .containsExactly(FIRST, SECOND, NEW);

                first.close();
                awaitOwners(waiting, second, SECOND);
                assertThat(tasks(waiting)).isZero();
            }

            awaitTasks(waiting);
            await().untilAsserted(() -> assertThat(waiting.streams().metadataForAllStreamsClients())
                    .extracting(StreamsMetadata::hostInfo)
                    .containsExactly(NEW));
            assertThat(waiting.failure()).isEmpty();
        }
    }

    @Test
    void a_new_store_has_no_owner_if_its_new_input_shares_a_subtopology_with_an_old_one() throws Exception {
        DeployedApplication application = application("queried-merged");
        try (ProxyProcess proxy = application.startSidecar(directory);
                StreamsApp old = StreamsApp.start(application.setup().withSettings(serving(FIRST, 1)));
                StreamsApp waiting = application.start(
                        proxy,
                        topics -> Topologies.ordersAndReturns(topics)
                                .addSink(
                                        "copy",
                                        topics.totals(),
                                        new StringSerializer(),
                                        new StringSerializer(),
                                        "read-returns",
                                        "by-product"),
                        serving(NEW, 1))) {
            awaitOwners(waiting, old, FIRST);

            assertThat(owner(waiting, "returns", "any").activeHost()).isEqualTo(HostInfo.unavailable());
            assertThat(waiting.streams().streamsMetadataForStore(Topologies.TOTALS_STORE))
                    .extracting(StreamsMetadata::hostInfo)
                    .containsExactly(FIRST);
        }
    }

    @Test
    void an_instance_that_waits_for_the_switch_of_the_protocol_finds_the_classic_owners() throws Exception {
        DeployedApplication application = application("queried-classic");
        StreamsApp.Setup classic = application.setup().withSetting("group.protocol", "classic");
        try (ProxyProcess proxy = application.startSidecar(directory);
                StreamsApp old = StreamsApp.start(classic.withSettings(serving(FIRST, 2)));
                StreamsApp waiting = application.start(proxy, Topologies::orders, serving(NEW, 1))) {
            awaitOwners(waiting, old, FIRST);
        }
    }

    private static void awaitOwners(StreamsApp waiting, StreamsApp member, HostInfo... hosts) {
        // A member of the streams protocol divides by zero while nobody owns the partitions of a store.
        await().ignoreExceptionsInstanceOf(ArithmeticException.class)
                .untilAsserted(() -> assertThat(owners(waiting))
                        .isEqualTo(owners(member))
                        .extracting(KeyQueryMetadata::activeHost)
                        .containsOnly(hosts));
    }

    private static List<KeyQueryMetadata> owners(StreamsApp instance) {
        return IntStream.range(0, 20)
                .mapToObj(key -> owner(instance, Topologies.TOTALS_STORE, "product-" + key))
                .toList();
    }

    private static KeyQueryMetadata owner(StreamsApp instance, String store, String key) {
        return instance.streams().queryMetadataForKey(store, key, new StringSerializer());
    }
}
