package dev.topoxy.filters.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.recording.Mark;
import dev.topoxy.filters.recording.Recording;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the marks of recordings cannot say, because brokers have other addresses in a replay. */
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

    private static String story(Tape tape) {
        Replay replay = Replay.play(tape, Plan.asRecorded(tape));
        System.out.println(replay.journal());
        replay.assertRight();
        return replay.journal().toString();
    }
}
