package dev.topoxy.store;

import dev.topoxy.app.groups.Described;
import dev.topoxy.filters.store.HistoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.streams.Topology;

/** Fills stores with descriptions like those of applications. */
public final class StoreContents {

    private static final int NODES = 50;
    private static final int MAX_PENDING = 50;

    private StoreContents() {}

    /** Stores the description of a topology. */
    public static void add(HistoryStore store, String group, Topology topology) {
        store.setTopology(StoreUnderTest.CLIENT, group, Uuid.randomUuid(), Described.pushed(topology.describe()))
                .join();
    }

    /** Stores descriptions with 50 nodes each for this many groups. */
    public static void fill(HistoryStore store, int groups) {
        List<CompletableFuture<Void>> pushes = new ArrayList<>();
        for (int i = 0; i < groups; i++) {
            String group = "com.example.department.application-" + i;
            pushes.add(store.setTopology(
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
