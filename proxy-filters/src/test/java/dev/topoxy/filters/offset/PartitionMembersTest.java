package dev.topoxy.filters.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Partitions;
import java.time.Instant;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how the tracker finds the member of each partition. */
class PartitionMembersTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final OffsetTracker tracker = new OffsetTracker(HeapShare.unlimited(), Optional::empty, () -> 0, () -> NOW);

    private static Member member(String id) {
        return Member.of(id, "client-" + id, "10.0.0.1", Profile.UNKNOWN, NOW);
    }

    private static Member owner(String id, int partition) {
        return member(id).with(Work.of(new Partitions(Map.of("orders", List.of(partition)))), NOW);
    }

    private static List<CommittedOffset> offset(int partition) {
        return List.of(CommittedOffset.of("orders", partition, 10, null));
    }

    private Map<Integer, String> membersAfterTick(List<Member> members) {
        tracker.tick(List.of("shop"), group -> members);
        return tracker.find("shop").orElseThrow().partitions().stream()
                .collect(Collectors.toMap(
                        PartitionOffsets::partition, each -> each.member().orElse("nobody")));
    }

    @Test
    void a_member_is_found_by_its_assignment_its_commit_or_its_client_id() {
        tracker.committed("shop", "gone", offset(0));
        tracker.committed("shop", "b", offset(1));
        tracker.returned("shop", Optional.of("client-c"), offset(2));
        tracker.committed("shop", "gone", offset(3));

        assertThat(membersAfterTick(List.of(owner("a", 0), member("b"), member("c"))))
                .isEqualTo(Map.of(0, "a", 1, "b", 2, "c", 3, "nobody"));
    }

    /** Event loops wait for the group meanwhile. */
    @Test
    void the_members_are_not_searched_again_for_each_partition() {
        int size = 500;
        List<Member> members = IntStream.range(0, size)
                .mapToObj(each -> owner("m" + each, each))
                .toList();
        IntStream.range(0, size).forEach(each -> tracker.committed("shop", "", offset(each)));
        AtomicInteger reads = new AtomicInteger();
        List<Member> counted = new AbstractList<>() {
            @Override
            public Member get(int index) {
                reads.incrementAndGet();
                return members.get(index);
            }

            @Override
            public int size() {
                return size;
            }
        };

        assertThat(membersAfterTick(counted))
                .hasSize(size)
                .allSatisfy((partition, member) -> assertThat(member).isEqualTo("m" + partition));
        assertThat(reads).hasValueLessThan(20 * size);
    }
}
