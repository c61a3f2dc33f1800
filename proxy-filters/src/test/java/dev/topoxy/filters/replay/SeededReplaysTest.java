package dev.topoxy.filters.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.recording.RecordingFiles;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class SeededReplaysTest {

    private static final int REPLAYS = Integer.getInteger("topoxy.replays", 100);

    /** Replays in which proxies without the right to query say less than they should. Each must have just this violation. */
    private static final Map<Long, Violation.Type> KNOWN_GAPS = Map.of(
            // A restarted proxy does not learn the partitions of a static member that died before.
            59L, Violation.Type.NOT_EXPORTED_ONCE,
            // A restart loop loses its offset when the last fetch is too long ago.
            93L, Violation.Type.WRONG_WORDS,
            // A new sidecar lists a failed login under the rejected clients, because it knows no member.
            95L, Violation.Type.NOT_NAMED);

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
                        replay -> check(seed, replay)));
    }

    private static void check(long seed, Replay replay) {
        if (KNOWN_GAPS.containsKey(seed)) {
            assertThat(replay.violations()).extracting(Violation::type).containsExactly(KNOWN_GAPS.get(seed));
        } else {
            replay.assertRight();
        }
    }
}
