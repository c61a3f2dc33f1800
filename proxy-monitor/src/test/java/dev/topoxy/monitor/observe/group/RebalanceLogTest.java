package dev.topoxy.monitor.observe.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.RebalanceTrigger;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RebalanceLogTest {

    private static final Instant START = Instant.parse("2026-12-17T03:00:00Z");

    private final RebalanceLog log = new RebalanceLog();

    private void change(Cause cause, String instance, int second) {
        log.changed(cause, RebalanceTrigger.UNKNOWN, "member of " + instance, instance, START.plusSeconds(second));
    }

    @Test
    void members_that_follow_each_other_closely_share_a_rebalance() {
        change(Cause.JOINED, "shop-0", 0);
        change(Cause.JOINED, "shop-1", 8);
        change(Cause.JOINED, "shop-2", 16);

        assertThat(log.newestFirst()).map(Rebalance::instances).containsExactly(List.of("shop-0", "shop-1", "shop-2"));
    }

    /** A busy proxy can read the revocation on one connection before the join that caused it on another. */
    @ParameterizedTest
    @EnumSource(names = {"JOINED", "LEFT"})
    void a_later_member_has_its_own_rebalance_even_if_a_task_has_just_moved(Cause cause) {
        change(cause, "shop-0", 0);
        log.stopped(List.of("0_1"), START.plusSeconds(28), START.plusSeconds(28));

        change(cause, "shop-1", 28);

        assertThat(log.newestFirst()).map(Rebalance::instances).containsExactly(List.of("shop-1"), List.of("shop-0"));
        assertThat(log.newestFirst().get(0).time()).isEqualTo(START.plusSeconds(28));
    }

    /** Otherwise, the timeline of the second proxy would list its member twice: alone, and with the first. */
    @ParameterizedTest
    @EnumSource(names = {"JOINED", "LEFT"})
    void tasks_that_move_at_another_proxy_do_not_draw_a_later_member_into_a_rebalance(Cause cause) {
        List<Rebalance> merged = RebalanceLog.merge(
                List.of(seen(cause, 0, "shop-0"), seen(Cause.ASSIGNMENT, 4), seen(cause, 12, "shop-1")));

        assertThat(merged).map(Rebalance::instances).containsExactly(List.of("shop-1"), List.of("shop-0"));
        assertThat(merged).map(Rebalance::time).containsExactly(START.plusSeconds(12), START);
    }

    @Test
    void members_that_follow_each_other_closely_at_several_proxies_share_a_rebalance() {
        List<Rebalance> merged = RebalanceLog.merge(List.of(
                seen(Cause.JOINED, 0, "shop-0"),
                seen(Cause.JOINED, 8, "shop-1"),
                seen(Cause.ASSIGNMENT, 9),
                seen(Cause.JOINED, 16, "shop-2")));

        assertThat(merged).map(Rebalance::instances).containsExactly(List.of("shop-0", "shop-1", "shop-2"));
    }

    /** Returns a rebalance in the log of one proxy, with one member for each instance. */
    private static Rebalance seen(Cause cause, int second, String... instances) {
        return new Rebalance(1, START.plusSeconds(second), cause, List.of(instances), List.of(instances), List.of());
    }
}
