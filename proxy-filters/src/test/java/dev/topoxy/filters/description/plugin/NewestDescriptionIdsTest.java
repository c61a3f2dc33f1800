package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapOwner;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.topology.TopologyVersion;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class NewestDescriptionIdsTest {

    private static final Uuid BASE = new Uuid(1, 1);
    private static final Uuid NEWEST = new Uuid(2, 2);

    private final HeapShare share = new HeapShare(HeapOwner.GROUPS, 1 << 20);
    private final NewestDescriptionIds ids = new NewestDescriptionIds(new ScriptedPlugin(), share);

    @Test
    void newest_ids_of_groups_with_long_names_use_limited_memory() {
        TopologyVersion last = new TopologyVersion("", 0, BASE);
        for (int i = 0; i < 1_000; i++) {
            last = new TopologyVersion("x".repeat(30_000) + i, 0, BASE);
            ids.stored(last, NEWEST);
        }
        assertThat(share.used()).isLessThanOrEqualTo(share.capacity());
        assertThat(ids.of(last)).isEqualTo(NEWEST);
    }
}
