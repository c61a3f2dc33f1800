package dev.topoxy.filters.description.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.RunningVersions;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One member at this proxy runs version 1. Version 2 runs at another proxy. */
class HistoryGapsTest {

    private static final int HERE = "here".hashCode();
    private static final int ELSEWHERE = "elsewhere".hashCode();

    private final HistoryGaps gaps = new HistoryGaps();

    @BeforeEach
    void describeGroup() {
        gaps.onDescribed(
                new RunningVersions(Map.of("here", Optional.of("v1"), "elsewhere", Optional.of("v2"))),
                member -> member == HERE);
    }

    @Test
    void a_gap_of_a_member_at_this_proxy_lasts_until_its_version_is_stored() {
        assertThat(gaps.tryLookUp()).isTrue();
        assertThat(gaps.lacksVersionOf(HERE)).isFalse();

        gaps.onLookedUp(Set.of());
        assertThat(gaps.lacksVersionOf(HERE)).isTrue();
        assertThat(gaps.lacksVersionOf(ELSEWHERE)).isFalse();

        gaps.onStored("v1");
        assertThat(gaps.lacksVersionOf(HERE)).isFalse();
    }

    @Test
    void a_version_that_was_stored_is_only_looked_up_after_the_store_has_lost_the_group() {
        gaps.onStored("v1");
        gaps.onStored("v2");
        describeGroup();
        assertThat(gaps.tryLookUp()).isFalse();

        gaps.onNothingStored();

        assertThat(gaps.tryLookUp()).isTrue();
    }

    @Test
    void a_slow_look_up_does_not_undo_a_write() {
        gaps.tryLookUp();
        gaps.onStored("v1");

        gaps.onLookedUp(Set.of("v2"));

        assertThat(gaps.lacksVersionOf(HERE)).isFalse();
    }

    @Test
    void a_look_up_is_only_repeated_if_it_has_failed() {
        gaps.tryLookUp();
        assertThat(gaps.tryLookUp()).isFalse();

        gaps.onLookUpFailed();
        assertThat(gaps.lacksVersionOf(HERE)).isFalse();
        assertThat(gaps.tryLookUp()).isTrue();

        gaps.onLookedUp(Set.of("v1", "v2"));
        assertThat(gaps.lacksVersionOf(HERE)).isFalse();
        assertThat(gaps.tryLookUp()).isFalse();
    }
}
