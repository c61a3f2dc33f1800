package dev.topoxy.filters.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.group.GroupKind;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

class UserDataReaderFuzzTest {

    @FuzzTest(maxDuration = "3s")
    void any_user_data_is_ignored_or_takes_bounded_memory(byte[] bytes) {
        check(bytes);
    }

    static void check(byte[] bytes) {
        for (GroupKind kind : GroupKind.values()) {
            Optional<MemberSubscription> subscription = MemberSubscription.decode(ByteBuffer.wrap(bytes), kind);
            Optional<MemberAssignment> assignment = MemberAssignment.decode(ByteBuffer.wrap(bytes), kind);
            AssignmentSummary summary = new AssignmentSummary();
            summary.add("member", subscription);
            assignment.ifPresent(summary::add);
            List<Object> kept = List.of(
                    subscription.map(each -> each.profile(Optional.empty())),
                    assignment.map(MemberAssignment::work),
                    assignment.flatMap(MemberAssignment::statuses),
                    summary.layout(Optional.empty(), Optional.empty(), Instant.EPOCH));

            assertThat(HeapSize.of(kept)).isLessThan(4_000 + 100L * bytes.length);
        }
    }
}
