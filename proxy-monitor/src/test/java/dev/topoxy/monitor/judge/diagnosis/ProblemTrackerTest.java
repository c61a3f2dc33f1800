package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.report.timeline.TimelineEvent;
import dev.topoxy.monitor.report.timeline.TimelineRecorder;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is shown over time, in the API and in the timeline, for the problems that rules find. */
class ProblemTrackerTest {

    private static final Instant START = ReportedMetrics.NOW;

    private Instant now = START;
    private final HeapShare share = HeapShare.unlimited();
    private final ProblemTracker tracker = new ProblemTracker("main", share, System::nanoTime);
    private final TimelineRecorder timelines = new TimelineRecorder(share, Clocks.inline(Clocks.wall(() -> now)));
    private final GroupCatalog catalog =
            new StubbedModel(new GroupRegistry(share, System::nanoTime, () -> now), Clocks.wall(() -> now)).catalog();

    ProblemTrackerTest() {
        tracker.subscribe(timelines::record);
    }

    private Application shop() {
        return Application.builder("shop", now).build();
    }

    /** Lets rules find problems for some time. They date each one to the start of the test. */
    private void find(int seconds, Kind... kinds) {
        find(
                seconds,
                Stream.of(kinds)
                        .map(kind -> Problem.of(kind, "", "Title", "Text.", START))
                        .toList());
    }

    private void find(int seconds, List<Problem> found) {
        for (int passed = 0; passed < seconds; passed += 5) {
            now = now.plusSeconds(5);
            tracker.update(shop(), found, new Lineage(fits -> List.of()), false, false);
            timelines.record(shop(), tracker.open("shop"), catalog);
        }
    }

    private List<TimelineEvent> events() {
        return timelines
                .of(shop(), tracker.reported("shop"), catalog)
                .timeline()
                .events();
    }

    @Test
    void three_episodes_are_three_events_that_do_not_overlap() {
        Instant ended = Instant.EPOCH;
        for (int episode = 0; episode < 3; episode++) {
            find(30, Kind.TRANSACTION_TIMEOUT);
            assertThat(tracker.reported("shop").get(0).since()).isAfter(ended);
            find(10);
            ended = now;
            find(200);
        }

        assertThat(events()).hasSize(3).allMatch(TimelineEvent::hasEnded);
    }

    @Test
    void the_entry_of_a_waiting_version_has_the_times_of_the_wait_and_not_those_of_its_report() {
        find(30, Kind.STATE_LOST);
        Instant since = now.minusSeconds(5);
        find(10, List.of(Problem.of(Kind.DEPLOYMENT_WAITING, "", "A new version is waiting", "Text.", since)));
        Instant lastFound = now;
        find(30);

        assertThat(events())
                .filteredOn(event -> event.type() == TimelineEvent.Category.DEPLOYMENT)
                .extracting(TimelineEvent::time, TimelineEvent::last, TimelineEvent::hasEnded)
                .containsExactly(tuple(since, lastFound, true));
    }

    @Test
    void a_problem_is_not_dated_back_over_a_time_in_which_others_were_shown_without_it() {
        find(300, Kind.STATE_LOST);
        find(5, Kind.STATE_LOST, Kind.NO_PROGRESS);
        Instant shown = now;
        find(60, Kind.STATE_LOST, Kind.NO_PROGRESS);

        assertThat(tracker.reported("shop"))
                .extracting(Problem::kind, Problem::since)
                .containsExactly(tuple(Kind.NO_PROGRESS, shown), tuple(Kind.STATE_LOST, START));
    }

    @Test
    void a_proxy_that_starts_late_only_estimates_the_age_of_a_problem_and_adds_no_past_to_the_timeline() {
        now = START.plusSeconds(3_600);
        find(60, Kind.STOPPED);

        assertThat(tracker.reported("shop"))
                .extracting(Problem::since, Problem::mayHaveBegunAt)
                .containsExactly(tuple(START.plusSeconds(3_605), Optional.of(START)));
        assertThat(events()).extracting(TimelineEvent::time).containsExactly(START.plusSeconds(3_605));
    }

    @Test
    void a_cause_that_is_no_longer_found_yields_to_a_present_cause_but_not_to_its_own_effect() {
        find(30, Kind.ACCESS_DENIED, Kind.STOPPED);
        find(5, Kind.STOPPED);
        assertThat(tracker.reported("shop"))
                .extracting(Problem::kind)
                .containsExactly(Kind.ACCESS_DENIED, Kind.STOPPED);

        find(30, Kind.ACCESS_DENIED);
        find(5, Kind.BROKER_UNAVAILABLE);
        assertThat(tracker.reported("shop"))
                .extracting(Problem::kind)
                .containsExactly(Kind.BROKER_UNAVAILABLE, Kind.ACCESS_DENIED);
    }

    @ParameterizedTest
    @CsvSource({"RECORDS_LOST, true", "THREAD_DIED, false"})
    void an_event_is_reported_once_and_exported_for_longer_if_its_harm_remains(Kind kind, boolean remains) {
        find(30, kind);
        find(60);
        find(60, kind);

        assertThat(tracker.reported("shop")).isEmpty();
        assertThat(tracker.exported("shop").contains(kind)).isEqualTo(remains);
        assertThat(events()).hasSize(1);
    }

    private static List<Problem> behind(int records, ProblemCause cause) {
        return List.of(Problem.of(Kind.TRANSACTION_TIMEOUT, "", "Title", records + " wait.", START)
                .explainedBy(cause));
    }

    @Test
    void an_open_problem_has_current_numbers_and_its_last_cause_and_its_event_keeps_the_facts_of_that_time() {
        find(30, behind(900, ProblemCause.known(FindingText.of("v1 is slow.").nextStep("Speed it up."))));
        find(30, behind(40, ProblemCause.unknown(FindingText.of("No idea.").nextStep("Look around."))));

        Problem open = tracker.reported("shop").get(0);
        assertThat(open.text())
                .containsSubsequence("40 wait.", "v1 is slow.", "Speed it up.")
                .doesNotContain("No idea");
        assertThat(open.evidence()).containsOnlyOnce("v1 is slow.").doesNotContain("No idea");
        assertThat(open.nextStep()).isEqualTo("Speed it up.");

        find(200);
        assertThat(events()).singleElement().satisfies(event -> {
            assertThat(event.hasEnded()).isTrue();
            assertThat(event.account().text()).isEqualTo("900 wait. v1 is slow. Speed it up.");
        });
    }

    @Test
    void a_new_cause_replaces_the_last_one_in_the_problem_and_follows_it_in_the_timeline() {
        find(30, behind(900, ProblemCause.known(FindingText.of("v1 is slow."))));
        find(30, behind(950, ProblemCause.known(FindingText.of("It is throttled."))));

        assertThat(tracker.reported("shop")).extracting(Problem::text).containsExactly("950 wait. It is throttled.");
        assertThat(events())
                .extracting(event -> event.account().text())
                .containsExactly("900 wait. v1 is slow.", "950 wait. It is throttled.");
    }
}
