package dev.topoxy.monitor.model.progress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Partitions;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Request;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PartitionOwnersTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private static Member member(String id) {
        return Member.of(id, "client-" + id, "10.0.0.1", Profile.UNKNOWN, NOW);
    }

    private static Member thread(String id, String... tasks) {
        return member(id).with(Work.of(new Tasks(List.of(tasks), List.of(), List.of())), NOW);
    }

    private static PartitionOwners among(Member... members) {
        return new PartitionOwners(List.of(members), ObservedPeriod.until(NOW));
    }

    private static ObservedPartition partition(int number, String committer, String client, Instant at) {
        return new ObservedPartition(
                "orders",
                number,
                Optional.empty(),
                Optional.of(new Request(committer, at)),
                Optional.empty(),
                Optional.of(new Request(client, at)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void a_member_is_found_by_its_assignment_its_commit_or_its_client_id() {
        PartitionOwners owners = among(
                member("a").with(Work.of(new Partitions(Map.of("orders", List.of(0)))), NOW), member("b"), member("c"));
        assertThat(Stream.of(
                                partition(0, "gone", "", NOW),
                                partition(1, "b", "", NOW),
                                partition(2, "", "client-c", NOW),
                                partition(3, "gone", "", NOW))
                        .map(each -> owners.find(each, "").map(Member::id).orElse("nobody")))
                .containsExactly("a", "b", "c", "nobody");
    }

    @Test
    void a_thread_keeps_a_partition_that_it_no_longer_reads_until_its_task_moves() {
        ObservedPartition unread = partition(1, "", "client-a", NOW.minusSeconds(600));
        assertThat(among(thread("a", "0_1")).find(unread, "a")).isPresent();
        assertThat(among(thread("a", "0_2")).find(unread, "a")).isEmpty();
    }

    @Test
    void a_later_thread_with_the_same_client_id_is_only_a_guess() {
        ObservedPartition unread = partition(1, "earlier", "client-a", NOW.minusSeconds(600));
        assertThat(among(thread("a", "0_1")).find(unread, "earlier")).isEmpty();
        assertThat(among(thread("a", "0_1"), thread("b", "0_0")).guess(unread))
                .map(Member::id)
                .contains("a");
        assertThat(among(thread("a", "0_1"), thread("b", "1_1")).guess(unread)).isEmpty();
    }
}
