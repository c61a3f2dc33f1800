package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.TestClient;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class MemoryTopologyStoreTest {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    private final MemoryTopologyStore store = new MemoryTopologyStore(new HeapShare(HeapOwner.STORE, 1 << 20));

    @Test
    void a_push_is_requested_at_the_first_heartbeat_and_its_description_is_returned() {
        assertThat(store.requiresTopologyPush(TestClient.ALICE, "g", FIRST)).isTrue();
        assertThat(store.requiresTopologyPush(TestClient.ALICE, "g", FIRST)).isFalse();
        var description = Descriptions.withProcessor("p");
        store.setTopology(TestClient.ALICE, "g", FIRST, description).join();
        assertThat(store.getTopology(TestClient.ALICE, "g", FIRST)).isCompletedWithValue(description);
        assertThat(store.getTopology(TestClient.ALICE, "g", SECOND)).isCompletedWithValue(null);
    }

    @Test
    void the_description_of_a_deleted_group_is_deleted() {
        store.setTopology(TestClient.ALICE, "g", FIRST, Descriptions.withProcessor("p"))
                .join();
        store.deleteTopology(TestClient.ALICE, "g").join();
        assertThat(store.getTopology(TestClient.ALICE, "g", FIRST)).isCompletedWithValue(null);
    }

    @Test
    void a_full_store_rejects_new_groups_until_another_one_is_deleted() {
        var small = new MemoryTopologyStore(new HeapShare(HeapOwner.STORE, 4_000));
        var description = Descriptions.withProcessor("p");
        small.setTopology(TestClient.ALICE, "a", FIRST, description).join();
        small.setTopology(TestClient.ALICE, "b", FIRST, description).join();
        assertThat(small.setTopology(TestClient.ALICE, "c".repeat(500), FIRST, description))
                .isCompletedExceptionally();
        assertThat(small.getTopology(TestClient.ALICE, "a", FIRST)).isCompletedWithValue(description);
        small.deleteTopology(TestClient.ALICE, "a").join();
        assertThat(small.setTopology(TestClient.ALICE, "c", FIRST, description)).isCompleted();
        small.close();
    }
}
