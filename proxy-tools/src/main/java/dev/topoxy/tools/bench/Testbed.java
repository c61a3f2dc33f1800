package dev.topoxy.tools.bench;

import dev.topoxy.testkit.broker.KafkaCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;

/**
 * The environment of all workloads.
 *
 * @param direct address of the broker
 * @param directory directory for the output of tools
 */
record Testbed(Options options, KafkaCluster cluster, String direct, Path directory) {

    /** Deletes a topic without waiting for the deletion of its files. */
    void deleteTopic(String name) {
        try (Admin admin = cluster.admin()) {
            await(admin.deleteTopics(List.of(name)).all(), "topic " + name);
        }
    }

    /** Deletes a group through a route, so that its proxy stops watching the group. */
    void deleteGroup(BenchRoute route, String name) {
        Map<String, Object> settings = new HashMap<>(route.clientProperties());
        settings.put("bootstrap.servers", route.bootstrap());
        try (Admin admin = Admin.create(settings)) {
            await(admin.deleteConsumerGroups(List.of(name)).all(), "group " + name);
        }
    }

    private static void await(Future<Void> deletion, String subject) {
        try {
            deletion.get(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + subject + " was being deleted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(subject + " could not be deleted", e);
        }
    }
}
