package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.SavedProblems.Saved;
import dev.topoxy.monitor.share.fleet.RecordBytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SavedProblemsTest {

    private static final Instant NOW = Instant.parse("2026-01-05T14:00:00Z");

    private static final Problem PROBLEM = Problem.of(
                    Kind.OPEN_TRANSACTION,
                    "orders",
                    "Blocked",
                    FindingText.of("By importer-1.")
                            .nextStep("Ask importer-1.")
                            .caution(Caution.FOREIGN_TOPIC, "importer-1"),
                    NOW)
            .explainedBy(ProblemCause.known(FindingText.of("It waits for importer-1.")))
            .inTopic("orders")
            .atOffset(7)
            .withCommand(ShellCommand.DESCRIBE_PRODUCERS, "orders", 0)
            .affecting(List.of("invoices"))
            .mentioning("importer-1", Optional.of("importer"));

    private static Problem restored(Problem problem) throws IOException {
        byte[] bytes = RecordBytes.of(new SavedProblems(List.of(new Saved(problem, NOW))));
        return RecordBytes.read(bytes, SavedProblems.class)
                .orElseThrow()
                .problems()
                .get(0)
                .problem();
    }

    @Test
    void a_problem_keeps_its_fix_and_the_names_that_must_be_hidden() throws IOException {
        assertThat(restored(PROBLEM)).isEqualTo(PROBLEM);
    }

    @Test
    void a_hidden_name_is_hidden_in_every_field() {
        assertThat(PROBLEM.restrictedTo(name -> false).toString()).doesNotContain("importer");
    }

    @Test
    void a_problem_of_an_earlier_release_shows_its_whole_text_as_evidence() throws IOException {
        record Earlier(Kind kind, String title, String text, Instant since, Problem.Location location) {}
        String text = "9 records wait. Keep the local state.";
        byte[] bytes = RecordBytes.of(new Earlier(Kind.STOPPED, "Stopped 5 min ago", text, NOW, PROBLEM.location()));

        Problem problem = RecordBytes.read(bytes, Problem.class).orElseThrow().unconfirmedFor(Duration.ofMinutes(2));

        assertThat(problem.evidence()).startsWith(text).contains("2 min ago");
        assertThat(problem.title()).isEqualTo("Stopped");
    }

    @Test
    void a_command_that_topoxy_would_not_write_is_dropped() throws IOException {
        Problem changed = new Problem(
                Kind.STOPPED,
                "",
                "Stopped",
                Optional.empty(),
                "",
                Optional.empty(),
                Optional.empty(),
                NOW,
                Optional.empty(),
                PROBLEM.location(),
                Optional.of("echo hello"),
                List.of(),
                List.of());

        assertThat(restored(changed).command()).isEmpty();
    }
}
