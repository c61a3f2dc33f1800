package dev.topoxy.filters.description.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.push.DescriptionTracker.Decision;
import dev.topoxy.filters.description.push.DescriptionTracker.LookUp;
import dev.topoxy.filters.description.push.DescriptionTracker.Status;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DescriptionTrackerTest {

    private static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);
    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    private final ManualClock clock = new ManualClock();
    private final DescriptionTracker tracker = new DescriptionTracker(
            LookUp.EVERY_ID, new Backoff(30_000, 3_600_000, 0.2, () -> 0.5), clock, HeapShare.unlimited(), NEVER);

    private void markMissing() {
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.LOOK_UP);
        tracker.lookedUp("g", FIRST, false);
    }

    @Test
    void the_store_is_checked_once_before_a_push_is_requested() {
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.LOOK_UP);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.NO);
        tracker.lookedUp("g", FIRST, false);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.ASK);
    }

    @Test
    void a_lookup_without_a_result_is_repeated_after_the_backoff() {
        tracker.ask("g", FIRST);
        clock.advance(29_999);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.NO);
        clock.advance(1);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.LOOK_UP);
    }

    @Test
    void a_corrected_description_is_requested_again_if_the_store_loses_it() {
        markMissing();
        tracker.rejected("g", FIRST);
        tracker.stored("g", FIRST);
        tracker.invalidate("g");
        markMissing();
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.ASK);
    }

    @Test
    void the_backoff_doubles_up_to_an_hour() {
        markMissing();
        var windows = new ArrayList<Long>();
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.ASK);
        for (int i = 0; i < 10; i++) {
            long start = clock.getAsLong();
            while (tracker.ask("g", FIRST) == Decision.NO) {
                clock.advance(1_000);
            }
            windows.add((clock.getAsLong() - start) / 1_000);
        }
        assertThat(windows).containsExactly(30L, 60L, 120L, 240L, 480L, 960L, 1920L, 3600L, 3600L, 3600L);
    }

    @Test
    void a_failed_push_doubles_the_backoff_like_in_a_broker() {
        markMissing();
        tracker.ask("g", FIRST);
        tracker.pushStarted("g", FIRST, 0);
        tracker.failed("g", FIRST);
        clock.advance(59_999);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.NO);
        clock.advance(1);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.ASK);
    }

    @Test
    void jitter_changes_the_backoff_by_at_most_a_fifth_and_never_exceeds_the_maximum() {
        assertThat(new Backoff(30_000, 3_600_000, 0.2, () -> 0).delayMs(0)).isEqualTo(24_000);
        assertThat(new Backoff(30_000, 3_600_000, 0.2, () -> 1).delayMs(0)).isEqualTo(36_000);
        assertThat(new Backoff(30_000, 3_600_000, 0.2, () -> 1).delayMs(Integer.MAX_VALUE))
                .isEqualTo(3_600_000);
        assertThat(new Backoff(30_000, 3_600_000, 0.2, () -> 0).delayMs(100)).isEqualTo(2_880_000);
    }

    @Test
    void invalid_backoff_settings_are_rejected() {
        assertThatThrownBy(() -> Backoff.of(0, 1, 0.2)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Backoff.of(2, 1, 0.2)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Backoff.of(1, 2, Double.NaN)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_push_is_only_requested_again_for_another_topology() {
        markMissing();
        tracker.ask("g", FIRST);
        tracker.pushStarted("g", FIRST, 0);
        assertThat(tracker.stored("g", FIRST)).isTrue();
        clock.advance(365L * 24 * 3_600_000);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.NO);
        assertThat(tracker.ask("g", SECOND)).isEqualTo(Decision.LOOK_UP);
        tracker.lookedUp("g", SECOND, false);
        assertThat(tracker.ask("g", SECOND)).isEqualTo(Decision.ASK);
    }

    @Test
    void no_push_is_requested_for_a_rejected_id() {
        markMissing();
        tracker.pushStarted("g", FIRST, 0);
        tracker.rejected("g", FIRST);
        clock.advance(365L * 24 * 3_600_000);
        assertThat(tracker.ask("g", FIRST)).isEqualTo(Decision.NO);
        assertThat(tracker.ask("g", SECOND)).isNotEqualTo(Decision.NO);
    }

    @Test
    void results_for_an_old_id_do_not_affect_the_current_one() {
        markMissing();
        tracker.ask("g", SECOND);
        tracker.lookedUp("g", SECOND, false);
        tracker.rejected("g", FIRST);
        tracker.failed("g", FIRST);
        tracker.lookedUp("g", FIRST, true);
        assertThat(tracker.ask("g", SECOND)).isEqualTo(Decision.ASK);
    }

    @Test
    void a_late_push_of_an_old_id_causes_a_lookup_of_the_current_one() {
        tracker.adopt("g", SECOND, 0);
        assertThat(tracker.stored("g", FIRST)).isTrue();
        assertThat(tracker.ask("g", SECOND)).isEqualTo(Decision.LOOK_UP);
    }

    @Test
    void the_result_of_a_lookup_is_ignored_during_a_push() {
        tracker.ask("g", FIRST);
        tracker.pushStarted("g", FIRST, 0);
        tracker.lookedUp("g", FIRST, true);
        assertThat(tracker.status("g", FIRST)).isEqualTo(Status.ABSENT);
    }

    @Test
    void a_push_that_completes_after_its_group_was_removed_is_reported() {
        markMissing();
        tracker.forget("g");
        assertThat(tracker.stored("g", FIRST)).isFalse();
        assertThat(tracker.size()).isZero();
    }

    @Test
    void a_group_expires_without_heartbeats() {
        markMissing();
        clock.advance(60_000);
        tracker.ask("g", FIRST);
        clock.advance(60_000);
        assertThat(tracker.expire(100_000)).isEmpty();
        clock.advance(60_000);
        assertThat(tracker.expire(100_000)).containsExactly("g");
        assertThat(tracker.size()).isZero();
    }

    @Test
    void a_push_is_requested_from_one_of_fifty_concurrent_members_per_backoff() throws Exception {
        markMissing();
        var threads = Executors.newFixedThreadPool(8);
        try {
            for (int backoff = 0; backoff < 20; backoff++) {
                var start = new CountDownLatch(1);
                var members = IntStream.range(0, 50)
                        .mapToObj(member -> threads.submit(() -> {
                            start.await();
                            return tracker.ask("g", FIRST);
                        }))
                        .toList();
                start.countDown();
                int requestCount = 0;
                for (Future<Decision> member : members) {
                    requestCount += member.get() == Decision.ASK ? 1 : 0;
                }
                assertThat(requestCount).as("requests in backoff %s", backoff).isEqualTo(1);
                clock.advance(3_600_000);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void tracked_groups_with_long_names_use_limited_memory() {
        DescriptionTracker small =
                new DescriptionTracker(LookUp.EVERY_ID, Backoff.ofKafka(), clock, HeapShare.ofBytes(1_000_000), NEVER);
        small.adopt("alive", FIRST, 0);
        for (int i = 0; i < 1_000; i++) {
            clock.advance(2_000);
            small.ask("x".repeat(32_000) + i, FIRST);
            assertThat(small.ask("alive", FIRST)).isEqualTo(Decision.NO);
        }
        assertThat(small.size()).isBetween(10, 32);
        assertThat(small.tracks("alive")).isTrue();
        assertThat(small.ask("x".repeat(32_000) + 1, FIRST)).isEqualTo(Decision.LOOK_UP);
    }
}
