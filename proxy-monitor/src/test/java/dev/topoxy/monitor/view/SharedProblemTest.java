package dev.topoxy.monitor.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SharedProblemTest {

    private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

    @Test
    void only_the_same_fault_of_the_same_broker_is_shared() {
        Map<String, Problem> leading = Map.of(
                "a", Problem.of(Kind.BROKER_SLOW, "", "Broker 2 responds slowly", "2.0 s", START.plusSeconds(5)),
                "b", Problem.of(Kind.BROKER_SLOW, "", "Broker 2 responds slowly", "2.1 s", START),
                "c", Problem.of(Kind.BROKER_SLOW, "", "Broker 3 responds slowly", "", START),
                "d", Problem.of(Kind.STOPPED, "", "Stopped", "", START),
                "e", Problem.of(Kind.STOPPED, "", "Stopped", "", START));

        assertThat(SharedProblem.among(new TreeMap<>(leading)))
                .containsExactly(
                        new SharedProblem(Kind.BROKER_SLOW, "Broker 2 responds slowly", START, List.of("a", "b")));
    }
}
