package dev.topoxy.filters.replay;

import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** The replays that {@code -Dtopoxy.replay} selects: seeds with commas between them, or the recordings whose names contain a pattern. */
final class Selection {

    private static final String SELECTED = System.getProperty("topoxy.replay", "");

    private Selection() {}

    static long[] seeds() {
        return SELECTED.matches("[\\d,]+")
                ? Stream.of(SELECTED.split(",")).mapToLong(Long::parseLong).toArray()
                : new long[0];
    }

    static boolean isAll() {
        return SELECTED.isEmpty();
    }

    static boolean includes(String recording) {
        return Pattern.compile(SELECTED).matcher(recording).find();
    }

    /** Returns the test of a replay. */
    static DynamicTest test(String title, String recording, Function<Tape, Plan> planner, Consumer<Replay> check) {
        return DynamicTest.dynamicTest(title, () -> play(recording, planner, check));
    }

    /** Plays and checks a replay. A selected one prints its journal. */
    static void play(String recording, Function<Tape, Plan> planner, Consumer<Replay> check) {
        Tape tape = Tape.named(recording);
        Replay replay = Replay.play(tape, planner.apply(tape));
        if (!SELECTED.isEmpty()) {
            System.out.println(replay.journal());
        }
        check.accept(replay);
    }
}
