package dev.topoxy.filters.replay;

import dev.topoxy.filters.recording.RecordingFiles;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeededReplaysTest {

    private static final int REPLAYS = Integer.getInteger("topoxy.replays", 100);

    /** Where a proxy can say less than the recording expects. A false alarm or a wrong cause is never such a gap. */
    private static final Map<String, Set<Violation.Type>> KNOWN_GAPS = Map.of();

    @TestFactory
    Stream<DynamicTest> no_layout_restart_or_pause_of_proxies_changes_the_verdict() {
        List<String> names = RecordingFiles.PROJECT.names();
        LongStream seeds = Selection.seeds().length > 0
                ? LongStream.of(Selection.seeds())
                : LongStream.rangeClosed(1, REPLAYS).filter(seed -> Selection.includes(Plan.recordingOf(seed, names)));
        return seeds.boxed()
                .sorted(Comparator.comparing(seed -> Plan.recordingOf(seed, names)))
                .map(seed -> Selection.test(
                        "seed " + seed,
                        Plan.recordingOf(seed, names),
                        tape -> Plan.random(tape, seed),
                        replay -> check(Plan.recordingOf(seed, names), replay)));
    }

    /** Each of these plans has found a fault that the first hundred do not. */
    @ParameterizedTest
    @CsvSource({
        "large-record-b, 144", // one partition advances, and another has not since the proxy started
        "open-transaction, 877", // the transaction was open before the proxy started
        "ordinary-transactional, 817", // the commit after a timeout passes another gateway
        "poison-restarts-b, 171", // a new sidecar has not heard the others yet
        "poison-threads-a, 887", // the next thread joins through another gateway
        "rollbacks, 182" // a gateway carries only the producer
    })
    void rare_plans_stay_right(String recording, long seed) {
        Tape tape = Tape.named(recording);

        Replay.play(tape, Plan.random(tape, seed)).assertRight();
    }

    private static void check(String recording, Replay replay) {
        replay.assertRightExceptFor(KNOWN_GAPS.getOrDefault(recording, Set.of()));
    }
}
