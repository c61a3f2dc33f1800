package dev.topoxy.monitor.judge.impact;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.traffic.TopicUse.Change;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadingTest {

    private final PartitionBuilder partition =
            new PartitionBuilder(new TopicPartition("in", 0), PartitionState.CURRENT);

    @ParameterizedTest
    @CsvSource({"0, 0, 0, 0", "300, 0, 10, 0", "300, 1, 10, 300", "3400, 0, 10, 3400", "8, 0, 0, 8"})
    void a_lag_is_a_backlog_unless_it_only_waits_for_the_next_commit(
            long lag, long overdue, double rate, long backlog) {
        PartitionOffsets offsets = partition
                .backlog(Optional.of(new Backlog(0, lag, overdue, Duration.ZERO, Duration.ZERO, false)))
                .consumedPerSecond(OptionalDouble.of(rate))
                .build();

        assertThat(Reading.backlog(Offsets.group(offsets))).hasValue(backlog);
    }

    @Test
    void a_fetch_from_a_deleted_topic_does_not_show_that_the_new_one_is_read() {
        Instant fetched = Instant.parse("2030-01-01T00:00:00Z");
        GroupOffsets offsets =
                Offsets.group(partition.fetchedAt(Optional.of(fetched)).build());
        List<Long> ends = List.of(5L);

        assertThat(Reading.readsAll(offsets, ends, Optional.of(new Change(2, true, fetched.plusSeconds(1)))))
                .contains(false);
        assertThat(Reading.readsAll(offsets, ends, Optional.of(new Change(2, true, fetched.minusSeconds(1)))))
                .contains(true);
    }

    @Test
    void without_offsets_the_backlog_is_unknown() {
        assertThat(Reading.backlog(Offsets.group(partition.build()))).isEmpty();
        assertThat(Reading.backlog(Offsets.group())).isEmpty();
    }
}
