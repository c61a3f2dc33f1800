package dev.topoxy.app.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.PartitionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the manual has all problems, risks, states and durations. To update the durations, run {@code docs/generate}. */
class DiagnosisReferenceTest {
    private static final Pattern ENTRY = Pattern.compile("^### ([a-z_]+)\n\n[A-Z]", Pattern.MULTILINE);
    private static final Pattern ROW = Pattern.compile("^\\| ([a-z]+) \\| [A-Z]", Pattern.MULTILINE);

    @Test
    void each_kind_of_problem_has_an_entry_in_the_order_in_which_they_lead() throws IOException {
        assertThat(names(ENTRY, section("problems.md", "Kinds of problems")))
                .containsExactlyElementsOf(words(Problem.Kind.values()));
    }

    @Test
    void each_kind_of_risk_has_an_entry_with_the_worst_first() throws IOException {
        assertThat(names(ENTRY, section("risks.md", "Kinds of risks")))
                .containsExactlyElementsOf(words(Risk.Kind.values()));
    }

    @Test
    void each_state_is_explained() throws IOException {
        assertThat(names(ROW, section("applications.md", "States")))
                .startsWith(words(MemberState.values()).toArray(String[]::new))
                .endsWith(words(PartitionState.values()).toArray(String[]::new))
                .hasSize(MemberState.values().length + PartitionState.values().length);
    }

    @Test
    void the_table_of_durations_is_up_to_date() throws IOException {
        StringBuilder table = new StringBuilder("\n| name | duration | meaning |\n|---|---|---|\n");
        for (DiagnosisTimeouts timeout : DiagnosisTimeouts.values()) {
            table.append("| %s | %s | %s |\n"
                    .formatted(
                            JsonRecords.word(timeout).replace('_', ' '), exact(timeout.duration()), timeout.meaning()));
        }

        GeneratedPart.assertMatches("durations.md", table.toString());
    }

    private static String exact(Duration time) {
        if (time.toSecondsPart() != 0) {
            return time.toSeconds() + " s";
        }
        return time.toMinutesPart() != 0 ? time.toMinutes() + " min" : time.toHours() + " h";
    }

    private static String section(String document, String title) throws IOException {
        String text = Files.readString(Path.of("..", "docs", document));
        int start = text.indexOf("\n## " + title + "\n");
        return text.substring(start, text.indexOf("\n## ", start + 1));
    }

    private static List<String> names(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static List<String> words(Enum<?>[] constants) {
        return Stream.of(constants).map(JsonRecords::word).toList();
    }
}
