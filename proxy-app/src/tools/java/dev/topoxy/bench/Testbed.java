package dev.topoxy.bench;

import dev.topoxy.testkit.KafkaCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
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
            admin.deleteTopics(List.of(name)).all().get(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while topic " + name + " was being deleted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("topic " + name + " could not be deleted", e);
        }
    }
}
