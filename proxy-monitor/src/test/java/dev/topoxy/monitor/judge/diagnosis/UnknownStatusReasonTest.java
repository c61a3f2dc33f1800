package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class UnknownStatusReasonTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private static Application.Builder withHeartbeatAt(Instant time) {
        Member member = Member.builder("m1", "shop", "10.0.0.1", time).build();
        return Application.builder("shop", NOW)
                .membership(new Membership(List.of(member), List.of(), OptionalInt.empty()));
    }

    @Test
    void a_proxy_that_is_cut_off_does_not_blame_the_members() {
        Application.Builder shop = withHeartbeatAt(NOW.minusSeconds(40));
        assertThat(UnknownStatusReason.reason(shop.build())).isEqualTo("All members are silent.");

        shop.observed(new ObservedPeriod(Instant.EPOCH, NOW, Optional.of("This proxy is cut off.")));

        assertThat(UnknownStatusReason.reason(shop.build())).isEqualTo("This proxy is cut off.");
    }

    @Test
    void the_reason_stays_short_with_many_partitions() {
        PartitionOffsets[] partitions = IntStream.range(0, 1_000)
                .mapToObj(
                        number -> new PartitionBuilder(new TopicPartition("in", number), PartitionState.BEHIND).build())
                .toArray(PartitionOffsets[]::new);

        assertThat(UnknownStatusReason.reason(
                        withHeartbeatAt(NOW).offsets(Offsets.group(partitions)).build()))
                .startsWith("Not all partitions are current: in-0, in-1")
                .endsWith(" more are behind.")
                .hasSizeLessThan(100);
    }
}
