package dev.topoxy.monitor.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UrgencyTest {

    private static Urgency of(Problem.Kind kind, long sinceSecond, String... delayed) {
        Problem plain = Problem.of(kind, "", "", "", Instant.ofEpochSecond(sinceSecond));
        return Urgency.of(List.of(new Problem(
                kind,
                "",
                "",
                Optional.empty(),
                "",
                plain.brief(),
                plain.cause(),
                plain.since(),
                Optional.empty(),
                plain.location(),
                Optional.empty(),
                List.of(delayed),
                List.of())));
    }

    @Test
    void lost_data_comes_first_then_failures_then_delays_of_others_and_then_the_newest_problem() {
        List<Urgency> mostUrgentFirst = List.of(
                of(Problem.Kind.RECORDS_LOST, 1),
                of(Problem.Kind.STOPPED, 2, "billing", "search"),
                of(Problem.Kind.NO_PROGRESS, 3, "billing"),
                of(Problem.Kind.RESTART_LOOP, 5),
                of(Problem.Kind.STOPPED, 4),
                of(Problem.Kind.FALLING_BEHIND, 6, "billing", "search", "mail"),
                of(Problem.Kind.FALLING_BEHIND, 7),
                Urgency.of(List.of()));

        assertThat(mostUrgentFirst).isSorted().doesNotHaveDuplicates();
    }
}
