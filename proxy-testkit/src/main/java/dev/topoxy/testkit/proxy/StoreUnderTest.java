package dev.topoxy.testkit.proxy;

import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** The Kafka store of one proxy. */
public final class StoreUnderTest implements AutoCloseable {

    /** The context of all pushes and reads. */
    public static final AuthorizableRequestContext CLIENT = new RequestContext(
            "CLIENT",
            SecurityProtocol.PLAINTEXT,
            new KafkaPrincipal("User", "alice"),
            InetAddress.getLoopbackAddress(),
            ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.id,
            0,
            "app-1",
            1);

    private final KafkaTopologyStore store;

    private StoreUnderTest(KafkaTopologyStore store) {
        this.store = store;
    }

    /** Opens a store with this topic. Additional settings are pairs of names and values. */
    public static StoreUnderTest open(String bootstrap, String topic, String... settings) {
        return open(HeapShare.unlimited(), bootstrap, topic, settings);
    }

    /** Adds timeouts that outlast a stalled broker, for tests that are not about them. The defaults are a few seconds. */
    public static String[] patient(String... settings) {
        Stream<String> timeouts = Map.of(
                        "start.timeout.ms", "60000",
                        "producer.max.block.ms", "25000",
                        "producer.delivery.timeout.ms", "25000")
                .entrySet()
                .stream()
                .flatMap(timeout -> Stream.of(timeout.getKey(), timeout.getValue()));
        return Stream.concat(timeouts, Stream.of(settings)).toArray(String[]::new);
    }

    /** Opens a store with another heap share. */
    public static StoreUnderTest open(HeapShare share, String bootstrap, String topic, String... settings) {
        return open(share, KafkaAccess.plain(bootstrap), topic, settings);
    }

    /** Opens a store with a login. */
    public static StoreUnderTest open(HeapShare share, KafkaAccess cluster, String topic, String... settings) {
        Map<String, String> all = new HashMap<>(Map.of("topic", topic));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        KafkaTopologyStore store = new KafkaTopologyStore(cluster, share);
        try {
            store.configure(all);
            return new StoreUnderTest(store);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    public CompletableFuture<Void> pushAsync(String group, Uuid id, StreamsGroupTopologyDescription description) {
        return store.add(CLIENT, group, id, description);
    }

    public void push(String group, Uuid id, StreamsGroupTopologyDescription description) throws Exception {
        pushAsync(group, id, description).get(30, TimeUnit.SECONDS);
    }

    public Optional<StreamsGroupTopologyDescription> get(String group, Uuid id) throws Exception {
        return Optional.ofNullable(store.load(group, id).get(30, TimeUnit.SECONDS));
    }

    public void delete(String group) throws Exception {
        store.remove(group).get(30, TimeUnit.SECONDS);
    }

    /** Reports a heartbeat, and returns whether the store lacks the description, so that a push is due. */
    public boolean requestsPush(String group, Uuid id) {
        store.seen(group, id);
        return store.lacks(group, id);
    }

    public void writeTimeline(String group) throws IOException {
        store.timelines().orElseThrow().write(group, new byte[] {1});
    }

    public int versions(String group) {
        return store.document(group).map(document -> document.versions().size()).orElse(0);
    }

    /** Returns the digests of the stored descriptions, newest first. */
    public List<String> history(String group) {
        return store.document(group)
                .map(document -> document.versions().stream()
                        .map(DescriptionVersion::digest)
                        .toList())
                .orElse(List.of());
    }

    public void reject(String group, StreamsGroupTopologyDescription description, String reason) {
        store.addRejected(
                group,
                new RejectedVersion(
                        DescriptionVersion.pushed(CLIENT, Uuid.ZERO_UUID, description, Instant.now()), reason));
    }

    /** Returns the reasons of the rejected versions, newest first. */
    public List<String> rejections(String group) {
        return store.document(group).stream()
                .flatMap(document -> document.rejected().stream())
                .map(RejectedVersion::reason)
                .toList();
    }

    /** Reports the cluster id as the relay does. */
    public void clusterIdReported(String clusterId) {
        store.cluster().learnId(clusterId);
    }

    public int groups() {
        return store.groups().size();
    }

    public boolean isLoaded() {
        return store.isLoaded();
    }

    public Optional<String> outage() {
        return store.outage();
    }

    public boolean knows(String group) {
        return store.summary(group).isPresent();
    }

    public Map<String, String> conflicts() {
        return store.conflicts();
    }

    public TopologyHistory.Lag lag() {
        return store.lag().orElseThrow();
    }

    /** Returns a chain of processors whose names begin with this name. */
    public static StreamsGroupTopologyDescription description(String name, int processors) {
        List<Node> nodes = new ArrayList<>();
        nodes.add(new Source("KSTREAM-SOURCE-0000000000", Set.of(name + "-input"), Set.of(name + 0)));
        for (int i = 0; i < processors; i++) {
            Set<String> next = i + 1 < processors ? Set.of(name + (i + 1)) : Set.of();
            nodes.add(new Processor(name + i, Set.of(name + "-store-" + i), next));
        }
        return new StreamsGroupTopologyDescription(List.of(new Subtopology("0", nodes)), List.of());
    }

    @Override
    public void close() {
        store.close();
    }
}
