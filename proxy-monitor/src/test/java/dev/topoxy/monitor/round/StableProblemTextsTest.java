package dev.topoxy.monitor.round;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StableProblemTextsTest {

    @Test
    void a_problem_gets_a_new_text_every_five_minutes_however_often_it_is_read() {
        VirtualTime time = new VirtualTime(Instant.EPOCH);
        StableProblemTexts texts = new StableProblemTexts(HeapShare.unlimited(), time::nanoTime);
        Set<String> seen = new LinkedHashSet<>();

        for (int minute = 0; minute < 15; minute++) {
            Problem problem = Problem.of(Problem.Kind.STOPPED, "", "Stopped", minute + " records wait.", Instant.EPOCH);
            seen.add(texts.of("shop", problem).orElseThrow().text());
            time.advance(Duration.ofSeconds(61));
        }

        assertThat(seen).containsExactly("0 records wait.", "5 records wait.", "10 records wait.");
    }
}
