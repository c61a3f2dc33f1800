package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.recording.RecordingFiles;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

@Tag("long")
class RecordedIncidentsTest {

    /** After a partition has moved to another member, its rate is only known from that member's commits. */
    private static final String RATE_AFTER_REBALANCE = "NO_FIGURE .* expected records consumed per second";

    /** What only the metrics of stream threads can tell, by recording. Without them it is unknown, and never wrong. */
    private static final Map<String, String> ONLY_IN_METRICS = Map.of(
            // Until its commit is late, a thread that hangs sends the same requests as one that works through its
            // buffer.
            "commits-rarely-hangs", "NOT_NAMED .* shows unknown, expected .no_progress.*",
            "foreign-key-join", "WRONG_FIGURE .* expected dropped_records .* not unknown",
            "ordinary-steady", RATE_AFTER_REBALANCE,
            "ordinary-transactional", RATE_AFTER_REBALANCE,
            "replaced-thread", RATE_AFTER_REBALANCE);

    @TestFactory
    Stream<DynamicTest> each_recording_gets_its_cause_in_time_and_no_other_alarm_also_with_default_metrics() {
        return RecordingFiles.PROJECT.names().stream()
                .filter(Selection::includes)
                .map(name -> DynamicTest.dynamicTest(name, () -> assertRight(name)));
    }

    private static void assertRight(String name) {
        Tape tape = Tape.named(name);
        Set<String> tasks = new HashSet<>();
        play(name, tape, tasks).assertRight();

        DefaultMetrics.of(tape.recording()).map(Tape::new).ifPresent(byDefault -> {
            Set<String> tasksByDefault = new HashSet<>();
            Replay replay = play(name + "-default-metrics", byDefault, tasksByDefault);
            if (ONLY_IN_METRICS.containsKey(name)) {
                assertThat(replay.violations()).singleElement().asString().matches(ONLY_IN_METRICS.get(name));
            } else {
                replay.assertRight();
                assertThat(tasksByDefault).as("the tasks that problems name").containsAll(tasks);
            }
        });
    }

    /** Plays a tape, saves its journal, and collects the tasks that its problems name. */
    private static Replay play(String title, Tape tape, Set<String> tasks) {
        Replay replay = Replay.play(
                tape,
                Plan.asRecorded(tape),
                shown -> shown.problems().forEach(problem -> problem.task().ifPresent(tasks::add)));
        replay.journal().save(title);
        return replay;
    }
}
