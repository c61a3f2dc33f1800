package dev.topoxy.testkit.broker;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;

/** Waits for group coordinators. A new cluster creates them when a client first looks for one. */
public final class Coordinators {

    /** Enough group names to cover each partition of the offsets topic. */
    private static final int NAMES = 20;

    private Coordinators() {}

    /** Waits until all group coordinators are available, for clients that do not retry. */
    public static void awaitReady(KafkaCluster cluster) {
        Map<String, ListConsumerGroupOffsetsSpec> groups = IntStream.range(0, NAMES)
                .boxed()
                .collect(Collectors.toMap(i -> "no-group-" + i, i -> new ListConsumerGroupOffsetsSpec()));
        try (Admin admin = cluster.admin()) {
            // The groups have no offsets, but only their coordinators can report that.
            admin.listConsumerGroupOffsets(groups).all().get(60, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("No group coordinator is available", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
