package dev.topoxy.monitor.model.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.OffsetBreak.Effect;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.RecentReads;
import dev.topoxy.monitor.observe.offset.RecentReads.Beginning;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics that are created again or cut off. Each step is one fact and one diagnosis, ten seconds after the last. */
class LedgerTest {
    private static final String INPUT = "payments";
    private static final String CHANGELOG = "shop-totals-changelog";

    private final Map<String, TopicUse.Size> topics = new HashMap<>();
    private final Map<String, RecentReads> trails = new HashMap<>();
    private ObservedPartition input = ObservedPartition.unknown(new TopicPartition(INPUT, 0));
    private Instant now = Instant.parse("2026-01-05T14:00:00Z");
    private PositionHistory positionHistory = PositionHistory.EMPTY;
    private Instant outdatedAt = Instant.EPOCH;

    @BeforeEach
    void run() {
        create(INPUT, "first");
        create(CHANGELOG, "first");
        commit(1_000, 1_000);
        write(700);
    }

    private void step() {
        Application application = Application.builder("shop", now)
                .topicUse(new TopicUse(List.of(), List.copyOf(topics.values()), Optional.empty(), Optional.empty()))
                .build();
        ObservedOffsets facts = new ObservedOffsets(
                0,
                List.of(input),
                List.of(),
                List.copyOf(trails.values()),
                false,
                true,
                false,
                Optional.empty(),
                false,
                Optional.empty());
        GroupOffsets read = Offsets.group(new PartitionBuilder(input.name(), PartitionState.CURRENT).build());
        positionHistory = PositionHistoryUpdate.after(
                positionHistory,
                GroupSituation.of(application, facts, new ClockReading(0, now)),
                read,
                100,
                outdatedAt);
        now = now.plusSeconds(10);
    }

    private void create(String topic, String id) {
        topics.put(topic, new TopicUse.Size(topic, id, 1, OptionalInt.empty(), now, Optional.empty()));
        step();
    }

    private void commit(long offset, long end) {
        commit(offset, now, end);
    }

    private void commit(long offset, Instant since, long end) {
        input = new ObservedPartition(
                INPUT,
                0,
                Optional.of(new ObservedPartition.Commit(offset, -1, since, now)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new ObservedPartition.Log(
                        OptionalLong.of(0), OptionalLong.empty(), end, now, Optional.empty())),
                Optional.empty(),
                Optional.empty());
        step();
    }

    private void write(long end) {
        trails.put(CHANGELOG, new RecentReads(CHANGELOG, 0, new Point(end, now), Optional.empty(), List.of()));
        step();
    }

    private void begin(String topic, long offset, long rejected, boolean foundNoCommit) {
        Beginning beginning = new Beginning(now.getEpochSecond(), offset, now, rejected, Point.NONE);
        trails.put(
                topic,
                new RecentReads(
                        topic, 0, Point.NONE, Optional.of(now).filter(any -> foundNoCommit), List.of(beginning)));
        step();
    }

    private List<Tuple> harm() {
        step();
        return positionHistory
                .settledBreaks(now)
                .filter(OffsetBreak::isHarmful)
                .map(each -> tuple(each.topic(), each.cause(), each.effect(), each.from(), each.to()))
                .toList();
    }

    /** Adds partition 1 to the input, and lets consumers without a committed offset begin at these offsets in turn. */
    private void beginInAddedPartition(long... offsets) {
        var growth = Optional.of(new TopicUse.Change(1, false, now));
        topics.put(INPUT, new TopicUse.Size(INPUT, "first", 2, OptionalInt.empty(), now, growth));
        input = ObservedPartition.unknown(new TopicPartition(INPUT, 1));
        for (long offset : offsets) {
            Beginning beginning = new Beginning(now.getEpochSecond(), offset, now, -1, Point.NONE);
            trails.put(INPUT, new RecentReads(INPUT, 1, Point.NONE, Optional.of(now), List.of(beginning)));
            step();
        }
    }

    private List<OptionalLong> skippedAtStart() {
        return positionHistory.bookmarks().stream()
                .filter(each -> each.topic().equals(INPUT))
                .map(PartitionPosition::skippedAtStart)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void records_that_are_read_again_are_not_counted_up_to_a_position_from_before_a_crash(boolean hasCrashed) {
        trails.put(INPUT, new RecentReads(INPUT, 0, new Point(1_200, now), Optional.empty(), List.of()));
        step();
        outdatedAt = hasCrashed ? now : Instant.EPOCH;

        begin(INPUT, 1_000, -1, false);

        assertThat(positionHistory.breaks())
                .extracting(OffsetBreak::records)
                .isEqualTo(hasCrashed ? List.of() : List.of(200L));
    }

    @Test
    void a_consumer_that_begins_an_added_partition_at_its_end_skips_records() {
        beginInAddedPartition(548);
        now = now.plusSeconds(60);

        assertThat(harm()).containsExactly(tuple(INPUT, Cause.COMMIT_LOST, Effect.SKIPPED, 0L, 548L));

        now = now.plusSeconds(3_600);
        assertThat(harm()).isEmpty();
        assertThat(skippedAtStart()).containsExactly(OptionalLong.empty(), OptionalLong.of(548));
    }

    @Test
    void a_consumer_that_begins_an_added_partition_at_its_start_is_known_to_skip_nothing() {
        beginInAddedPartition(0, 0);
        now = now.plusSeconds(60);

        assertThat(harm()).isEmpty();
        assertThat(skippedAtStart()).containsExactly(OptionalLong.empty(), OptionalLong.of(0));
    }

    @Test
    void a_rebalance_after_the_first_commit_in_an_added_partition_skips_nothing() {
        beginInAddedPartition();
        List<Beginning> both = List.of(
                new Beginning(1, 0, now.minusSeconds(3), -1, Point.NONE), new Beginning(2, 90, now, -1, Point.NONE));
        trails.put(INPUT, new RecentReads(INPUT, 1, Point.NONE, Optional.of(now.minusSeconds(4)), both));
        step();

        assertThat(skippedAtStart()).containsExactly(OptionalLong.empty(), OptionalLong.of(0));
    }

    @Test
    void a_new_changelog_lacks_all_that_was_written() {
        create(CHANGELOG, "second");
        begin(CHANGELOG, 0, -1, false);
        begin(INPUT, 1_000, -1, false);
        write(20);

        assertThat(harm()).containsExactly(tuple(CHANGELOG, Cause.RECREATED, Effect.MISSING, 0L, 700L));
    }

    @Test
    void a_changelog_that_was_cut_off_lacks_its_end() {
        begin(CHANGELOG, 650, -1, false);
        write(660);
        begin(CHANGELOG, 660, -1, false);

        assertThat(harm()).containsExactly(tuple(CHANGELOG, Cause.TRUNCATED, Effect.MISSING, 650L, 700L));
    }

    @Test
    void the_trimmed_start_of_a_changelog_counts_once_and_is_no_loss_by_itself() {
        begin(CHANGELOG, 200, 0, false);
        begin(CHANGELOG, 200, 0, false);

        assertThat(harm()).isEmpty();
        assertThat(positionHistory.breaks())
                .extracting(OffsetBreak::cause, OffsetBreak::records)
                .containsExactly(tuple(Cause.TRIMMED, 200L));
    }

    @Test
    void a_new_changelog_after_a_reset_is_no_loss() {
        commit(0, 1_000);
        now = now.plusSeconds(86_400);
        create(CHANGELOG, "second");
        begin(INPUT, 0, -1, false);

        assertThat(harm()).isEmpty();
        assertThat(positionHistory.breaks()).extracting(OffsetBreak::cause).containsExactly(Cause.RESET);
    }

    @Test
    void deleting_the_group_and_its_changelogs_is_a_reset() {
        create(CHANGELOG, "second");
        begin(INPUT, 0, -1, true);

        assertThat(harm()).isEmpty();
        assertThat(positionHistory.breaks()).extracting(OffsetBreak::cause).containsExactly(Cause.RESET, Cause.RESET);
    }

    @Test
    void an_earlier_reset_does_not_excuse_the_loss_of_what_was_written_since() {
        commit(0, 1_000);
        write(900);
        create(CHANGELOG, "second");

        assertThat(harm()).containsExactly(tuple(CHANGELOG, Cause.RECREATED, Effect.MISSING, 0L, 900L));
    }

    @Test
    void a_new_input_loses_only_what_was_unread() {
        commit(1_000, 1_200);
        commit(-1, 5_000);
        create(INPUT, "second");
        begin(INPUT, 0, -1, true);

        assertThat(harm()).containsExactly(tuple(INPUT, Cause.RECREATED, Effect.SKIPPED, 1_000L, 1_200L));
    }

    @Test
    void reading_a_new_input_from_its_start_repeats_nothing() {
        create(INPUT, "second");
        begin(INPUT, 0, 1_000, false);
        commit(10, 10);

        assertThat(harm()).isEmpty();
    }

    @Test
    void a_consumer_that_keeps_its_position_in_a_new_input_skips_the_start() {
        create(INPUT, "second");
        begin(INPUT, 1_000, -1, false);

        assertThat(harm()).containsExactly(tuple(INPUT, Cause.RECREATED, Effect.SKIPPED, 0L, 1_000L));
    }

    @Test
    void an_input_that_was_cut_off_is_repeated_up_to_its_end() {
        commit(1_000, 800);
        begin(INPUT, 0, 1_000, false);

        assertThat(harm()).containsExactly(tuple(INPUT, Cause.TRUNCATED, Effect.REPEATED, 0L, 800L));
    }

    @Test
    void a_beginning_with_the_time_of_a_later_commit_is_no_reset() {
        commit(1_200, 1_200);
        now = now.minusSeconds(10);
        begin(INPUT, 1_000, -1, false);

        assertThat(positionHistory.breaks()).isEmpty();
    }

    @Test
    void the_old_id_in_the_last_summary_of_another_proxy_is_no_new_topic() {
        TopicUse.Size old = topics.get(CHANGELOG);
        commit(0, 1_000);
        create(CHANGELOG, "second");
        write(300);
        topics.put(CHANGELOG, old);
        step();

        assertThat(harm()).isEmpty();
    }

    @Test
    void a_consumer_that_goes_back_to_where_its_input_was_cut_off_shows_the_loss() {
        commit(1_000, 820);
        begin(INPUT, 800, -1, false);

        assertThat(harm()).containsExactly(tuple(INPUT, Cause.TRUNCATED, Effect.SKIPPED, 800L, 1_000L));
    }

    @Test
    void a_running_consumer_that_goes_back_in_a_log_of_full_length_was_not_reset() {
        commit(1_000, 1_100);
        begin(INPUT, 800, -1, false);

        assertThat(positionHistory.breaks())
                .extracting(OffsetBreak::cause, OffsetBreak::effect)
                .containsExactly(tuple(Cause.TRUNCATED, Effect.NONE));
    }

    @Test
    void the_repeated_commit_of_an_old_offset_does_not_hide_what_is_skipped_in_a_new_input() {
        Instant committed = input.commit().orElseThrow().since();
        create(INPUT, "second");
        commit(1_010, committed, 300);
        commit(1_000, 300);
        begin(INPUT, 300, 1_000, false);

        assertThat(harm()).containsExactly(tuple(INPUT, Cause.RECREATED, Effect.SKIPPED, 0L, 300L));
    }
}
