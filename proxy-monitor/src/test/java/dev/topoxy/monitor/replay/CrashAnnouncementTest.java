package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.report.alert.Announcer;
import dev.topoxy.monitor.round.Verdict.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, in virtual time, that the diagnosis and the wait of the {@link Announcer} together meet the deadline. */
class CrashAnnouncementTest {

    @ParameterizedTest
    @ValueSource(strings = {"large-record-a", "large-record-b"})
    void the_message_about_a_crash_is_due_within_30_seconds(String name) {
        Tape tape = Tape.named(name);
        long crash = tape.recording().marks(Mark.Fault.class).get(0).at();
        VirtualTime time = new VirtualTime(tape.recording().start());
        Announcer announcer = new Announcer(HeapShare.unlimited(), time);
        List<Kind> sent = new ArrayList<>();

        Replay.playUntil(crash + 30_000, tape, Plan.asRecorded(tape), shown -> {
            time.advance(Duration.ofMillis(shown.at()).minusNanos(time.nanoTime()));
            var problems = new Announcer.ApplicationProblems(
                    shown.problems(), Set.of(), any -> false, shown.is(Status.HEALTHY), false);
            announcer.update(
                    List.of(name),
                    any -> problems,
                    message -> sent.add(message.incidents().get(0).problem().kind()));
        });

        assertThat(sent).containsExactly(Kind.RECORD_TOO_LARGE);
    }
}
