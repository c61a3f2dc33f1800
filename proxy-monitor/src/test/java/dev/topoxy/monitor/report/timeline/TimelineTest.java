package dev.topoxy.monitor.report.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.filters.coordinator.version.CurrentVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.report.timeline.TimelineArchive.Document;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Account;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import dev.topoxy.monitor.share.fleet.RecordBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimelineTest {

    private static final Instant START = Instant.parse("2026-03-02T10:00:00Z");

    private Timeline timeline = Timeline.EMPTY;

    private static Instant at(long second) {
        return START.plusSeconds(second);
    }

    private static TimelineEvent event(Category type, long second) {
        Account account = Account.of(Severity.INFO, type + " at " + second, "");
        return new TimelineEvent(
                type, "", "", at(second), at(second), Optional.empty(), 1, List.of("shop-" + second), account);
    }

    private static TimelineEvent problem(Kind kind, String subject, long since, long now) {
        return TimelineEvents.of(Problem.of(kind, subject, "Title", "Text.", at(since)), false, at(now));
    }

    private void add(TimelineEvent... events) {
        timeline = timeline.with(List.of(events));
    }

    @Test
    void a_few_restarts_are_listed_in_order() {
        add(
                event(Category.JOINED, 0),
                event(Category.JOINED, 40),
                event(Category.JOINED, 80),
                event(Category.LEFT, 20),
                event(Category.LEFT, 60));

        assertThat(timeline.events())
                .extracting(TimelineEvent::type)
                .containsExactly(Category.JOINED, Category.LEFT, Category.JOINED, Category.LEFT, Category.JOINED);
    }

    @Test
    void a_return_that_another_proxy_takes_for_a_join_is_listed_once_and_keeps_its_meaning() {
        TimelineEvent joined = event(Category.JOINED, 0);
        Account cameBack = Account.of(Severity.INFO, "shop-0 came back.", "");
        TimelineEvent returned = new TimelineEvent(
                Category.JOINED, "RETURNED", "", at(1), at(1), Optional.empty(), 1, joined.instances(), cameBack);
        Timeline one = Timeline.EMPTY.with(List.of(returned)).shown();
        Timeline other = Timeline.EMPTY.with(List.of(joined));

        assertThat(one.with(other)).isEqualTo(one);
        assertThat(other.with(one).events()).extracting(TimelineEvent::account).containsExactly(cameBack);
        assertThat(one.lacks(other.with(one))).isFalse();

        // The store may not know that an entry has been shown, so the earlier words stay in any case.
        Timeline stored = Timeline.EMPTY.with(List.of(returned.foundAt(at(20), List.of())));
        Timeline restarted = Timeline.EMPTY.with(List.of(joined.foundAt(at(60), List.of())));
        assertThat(restarted.with(stored)).isEqualTo(stored);
        assertThat(stored.with(restarted)).isEqualTo(stored);
    }

    @Test
    void a_series_keeps_the_words_of_its_first_event() {
        for (int second = 0; second < 100; second += 20) {
            add(event(Category.LEFT, second));
        }

        assertThat(timeline.events())
                .extracting(event -> event.summary().title(), TimelineEvent::count)
                .containsExactly(tuple("LEFT at 0", 1), tuple("LEFT at 20", 1), tuple("LEFT at 40", 3));
    }

    @Test
    void a_series_that_an_earlier_release_has_stored_is_not_said_of_its_last_instance() {
        Account last = Account.of(Severity.INFO, "shop-2 left.", "");
        List<String> both = List.of("shop-1", "shop-2");
        add(new TimelineEvent(Category.LEFT, "", "", at(0), at(20), Optional.empty(), 2, both, last, Optional.empty()));

        assertThat(timeline.shown().events().get(0).summary().title()).isEqualTo("Several instances left.");
    }

    @Test
    void a_crash_loop_becomes_its_first_events_and_their_repetitions() {
        add(VersionEvents.deployment(new CurrentVersion(2, Optional.of(1), at(-5), at(-5), Origin.PUSHED)));
        for (int second = 0; second < 20_000; second += 20) {
            add(event(Category.JOINED, second), event(Category.LEFT, second + 10));
        }

        assertThat(timeline.events())
                .extracting(TimelineEvent::type, TimelineEvent::time, TimelineEvent::last, TimelineEvent::count)
                .containsExactly(
                        tuple(Category.VERSION, at(-5), at(-5), 1),
                        tuple(Category.JOINED, at(0), at(0), 1),
                        tuple(Category.LEFT, at(10), at(10), 1),
                        tuple(Category.JOINED, at(20), at(20), 1),
                        tuple(Category.LEFT, at(30), at(30), 1),
                        tuple(Category.JOINED, at(40), at(19_980), 998),
                        tuple(Category.LEFT, at(50), at(19_990), 998));
    }

    @Test
    void the_returns_of_two_versions_in_a_crash_loop_are_combined() {
        for (int second = 0; second < 3_000; second += 300) {
            var crashing =
                    VersionEvents.deployment(new CurrentVersion(3, Optional.of(2), at(second), at(0), Origin.PUSHED));
            var running = VersionEvents.deployment(
                    new CurrentVersion(2, Optional.of(3), at(second + 30), at(-900), Origin.PUSHED));
            // Each diagnosis reports the current version again.
            List.of(crashing, crashing, running, running).forEach(this::add);
        }

        assertThat(timeline.events())
                .extracting(event -> event.account().title(), TimelineEvent::count)
                .containsExactly(
                        tuple("Version 3 replaced version 2.", 1),
                        tuple("Version 3 was rolled back to version 2.", 1),
                        tuple("Version 3 returned, and replaced version 2.", 1),
                        tuple("Version 3 was rolled back to version 2.", 1),
                        tuple("Version 3 returned, and replaced version 2.", 1),
                        tuple("Version 3 was rolled back to version 2.", 8),
                        tuple("Version 3 returned, and replaced version 2.", 7));
    }

    @Test
    void a_deployment_that_two_proxies_have_stored_is_one_entry() {
        for (Instant stored : List.of(at(0), at(0).plusMillis(300))) {
            var version = new CurrentVersion(2, Optional.of(1), stored, stored, Origin.PUSHED);
            VersionEvents.of(version, Optional.empty(), timeline).ifPresent(this::add);
        }

        assertThat(timeline.events()).extracting(TimelineEvent::time).containsExactly(at(0));
    }

    @Test
    void a_slow_loop_is_counted_when_its_room_runs_out() {
        add(VersionEvents.deployment(new CurrentVersion(2, Optional.of(1), at(-5), at(-5), Origin.PUSHED)));
        for (int round = 0; round < 120; round++) {
            add(event(Category.JOINED, round * 700L), event(Category.LEFT, round * 700L + 10));
        }

        assertThat(timeline.events()).hasSizeLessThan(Timeline.MAX_EVENTS);
        assertThat(timeline.events().subList(0, 3))
                .extracting(TimelineEvent::time)
                .containsExactly(at(-5), at(0), at(10));
        assertThat(timeline.events().stream().mapToInt(TimelineEvent::count).sum())
                .isEqualTo(241);
        assertThat(timeline.omittedUntil()).isEqualTo(Instant.EPOCH);
    }

    @Test
    void a_flood_of_one_kind_only_displaces_its_own() {
        add(problem(Kind.ACCESS_DENIED, "", 0, 5));
        for (int i = 10; i < 500; i++) {
            add(problem(Kind.RESTORING, "0_" + i, i, i));
        }

        assertThat(timeline.events()).hasSize(Timeline.MAX_EVENTS);
        assertThat(timeline.events())
                .extracting(TimelineEvent::subject)
                .startsWith("", "0_10")
                .endsWith("0_499");
        assertThat(timeline.omittedUntil()).isAfter(START);
    }

    @Test
    void what_two_proxies_have_seen_counts_once_however_often_they_merge() {
        Random random = new Random(1);
        for (int round = 0; round < 50; round++) {
            Timeline one = Timeline.EMPTY;
            Timeline other = Timeline.EMPTY;
            long second = 0;
            for (int i = 0; i < 40; i++) {
                second += 10 + random.nextInt(random.nextInt(8) == 0 ? 2_000 : 60);
                Category type = random.nextBoolean() ? Category.JOINED : Category.LEFT;
                one = one.with(List.of(event(type, second)));
                one = random.nextInt(4) == 0 ? one.with(other) : one;
                other = random.nextInt(4) == 0 ? other.with(one) : other;
                other = other.with(List.of(event(type, second + 1)));
            }
            Timeline both = one.with(other);
            assertThat(both.events().stream().mapToInt(TimelineEvent::count).sum())
                    .isEqualTo(40);
            assertThat(both.with(one).with(other).events()).hasSameSizeAs(both.events());
            assertThat(both.lacks(one) || both.lacks(other)).isFalse();
        }
    }

    @Test
    void a_problem_that_returns_is_a_new_event_unless_its_end_was_not_seen() {
        add(problem(Kind.STOPPED, "", 0, 65).ended(), problem(Kind.STOPPED, "", 120, 130));
        assertThat(timeline.events()).extracting(TimelineEvent::hasEnded).containsExactly(true, false);

        add(problem(Kind.STOPPED, "", 300, 310));
        assertThat(timeline.events())
                .extracting(TimelineEvent::time, TimelineEvent::last, TimelineEvent::count)
                .containsExactly(tuple(at(0), at(65), 1), tuple(at(120), at(310), 1));
    }

    @Test
    void events_expire_a_day_after_their_last_occurrence() {
        long day = Duration.ofDays(1).toSeconds();
        add(event(Category.JOINED, 0), problem(Kind.STOPPED, "", -day, 100), event(Category.LEFT, 3 * day));

        assertThat(timeline.at(at(day + 50)).events())
                .extracting(TimelineEvent::type)
                .containsExactly(Category.PROBLEM);
    }

    @Test
    void names_of_other_applications_are_hidden_from_those_who_may_not_see_them() {
        Problem blocked = Problem.of(Kind.OPEN_TRANSACTION, "", "Blocked by zebra-1", "Abort zebra-1.", START)
                .withCommand(ShellCommand.ALLOW_TRANSACTIONS, "User:shop", "zebra-1")
                .mentioning("zebra-1", Optional.of("zebra"));
        add(TimelineEvents.of(blocked, false, at(5)));

        assertThat(timeline.restrictedTo("shop"::equals).toString())
                .contains("(hidden)")
                .doesNotContain("zebra");
        assertThat(timeline.restrictedTo("zebra"::equals)
                        .events()
                        .get(0)
                        .account()
                        .command())
                .isPresent();
    }

    @Test
    void the_lag_of_a_day_has_the_highest_values_and_gaps_where_it_was_unknown() {
        DayOfLag lag = DayOfLag.UNKNOWN;
        for (int second : new int[] {0, 10, 20, 600}) {
            lag = lag.with(DayOfLag.of(at(second), List.of(second == 10 ? 900f : 7f)), at(second));
        }

        assertThat(lag.until(at(900))).containsExactly(900f, Float.NaN, 7f, Float.NaN);
        assertThat(lag.until(START.plus(Duration.ofDays(1)))).hasSize(287).startsWith(7f);
    }

    @Test
    void two_stored_timelines_are_merged_once() throws Exception {
        TimelineEvent joined = event(Category.JOINED, 0);
        TimelineEvent left = event(Category.LEFT, 300);
        byte[] earlier = RecordBytes.of(new Document(Timeline.EMPTY.with(List.of(joined)), at(0), List.of(7f)));
        byte[] later = RecordBytes.of(new Document(Timeline.EMPTY.with(List.of(left)), at(300), List.of(9f)));

        byte[] merged = StoredTimelines.merge(later, earlier);

        assertThat(RecordBytes.read(merged, Document.class))
                .contains(new Document(Timeline.EMPTY.with(List.of(joined, left)), at(300), List.of(7f, 9f)));
        assertThat(StoredTimelines.merge(merged, earlier)).isSameAs(merged);
        assertThat(StoredTimelines.merge(new byte[] {1}, earlier)).isSameAs(earlier);
    }

    @Test
    void the_first_version_is_not_said_to_have_started_when_topoxy_saw_it() {
        assertThat(VersionEvents.deployment(new CurrentVersion(1, Optional.empty(), START, START, Origin.PUSHED))
                        .account()
                        .title())
                .contains("first saw");
        assertThat(VersionEvents.deployment(new CurrentVersion(2, Optional.of(1), START, START, Origin.PUSHED))
                        .account()
                        .title())
                .contains("replaced");
    }
}
