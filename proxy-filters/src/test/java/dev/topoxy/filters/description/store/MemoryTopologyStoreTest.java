package dev.topoxy.filters.description.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.TestClient;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class MemoryTopologyStoreTest {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    private final MemoryTopologyStore store = new MemoryTopologyStore(HeapShare.ofBytes(1 << 20));

    @Test
    void a_description_is_missing_until_it_is_added() {
        assertThat(store.lacks("g", FIRST)).isTrue();
        var description = Descriptions.withProcessor("p");
        store.add(TestClient.ALICE, "g", FIRST, description).join();
        assertThat(store.load("g", FIRST)).isCompletedWithValue(description);
        assertThat(store.load("g", SECOND)).isCompletedWithValue(null);
    }

    @Test
    void the_description_of_a_deleted_group_is_deleted() {
        store.add(TestClient.ALICE, "g", FIRST, Descriptions.withProcessor("p")).join();
        store.remove("g").join();
        assertThat(store.load("g", FIRST)).isCompletedWithValue(null);
    }

    @Test
    void a_full_store_rejects_new_groups_until_another_one_is_deleted() {
        var small = new MemoryTopologyStore(HeapShare.ofBytes(2_600));
        var description = Descriptions.withProcessor("p");
        small.add(TestClient.ALICE, "a", FIRST, description).join();
        small.add(TestClient.ALICE, "b", FIRST, description).join();
        assertThat(small.add(TestClient.ALICE, "c".repeat(500), FIRST, description))
                .isCompletedExceptionally();
        assertThat(small.load("a", FIRST)).isCompletedWithValue(description);
        small.remove("a").join();
        assertThat(small.add(TestClient.ALICE, "c", FIRST, description)).isCompleted();
        small.close();
    }
}
