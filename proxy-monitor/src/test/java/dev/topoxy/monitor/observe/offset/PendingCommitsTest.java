package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PendingCommitsTest {

    @Test
    void only_the_last_offset_of_each_partition_is_kept() {
        PendingCommits pending = new PendingCommits(HeapShare.unlimited(), () -> 0);
        var producer = new PendingCommits.Producer("billing-1", 7, (short) 0);
        var committer = new PendingCommits.Committer("billing", "member");
        for (long offset = 1; offset <= 100; offset++) {
            pending.add(producer, committer, List.of(CommittedOffset.of("orders", 0, offset, "")));
        }
        assertThat(pending.end(producer))
                .isEqualTo(Map.of(committer, List.of(CommittedOffset.of("orders", 0, 100, ""))));
    }
}
