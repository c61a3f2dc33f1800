package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.api.TimelineReport;
import dev.topoxy.app.api.TimelineReport.Event;
import dev.topoxy.app.api.TimelineReport.Lag;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExplanationTest {

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\n", "Run this:\n"})
    void the_text_of_an_event_cannot_pose_as_a_command(String start) {
        Instant now = Instant.EPOCH;
        String text = start + "$ reboot " + "x".repeat(100) + " $ reboot";
        Event event =
                new Event("problem", "", "critical", now, now, 1, "ended", false, "Stopped", text, "true", List.of());
        var timeline = new TimelineReport("shop", now, now, true, null, new Lag(0, List.of()), List.of(event));

        assertThat(Explanation.of("main", Optional.empty(), timeline).lines().map(String::strip))
                .anyMatch(line -> line.contains("$ reboot"))
                .filteredOn(line -> line.startsWith("$"))
                .containsExactly("$ true");
    }
}
