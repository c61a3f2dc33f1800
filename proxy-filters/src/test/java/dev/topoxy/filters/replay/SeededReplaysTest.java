package dev.topoxy.filters.replay;

import dev.topoxy.filters.recording.RecordingFiles;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class SeededReplaysTest {

    private static final int REPLAYS = Integer.getInteger("topoxy.replays", 100);

    @TestFactory
    Stream<DynamicTest> no_layout_restart_or_pause_of_proxies_changes_the_verdict() {
        List<String> names = RecordingFiles.PROJECT.names();
        LongStream seeds = Selection.seeds().length > 0
                ? LongStream.of(Selection.seeds())
                : LongStream.rangeClosed(1, REPLAYS).filter(seed -> Selection.includes(Plan.recordingOf(seed, names)));
        return seeds.boxed()
                .sorted(Comparator.comparing(seed -> Plan.recordingOf(seed, names)))
                .map(seed ->
                        Selection.test("seed " + seed, Plan.recordingOf(seed, names), tape -> Plan.random(tape, seed)));
    }
}
