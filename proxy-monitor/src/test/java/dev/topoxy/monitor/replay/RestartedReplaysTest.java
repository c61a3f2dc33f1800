package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.recording.Mark.Fault;
import dev.topoxy.monitor.recording.Recording;
import dev.topoxy.monitor.recording.RecordingFiles;
import dev.topoxy.monitor.replay.Plan.Disturbance;
import dev.topoxy.monitor.replay.Plan.Store;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    private static final long AROUND_STOP = 10_000;

    @TestFactory
    Stream<DynamicTest> a_restart_ends_no_problem_that_goes_on() {
        return RecordingFiles.PROJECT.names().stream()
                .filter(name -> Selection.isAll() ? RECORDINGS.contains(name) : Selection.includes(name))
                .flatMap(name -> Stream.of(Store.values())
                        .map(store -> Selection.test(
                                name + ", " + Plan.word(store), name, tape -> plan(tape, store), Replay::assertRight)));
    }

    /** The last instance ends while all proxies are down, so only the brokers show that the application has stopped. */
    @TestFactory
    Stream<DynamicTest> a_stop_during_a_downtime_gets_no_time() {
        return Stream.of(Store.FILE, Store.KAFKA)
                .flatMap(store -> Stream.of(Disturbance.Type.RESTART, Disturbance.Type.CRASH)
                        .map(type -> Selection.test(
                                "closed-a, " + Plan.word(store) + ", " + Plan.word(type),
                                "closed-a",
                                tape -> aroundFault(tape, store, type),
                                Replay::assertRight)));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void a_restart_of_sidecars_is_only_a_downtime_if_none_keeps_running(int restarted, boolean isDowntime) {
        Tape tape = Tape.named("one-of-two-stopped");
        assertThat(tape.instances()).hasSize(2);
        List<Disturbance> restarts = IntStream.range(0, restarted)
                .mapToObj(proxy -> new Disturbance(Disturbance.Type.RESTART, proxy, 25_000, 25_000 + DOWNTIME, false))
                .toList();
        List<Mode> proxies = List.of(Mode.SIDECAR, Mode.SIDECAR, Mode.VIEWER);
        Set<Integer> withEntry = new HashSet<>();

        Replay.playUntil(
                        85_000,
                        tape,
                        new Plan("one-of-two-stopped", 1, proxies, Plan.Rights.ALL, Store.KAFKA, restarts),
                        shown -> {
                            if (!DowntimeLaws.entriesOf(shown, "one-of-two-stopped")
                                    .isEmpty()) {
                                withEntry.add(shown.proxy().number());
                            }
                        })
                .assertRight();

        assertThat(withEntry).isEqualTo(isDowntime ? Set.of(0, 1, 2) : Set.of());
    }

    private static Plan aroundFault(Tape tape, Store store, Disturbance.Type type) {
        long began = tape.recording().marks(Fault.class).get(0).began();
        return allDown(tape, store, type, began - AROUND_STOP, began + AROUND_STOP);
    }

    private static Plan plan(Tape tape, Store store) {
        Recording recording = tape.recording();

        long at = recording.marks(Fault.class).stream()
                .filter(Fault::lasts)
                .mapToLong(fault -> Math.min(
                        fault.at() + fault.bound() + AFTER_NAMING, (fault.at() + fault.until()) / 2 + AFTER_NAMING))
                .findFirst()
                .orElse(recording.length() / 2);
        return allDown(tape, store, Disturbance.Type.CRASH, at, at + DOWNTIME);
    }

    private static Plan allDown(Tape tape, Store store, Disturbance.Type type, long from, long until) {
        List<Mode> proxies =
                store == Store.KAFKA ? List.of(Mode.GATEWAY, Mode.GATEWAY, Mode.VIEWER) : List.of(Mode.GATEWAY);
        List<Disturbance> ends = IntStream.range(0, proxies.size())
                .mapToObj(proxy -> new Disturbance(type, proxy, from, until, false))
                .toList();
        return new Plan(
                tape.recording().name(),
                Plan.AS_RECORDED,
                proxies,
                Plan.asRecorded(tape).rights(),
                store,
                ends);
    }
}
