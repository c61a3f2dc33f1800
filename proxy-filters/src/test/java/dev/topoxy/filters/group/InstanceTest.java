package dev.topoxy.filters.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.junit.jupiter.api.Test;

/** Checks which joins are taken for threads of the same process. */
class InstanceTest {

    private long now;
    private final StreamsGroups groups = new StreamsGroups(HeapShare.ofBytes(1_000_000), () -> now);

    @Test
    void threads_that_start_together_are_one_instance() {
        assertThat(join("process", "thread-2", "b")).isSameAs(join("process", "thread-1", "a"));
    }

    @Test
    void a_member_that_joins_again_keeps_its_instance() {
        Instance first = join("process", "thread-1", "a");
        now += Duration.ofHours(1).toNanos();

        assertThat(join("process", "thread-1", "a")).isSameAs(first);
    }

    @Test
    void a_restart_with_the_same_state_directory_is_a_new_instance() {
        Instance first = join("process", "thread-1", "a");

        assertThat(join("process", "thread-1", "b")).isNotSameAs(first);
    }

    @Test
    void a_later_version_with_more_threads_is_a_new_instance_whichever_thread_joins_first() {
        Instance first = join("process", "thread-1", "a");
        now += Duration.ofMinutes(1).toNanos();

        Instance second = join("process", "thread-2", "c");

        assertThat(second).isNotSameAs(first).isSameAs(join("process", "thread-1", "b"));
    }

    @Test
    void other_processes_are_other_instances() {
        assertThat(join("one", "thread-1", "a")).isNotSameAs(join("two", "thread-2", "b"));
    }

    private Instance join(String processId, String clientId, String memberId) {
        return groups.instances()
                .of(
                        new StreamsGroupHeartbeatRequestData()
                                .setGroupId("shop")
                                .setMemberId(memberId)
                                .setProcessId(processId),
                        clientId);
    }
}
