package dev.topoxy.testkit.client;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Topology descriptions of a native Kafka 4.4 broker with a plugin, as the reference for other implementations. */
public final class NativeTopology {

    /** The application id in the output that {@link #text} returns. */
    public static final String APPLICATION = "golden";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static String text = "";

    private NativeTopology() {}

    /**
     * Returns the output of Kafka's tool for the orders application {@link #APPLICATION} on a native broker. The output
     * for a proxy must be identical.
     */
    public static synchronized String text() {
        if (text.isEmpty()) {
            KafkaCluster cluster = SharedBrokers.nativeWithPlugin();
            text = printed(cluster, cluster.bootstrap(), APPLICATION);
        }
        return text;
    }

    /**
     * Runs the orders application at {@code bootstrap} until its topology is available, and returns the tool's output.
     */
    public static String printed(KafkaCluster cluster, String bootstrap, String application) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(bootstrap, application);
        cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
        try (StreamsApp app = StreamsApp.start(setup)) {
            awaitAvailable(bootstrap, app.setup().applicationId());
            return new KafkaTools(KafkaArtifacts.V4_4)
                    .describeTopology(bootstrap, application)
                    .outOrThrow();
        }
    }

    /** Waits until an Admin client at {@code bootstrap} receives the topology description of the group. */
    public static StreamsGroupDescription awaitAvailable(String bootstrap, String group) {
        return awaitStatus(
                Map.of("bootstrap.servers", bootstrap), group, StreamsGroupTopologyDescriptionStatus.AVAILABLE);
    }

    /** Waits until a client with these settings sees the given status of the group's topology description. */
    public static StreamsGroupDescription awaitStatus(
            Map<String, ?> clientSettings, String group, StreamsGroupTopologyDescriptionStatus status) {
        try (Admin admin = Admin.create(new HashMap<>(clientSettings))) {
            return Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(200))
                    .until(
                            () -> describe(admin, group),
                            description -> description.topologyDescriptionStatus() == status);
        } catch (ConditionTimeoutException e) {
            throw new IllegalStateException("topology of " + group + " not " + status + ": " + e.getMessage(), e);
        }
    }

    /** Describes the group, including its topology description, with an Admin client. */
    public static StreamsGroupDescription describe(Admin admin, String group) {
        try {
            Map<String, StreamsGroupDescription> described = admin.describeStreamsGroups(
                            List.of(group), new DescribeStreamsGroupsOptions().includeTopologyDescription(true))
                    .all()
                    .get(30, TimeUnit.SECONDS);
            return Objects.requireNonNull(described.get(group));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("group " + group + " could not be described", e);
        }
    }
}
