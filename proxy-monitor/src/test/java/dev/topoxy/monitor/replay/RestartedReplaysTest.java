package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.Mark.Fault;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.RecordingFiles;
import dev.topoxy.monitor.replay.Plan.Disturbance;
import dev.topoxy.monitor.replay.Plan.Store;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Ends all proxies at once while they report a fault, with each store. */
@Tag("long")
class RestartedReplaysTest {

    /** One of each kind of evidence. {@code -Dtopoxy.replay=.} plays all recordings. */
    private static final Set<String> RECORDINGS = Set.of(
            "blocked-processor",
            "closed-a",
            "large-record-a",
            "listener-ends",
            "open-transaction",
            "poison-consumer",
            "poison-restarts-a",
            "rollbacks",
            "slow-processor",
            "static-member-killed");

    private static final long AFTER_NAMING = 12_000;
    private static final long DOWNTIME = 4_000;

    @TestFactory
    Stream<DynamicTest> a_restart_ends_no_problem_that_goes_on() {
        return RecordingFiles.PROJECT.names().stream()
                .filter(name -> Selection.isAll() ? RECORDINGS.contains(name) : Selection.includes(name))
                .flatMap(name -> Stream.of(Store.values())
                        .map(store -> Selection.test(
                                name + ", " + Plan.word(store), name, tape -> plan(tape, store), Replay::assertRight)));
    }

    private static Plan plan(Tape tape, Store store) {
        Recording recording = tape.recording();
        List<Mode> proxies =
                store == Store.KAFKA ? List.of(Mode.GATEWAY, Mode.GATEWAY, Mode.VIEWER) : List.of(Mode.GATEWAY);
        long at = recording.marks(Fault.class).stream()
                .filter(Fault::lasts)
                .mapToLong(fault -> Math.min(
                        fault.at() + fault.bound() + AFTER_NAMING, (fault.at() + fault.until()) / 2 + AFTER_NAMING))
                .findFirst()
                .orElse(recording.length() / 2);
        List<Disturbance> crashes = IntStream.range(0, proxies.size())
                .mapToObj(proxy -> new Disturbance(Disturbance.Type.CRASH, proxy, at, at + DOWNTIME, false))
                .toList();
        return new Plan(
                recording.name(),
                Plan.AS_RECORDED,
                proxies,
                Plan.asRecorded(tape).rights(),
                store,
                crashes);
    }
}
