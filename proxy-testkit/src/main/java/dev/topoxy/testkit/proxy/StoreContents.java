package dev.topoxy.testkit.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.RejectedVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.streams.Topology;

/** Fills stores with descriptions like those of applications. */
public final class StoreContents {

    private static final int NODES = 50;
    private static final int MAX_PENDING = 50;

    private StoreContents() {}

    /** Stores the description of a topology. */
    public static void add(HistoryStore store, String group, Topology topology) {
        store.add(StoreUnderTest.CLIENT, group, Uuid.randomUuid(), Described.pushed(topology.describe()))
                .join();
    }

    /** Stores the description of a topology as a rejected version. */
    public static void reject(HistoryStore store, String group, Topology topology, String reason) {
        var rejected = new RejectedVersion(
                DescriptionVersion.pushed(
                        StoreUnderTest.CLIENT, Uuid.ZERO_UUID, Described.pushed(topology.describe()), Instant.now()),
                reason);
        store.addRejected(group, rejected);
        assertThat(store.document(group).orElseThrow().rejected()).contains(rejected);
    }

    /** Stores descriptions with 50 nodes each for this many groups. */
    public static void fill(HistoryStore store, int groups) {
        fill(
                store,
                IntStream.range(0, groups)
                        .mapToObj(i -> "com.example.department.application-" + i)
                        .toList());
    }

    /** Stores ten versions with 60 nodes for each group. */
    public static void fillHistories(HistoryStore store, List<String> groups) {
        for (int version = 1; version <= 10; version++) {
            var id = new Uuid(version, 1);
            var description = StoreUnderTest.description("processor-" + version + "-", 59);
            for (int first = 0; first < groups.size(); first += MAX_PENDING) {
                groups.stream()
                        .skip(first)
                        .limit(MAX_PENDING)
                        .map(group -> store.add(StoreUnderTest.CLIENT, group, id, description))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
    }

    /** Stores a description with 50 nodes for each group. */
    public static void fill(HistoryStore store, List<String> groups) {
        List<CompletableFuture<Void>> pushes = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            String group = groups.get(i);
            pushes.add(store.add(
                    StoreUnderTest.CLIENT,
                    group,
                    new Uuid(i + 1, 1),
                    StoreUnderTest.description("processor-of-" + i, NODES - 1)));
            if (pushes.size() == MAX_PENDING) {
                pushes.forEach(CompletableFuture::join);
                pushes.clear();
            }
        }
        pushes.forEach(CompletableFuture::join);
    }
}
