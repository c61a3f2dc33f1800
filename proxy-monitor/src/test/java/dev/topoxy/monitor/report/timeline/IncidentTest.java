package dev.topoxy.monitor.report.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.OpenProblem;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Account;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An entry is never changed. What is learned later is a further entry of its incident. */
class IncidentTest {

    private static final Instant START = Instant.parse("2026-03-02T10:00:00Z");
    private static final String BEHIND = "orders is falling behind";

    private static Instant at(long second) {
        return START.plusSeconds(second);
    }

    private static Problem problem(Kind kind, long since, String title, String text) {
        return Problem.of(kind, "", title, text, at(since));
    }

    private static List<TimelineEvent> found(long now, Problem... problems) {
        return TimelineEvents.open(Stream.of(problems)
                .map(problem -> new OpenProblem(problem, at(now), at(now)))
                .toList());
    }

    private static List<TimelineEvent> behind(long now, String text) {
        return found(now, problem(Kind.FALLING_BEHIND, 0, BEHIND, text));
    }

    /** Returns the entries as they are read, each with the second of its words. */
    private static List<String> lines(Timeline timeline) {
        return timeline.incidents().stream()
                .flatMap(incident -> Stream.concat(Stream.of(incident.first()), incident.changes().stream()))
                .map(entry -> (Duration.between(START, entry.writtenAt()).toSeconds() + " "
                                + entry.account().title() + ". "
                                + entry.account().text())
                        .strip())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders is falling behind | shop-1 is slow.              | by-user is falling behind | shop-1 is slow.
            orders is falling behind | Nearly all are at shop-1.    | orders is falling behind  | Nearly all are at shop-2.
            Broker 1 is down         | It failed: Connection reset. | Broker 1 is down          | It failed: Connection refused.
            Broker 1 is down         | Start it.                    | Broker 2 is down          | Start it.
            Blocked in partition 0   | 9 records wait.              | Blocked in partition 3    | 9 records wait.
            """)
    void a_new_cause_or_subject_is_a_further_entry(String title, String text, String laterTitle, String laterText) {
        Timeline timeline = Timeline.EMPTY
                .with(found(60, problem(Kind.FALLING_BEHIND, 0, title, text)))
                .with(found(120, problem(Kind.FALLING_BEHIND, 0, laterTitle, laterText)))
                .with(found(125, problem(Kind.FALLING_BEHIND, 0, laterTitle, laterText)));

        assertThat(timeline.incidents()).hasSize(1);
        assertThat(lines(timeline))
                .containsExactly("60 " + title + ". " + text, "120 " + laterTitle + ". " + laterText);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Behind                     | 1 record waits, for 5 s.     | Behind                     | 1,200 records wait, for 1 min 5 s.
            1 of 4 tasks is restoring  | 0 % of totals are read.      | 3 of 4 tasks are restoring | 2.5 % of totals are read.
            1 transaction timed out    | Commits stand at offset 4.   | 2 transactions timed out   | Commits stand at offset 90.
            Behind                     | StreamThread-1 of a is slow. | Behind                     | StreamThread-2 of a is slow.
            Broker 1 is down           | Connection refused. Start it.| Broker 1 is down           | Start it.
            A record is too large      | The limit is 1,000 bytes.    | A record is too large      | The limit is 9,000 bytes.
            """)
    void other_figures_or_fewer_facts_change_nothing(String title, String text, String laterTitle, String laterText) {
        Timeline timeline = Timeline.EMPTY
                .with(found(60, problem(Kind.FALLING_BEHIND, 0, title, text)))
                .with(found(120, problem(Kind.FALLING_BEHIND, 0, laterTitle, laterText)));

        assertThat(lines(timeline)).containsExactly("60 " + title + ". " + text);
        assertThat(timeline.events().get(0).last()).isEqualTo(at(120));
    }

    @Test
    void a_further_loss_of_records_is_a_further_entry() {
        Timeline timeline = Timeline.EMPTY
                .with(found(60, problem(Kind.RECORDS_LOST, 0, "About 40 records were skipped", "")))
                .with(found(90, problem(Kind.RECORDS_LOST, 0, "About 900 records were skipped", "")));

        assertThat(lines(timeline))
                .containsExactly("60 About 40 records were skipped.", "90 About 900 records were skipped.");
    }

    @Test
    void a_lag_does_not_become_the_effect_of_a_later_crash() {
        Timeline timeline = Timeline.EMPTY
                .with(behind(30, "Nearly all are in partition 0."))
                .with(found(
                        60,
                        problem(Kind.RESTART_LOOP, 60, "Restarted", "It stands in partition 3."),
                        problem(Kind.FALLING_BEHIND, 0, BEHIND, "Nearly all are in partition 0.")));

        assertThat(timeline.events())
                .hasSize(2)
                .noneMatch(event -> event.account().effect());
    }

    @Test
    void two_causes_that_take_turns_are_entered_until_the_first_one_has_returned() {
        Timeline timeline = Timeline.EMPTY;
        for (int turn = 1; turn < 100; turn++) {
            timeline = timeline.with(behind(turn * 5L, turn % 2 == 1 ? "It is slow." : "It is throttled."));
        }

        assertThat(timeline.events())
                .extracting(event -> event.account().text())
                .containsExactly("It is slow.", "It is throttled.", "It is slow.");
    }

    @Test
    void the_words_of_two_proxies_are_one_entry_unless_both_have_been_shown() {
        Timeline one = Timeline.EMPTY.with(behind(60, "900 wait."));
        Timeline other = Timeline.EMPTY.with(behind(63, "930 wait."));
        String first = "60 " + BEHIND + ". 900 wait.";
        String second = "63 " + BEHIND + ". 930 wait.";

        assertMerged(one, other, first);
        assertMerged(one.shown(), other, first);
        assertMerged(one, other.shown(), second);
        assertMerged(one.shown(), other.shown(), first, second);
    }

    @Test
    void a_title_that_has_been_shown_keeps_its_time_if_another_proxy_has_shown_an_earlier_start() {
        Timeline one = Timeline.EMPTY.with(found(63, problem(Kind.TRANSACTION_LOOP, 0, "23 aborts", "Look.")));
        Timeline other = Timeline.EMPTY.with(found(60, problem(Kind.TRANSACTION_LOOP, 2, "24 aborts", "Look.")));

        assertMerged(one.shown(), other.shown(), "63 23 aborts. Look.", "2 24 aborts.", "60 24 aborts. Look.");
    }

    private static void assertMerged(Timeline one, Timeline other, String... expected) {
        for (Timeline merged : List.of(one.with(other), other.with(one))) {
            assertThat(merged.incidents()).hasSize(1);
            assertThat(lines(merged)).containsExactly(expected);
            assertThat(merged.lacks(one) || merged.lacks(other)).isFalse();
        }
    }

    @Test
    void a_proxy_that_starts_during_an_incident_does_not_replace_its_first_cause() {
        Timeline stored = Timeline.EMPTY.with(behind(60, "shop-1 is slow."));
        Timeline late = Timeline.EMPTY.with(found(300, problem(Kind.FALLING_BEHIND, 300, BEHIND, "shop-2 is slow.")));

        assertMerged(stored, late.shown(), "60 " + BEHIND + ". shop-1 is slow.", "300 " + BEHIND + ". shop-2 is slow.");
    }

    @Test
    void a_copy_that_0_10_0_has_rewritten_keeps_the_changes_and_replaces_no_words() {
        Timeline own = Timeline.EMPTY.with(behind(60, "shop-1 is slow.")).with(behind(120, "shop-2 is slow."));
        Account latest = Account.of(Severity.CRITICAL, BEHIND, "shop-2 is slow.");
        Timeline rewritten = new Timeline(
                own.events().stream()
                        .map(each -> new TimelineEvent(
                                each.type(),
                                each.kind(),
                                each.subject(),
                                each.time(),
                                each.last(),
                                each.end(),
                                each.count(),
                                each.instances(),
                                latest,
                                Optional.empty()))
                        .toList(),
                Instant.EPOCH);

        assertThat(rewritten.incidents())
                .singleElement()
                .matches(incident -> incident.changes().size() == 1);
        assertMerged(own, rewritten, lines(own).toArray(String[]::new));
        assertThat(rewritten.lacks(own)).isTrue();
    }

    @Test
    void an_end_that_has_been_shown_stays_when_the_problem_goes_on() {
        List<TimelineEvent> problem = behind(60, "900 wait.");
        Timeline timeline =
                Timeline.EMPTY.with(problem).withEndOf(problem.get(0)).shown();

        assertThat(timeline.with(behind(70, "9 wait."))).isEqualTo(timeline);
        assertThat(lines(timeline.with(behind(200, "9 wait.")))).contains("60 Ended.");
    }

    @ParameterizedTest
    @CsvSource({"40, 90", "700, 90", "40, 145", "700, 145"})
    void a_problem_that_flaps_for_a_day_pushes_no_other_entry_out(int period, int others) {
        Timeline timeline = Timeline.EMPTY;
        for (int i = 0; i < others; i++) {
            Account account = Account.of(Severity.INFO, "Version " + i + " started", "");
            timeline = timeline.with(
                    List.of(TimelineEvents.once(Category.VERSION, "", "v" + i, at(i), List.of(), account)));
        }
        Set<String> shown = new HashSet<>(lines(timeline));
        int episodes = 0;
        for (int since = 200; since < 86_000; since += period, episodes++) {
            var flap = found(since + 10, problem(Kind.FALLING_BEHIND, since, BEHIND, "shop-" + since + " is slow."));
            timeline = timeline.with(flap).withEndOf(flap.get(0)).shown();
            if (episodes < 100) {
                shown.addAll(lines(timeline));
            }
        }

        assertThat(lines(timeline)).containsAll(shown).hasSizeLessThanOrEqualTo(Timeline.MAX_EVENTS);
        assertThat(timeline.omittedUntil()).isEqualTo(Instant.EPOCH);
        assertThat(timeline.incidents().stream()
                        .mapToInt(each -> each.first().count())
                        .sum())
                .isEqualTo(others + episodes);
    }

    /** Proxies diagnose, are looked at, read and overwrite one stored copy, all in random order. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void whatever_the_order_of_reads_and_writes_shown_entries_stay_and_the_writes_end(int seed) {
        Random random = new Random(seed);
        List<Timeline> proxies = new ArrayList<>(List.of(Timeline.EMPTY, Timeline.EMPTY, Timeline.EMPTY));
        List<Set<String>> shown = List.of(new HashSet<>(), new HashSet<>(), new HashSet<>());
        Timeline stored = Timeline.EMPTY;
        for (int now = 0; now < 900; now += 3) {
            int proxy = random.nextInt(proxies.size());
            Timeline own = proxies.get(proxy);
            switch (random.nextInt(5)) {
                case 0 -> own = own.with(stored);
                case 1 -> stored = own;
                case 2 -> {
                    own = own.with(stored).shown();
                    shown.get(proxy).addAll(lines(own));
                }
                default -> own = own.with(behind(now, now + " wait. shop-" + now / 100 + " is slow."));
            }
            proxies.set(proxy, own);
            assertThat(new HashSet<>(lines(own)).containsAll(shown.get(proxy)))
                    .as("at %s s", now)
                    .isTrue();
        }
        // A proxy writes once more if another one has replaced words that it has shown.
        for (int turn = 0; turn < 2 * proxies.size(); turn++) {
            Timeline own = proxies.get(turn % proxies.size());
            stored = stored.lacks(own) ? own.with(stored) : stored;
        }

        assertThat(proxies).noneMatch(stored::lacks);
        assertThat(stored.incidents()).hasSize(1);
        assertThat(lines(stored))
                .containsAll(shown.stream().flatMap(Set::stream).toList());
    }
}
