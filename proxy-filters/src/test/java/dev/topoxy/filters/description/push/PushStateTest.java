package dev.topoxy.filters.description.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.plugin.internal.PushState;
import dev.topoxy.plugin.internal.PushState.Phase;
import dev.topoxy.plugin.internal.StoreSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PushStateTest {

    private static final StoreSettings EXACT = StoreSettings.of(Map.of(StoreSettings.BACKOFF_JITTER, "0"));

    private final PushState state = new PushState(new Uuid(1, 1));

    private List<Long> secondsOfRequests(long untilSecond) {
        return LongStream.rangeClosed(0, untilSecond)
                .filter(second -> state.tryRequest(EXACT, second * 1_000))
                .boxed()
                .toList();
    }

    @Test
    void a_lookup_without_a_result_is_repeated_after_the_backoff() {
        assertThat(state.tryLookUp(EXACT, 0)).isTrue();
        assertThat(state.tryLookUp(EXACT, 29_999)).isFalse();
        assertThat(state.tryRequest(EXACT, 30_000)).isFalse();
        assertThat(state.tryLookUp(EXACT, 30_000)).isTrue();
    }

    @Test
    void the_backoff_doubles_up_to_an_hour() {
        state.lookedUp(false);
        assertThat(secondsOfRequests(11_010))
                .containsExactly(0L, 30L, 90L, 210L, 450L, 930L, 1_890L, 3_810L, 7_410L, 11_010L);
    }

    @Test
    void jitter_changes_the_backoff_by_at_most_a_fifth_and_never_exceeds_the_maximum() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(StoreSettings.DEFAULTS.delayMs(0)).isBetween(24_000L, 36_000L);
            assertThat(StoreSettings.DEFAULTS.delayMs(10 + i * 1_000)).isBetween(2_880_000L, 3_600_000L);
        }
    }

    @Test
    void a_push_overtakes_a_lookup_and_has_a_timeout() {
        state.pushStarted(EXACT, 0);
        state.lookedUp(true);
        assertThat(secondsOfRequests(30)).containsExactly(30L);
    }

    @Test
    void a_rejected_description_is_not_requested_although_a_later_push_fails_otherwise() {
        state.enter(Phase.REJECTED);
        state.pushStarted(EXACT, 0);
        state.pushFailed(EXACT, 0);
        assertThat(secondsOfRequests(10_000)).isEmpty();
    }
}
