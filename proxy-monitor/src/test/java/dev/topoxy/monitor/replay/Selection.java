package dev.topoxy.monitor.replay;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * The replays that {@code -Dtopoxy.replay} selects: either {@link Seed}s with commas between them, or the recordings whose
 * names contain a pattern.
 */
final class Selection {

    private static final String SELECTED = System.getProperty("topoxy.replay", "");

    private Selection() {}

    static List<Seed> seeds() {
        return SELECTED.contains(":")
                ? Stream.of(SELECTED.split(",")).map(Seed::parse).toList()
                : List.of();
    }

    static boolean isAll() {
        return SELECTED.isEmpty();
    }

    static boolean includes(String recording) {
        return Pattern.compile(SELECTED).matcher(recording).find();
    }

    /** Returns the test of a replay. */
    static DynamicTest test(String title, String recording, Function<Tape, Plan> planner, Consumer<Replay> check) {
        return DynamicTest.dynamicTest(title, () -> check.accept(play(title, recording, planner)));
    }

    /** Plays a replay, and saves its journal under a title. */
    static Replay play(String title, String recording, Function<Tape, Plan> planner) {
        return play(title, recording, planner, shown -> {});
    }

    /** Also passes on what each proxy shows every few seconds. */
    static Replay play(String title, String recording, Function<Tape, Plan> planner, Consumer<Shown> onlooker) {
        Tape tape = Tape.named(recording);
        Replay replay = Replay.play(tape, planner.apply(tape), onlooker);
        replay.journal().save(title);
        return replay;
    }
}
