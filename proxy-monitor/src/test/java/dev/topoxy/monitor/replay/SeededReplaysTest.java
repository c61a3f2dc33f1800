package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.topoxy.monitor.recording.RecordingFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

@Tag("long")
class SeededReplaysTest {

    /** The number of seeds for each recording. {@code scripts/replays} plays more. */
    private static final int ROUNDS = Integer.getInteger("topoxy.replay.rounds", 1);

    private static final int PLAYERS = Math.min(4, Runtime.getRuntime().availableProcessors());

    /** All replays of a recording use the same of these threads. */
    private final List<ExecutorService> players =
            Stream.generate(Executors::newSingleThreadExecutor).limit(PLAYERS).toList();

    /** Has the plans in which the proxies may query. */
    private final Map<Seed, Boolean> isVague = new ConcurrentHashMap<>();

    @AfterEach
    void stop() {
        players.forEach(ExecutorService::shutdownNow);
    }

    @TestFactory
    List<DynamicTest> the_laws_hold_in_any_layout_and_after_restarts_and_pauses() {
        List<DynamicTest> tests = new ArrayList<>();
        for (Seed seed : Selection.seeds().isEmpty() ? seeds() : Selection.seeds()) {
            Future<?> result = players.get(Math.floorMod(seed.recording().hashCode(), PLAYERS))
                    .submit(() -> play(seed));
            tests.add(dynamicTest(seed.toString(), result::get));
        }
        if (Selection.isAll()) {
            tests.add(dynamicTest("nine of ten plans with rights get the recorded verdict", this::assertFewAreVague));
        }
        return tests;
    }

    private static List<Seed> seeds() {
        Stream<Seed> rounds = RecordingFiles.PROJECT.names().stream()
                .flatMap(name -> IntStream.rangeClosed(1, ROUNDS).mapToObj(round -> Seed.inRound(round, name)));
        return Stream.concat(rounds, KnownPlans.seeds())
                .filter(seed -> Selection.includes(seed.recording()))
                .distinct()
                .sorted(Comparator.comparing(Seed::recording))
                .toList();
    }

    private void play(Seed seed) {
        Tape tape = Tape.named(seed.recording());
        PastEventsLaw past = new PastEventsLaw(seed.plan(tape));
        NamesOfTheirTimeLaw names = new NamesOfTheirTimeLaw(tape.recording());
        Replay replay = Selection.play(seed.toString(), seed.recording(), seed::plan, shown -> {
            List<ShownEntry> entries = ShownEntry.in(shown, seed.recording());
            past.check(shown, entries);
            names.check(shown, entries);
        });
        if (replay.plan().rights() == Plan.Rights.ALL && KnownPlans.seeds().noneMatch(seed::equals)) {
            isVague.put(seed, replay.isVague());
        }
        replay.assertRight(KnownPlans.excusesOf(seed));
        names.assertHolds(replay.plan());
        past.assertHolds();
    }

    /** A fleet that never names a cause would break no law. */
    private void assertFewAreVague() {
        assertThat(isVague.keySet()).filteredOn(isVague::get).hasSizeLessThanOrEqualTo(isVague.size() / 10);
    }
}
