package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.recording.Mark;
import dev.topoxy.monitor.recording.Recording;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the marks of recordings cannot say about outages, such as the addresses that brokers have in a replay. */
@Tag("long")
class NamedBrokersTest {

    @Test
    void brokers_that_are_down_are_named_until_half_a_minute_after_their_return() {
        Recording recorded = Tape.named("brokers-down").recording();
        long back = recorded.marks(Mark.Note.class).stream()
                .filter(note -> note.text().equals("the brokers are back"))
                .findFirst()
                .orElseThrow()
                .at();
        Mark ended = new Mark.Never(back + 30_000, recorded.length(), "broker_unavailable");
        Tape tape = new Tape(new Recording(
                recorded.name(),
                recorded.start(),
                recorded.length(),
                recorded.mayQuery(),
                recorded.events(),
                recorded.truths(),
                Stream.concat(recorded.marks().stream(), Stream.of(ended)).toList()));

        assertThat(story(tape)).contains("Brokers 1 (kafka-1:9092) and 2 (kafka-2:9092) are down");
    }

    @Test
    void a_broker_that_was_killed_is_named_within_a_minute() {
        Tape tape = Tape.named("killed-broker");
        long killed = tape.recording().marks(Mark.Fault.class).get(0).at();
        Set<Kind> found = EnumSet.noneOf(Kind.class);

        Replay.playUntil(
                killed + 60_000,
                tape,
                Plan.asRecorded(tape),
                shown -> shown.alarms().forEach(each -> found.add(each.kind())));

        assertThat(found).containsExactly(Kind.BROKER_UNAVAILABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "frozen-broker-a",
                "frozen-broker-b",
                "killed-broker",
                "killed-in-outage",
                "lost-cluster",
                "lost-coordinator"
            })
    void an_application_that_waits_for_its_coordinator_is_not_shown_as_stopped(String name) {
        Tape tape = Tape.named(name);
        Mark.Fault outage = tape.recording().marks(Mark.Fault.class).get(0);
        List<OptionalDouble> stopped = new ArrayList<>();

        Replay.playUntil(outage.until(), tape, Plan.asRecorded(tape), shown -> {
            if (outage.at() <= shown.at()) {
                stopped.add(Shown.figure(shown.proxy(), name, Mark.Quantity.STOPPED));
            }
        });

        assertThat(stopped).containsOnly(OptionalDouble.of(0));
    }

    /** The gateway restarts during the outage. When the broker is back, it lists the dead member for another session. */
    @Test
    void an_application_that_has_died_in_an_outage_is_found_after_a_restart_of_the_proxy() {
        Tape tape = Tape.named("killed-in-outage");
        Set<Kind> found = EnumSet.noneOf(Kind.class);

        Replay.play(tape, Plan.random(tape, 434), shown -> shown.problems().forEach(each -> found.add(each.kind())));

        assertThat(found).containsExactly(Kind.BROKER_UNAVAILABLE, Kind.STOPPED);
    }

    private static String story(Tape tape) {
        Replay replay = Replay.play(tape, Plan.asRecorded(tape));
        System.out.println(replay.journal());
        replay.assertRight();
        return replay.journal().toString();
    }
}
