package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.Truth;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The laws only speak of records that are neglected, so these must include each backlog that grows without bound. */
class TrueBacklogTest {

    private static final TopicPartition INPUT = new TopicPartition("in.shop", 0);
    private static final int SECONDS = 1_800;
    private static final long END = SECONDS * 1_000L;

    /** Returns the truth about a reader with a steady speed, for the input in each second. */
    private static TrueBacklog reader(int speed, int commitInterval, IntUnaryOperator input) {
        List<Truth> truths = new ArrayList<>();
        Map<TopicPartition, OffsetAndMetadata> commits = Map.of();
        long end = 0;
        long position = 0;
        for (int second = 1; second <= SECONDS; second++) {
            end += input.applyAsInt(second);
            position = Math.min(end, position + speed);
            commits = second % commitInterval == 0 ? Map.of(INPUT, new OffsetAndMetadata(position)) : commits;
            Map<TopicPartition, Truth.Log> logs = Map.of(INPUT, new Truth.Log(0, end, end));
            truths.add(new Truth(second * 1_000L, Set.of(0), Map.of(), logs, Optional.of(commits), Map.of(), Map.of()));
        }
        return new TrueBacklog(new Recording("shop", Instant.EPOCH, END, true, List.of(), truths, List.of()));
    }

    private static IntUnaryOperator everyFiveMinutes(int batch) {
        return second -> second % 300 == 1 ? batch : 0;
    }

    @ParameterizedTest
    @CsvSource({"80, 30", "95, 30", "80, 5", "95, 1"})
    void a_reader_that_manages_most_of_its_input_neglects_the_rest(int percent, int commitInterval) {
        assertThat(reader(percent, commitInterval, second -> 100).isNeglected(END - 600_000, END, 0))
                .isTrue();
    }

    @Test
    void so_does_one_that_only_gains_between_batches() {
        assertThat(reader(10, 5, everyFiveMinutes(6_000)).isNeglected(302_000, END, 0))
                .isTrue();
    }

    @Test
    void a_batch_that_came_before_the_watching_began_counts_but_does_not_show() {
        TrueBacklog batches = reader(10, 5, everyFiveMinutes(6_000));

        assertThat(batches.isNeglected(620_000, 620_000, 603_000)).isTrue();
        assertThat(batches.isVisiblyNeglected(620_000, 620_000, 603_000)).isFalse();
        assertThat(batches.isVisiblyNeglected(902_000, END, 603_000)).isTrue();
        assertThat(reader(95, 30, second -> 100).isVisiblyNeglected(1_203_000, END, 1_203_000))
                .isTrue();
    }

    @Test
    void a_reader_that_has_never_committed_neglects_everything() {
        assertThat(reader(10, SECONDS + 1, second -> 1).isNeglected(60_000, END, 0))
                .isTrue();
    }

    @Test
    void readers_that_catch_up_neglect_nothing_for_long() {
        for (TrueBacklog backlog : List.of(
                reader(10, 30, everyFiveMinutes(2_400)), reader(110, 30, second -> second == 1 ? 50_000 : 100))) {
            assertThat(LongStream.range(0, SECONDS - Laws.NOTICING / 1_000).map(second -> second * 1_000))
                    .noneMatch(from -> backlog.isNeglected(from, from + Laws.NOTICING, 0));
        }
    }
}
