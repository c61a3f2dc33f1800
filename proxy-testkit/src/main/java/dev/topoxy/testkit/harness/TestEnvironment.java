package dev.topoxy.testkit.harness;

import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;

/** A cluster with an admin client and the proxies in front of it. Closing it ends all of them. Thread-safe. */
public class TestEnvironment implements AutoCloseable {

    public final KafkaCluster cluster;

    /** Connects directly, with all permissions. */
    public final Admin admin;

    protected final List<Proxy> startedProxies = new CopyOnWriteArrayList<>();

    /** Takes over a running cluster, which must not be a shared one. */
    public TestEnvironment(KafkaCluster cluster) {
        this.cluster = cluster;
        admin = cluster.admin();
    }

    /** Returns a builder for a proxy in front of a listener of the brokers. */
    public ProxyBuilder newProxy(String listener) {
        return new ProxyBuilder(cluster.bootstrap(listener), startedProxies::add);
    }

    public void createTopic(String name, int partitions) {
        createTopics(
                List.of(new NewTopic(name, partitions, (short) cluster.spec().replicationFactor())));
    }

    /** Creates topics, and waits until the leaders serve all partitions. */
    public void createTopics(List<NewTopic> topics) {
        NewTopics.create(admin, topics);
        topics.forEach(topic -> NewTopics.awaitLogs(admin, List.of(topic.name()), topic.numPartitions()));
    }

    /** Adds partitions to a topic, and waits until the leaders serve them. */
    public void growTopic(String name, int partitions) throws ExecutionException, InterruptedException {
        admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)))
                .all()
                .get();
        NewTopics.awaitLogs(admin, List.of(name), partitions);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        startedProxies.forEach(proxy -> proxy.process().kill9());
        cluster.close();
    }
}
