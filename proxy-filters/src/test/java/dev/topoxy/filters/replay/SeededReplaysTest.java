package dev.topoxy.filters.replay;

import static dev.topoxy.filters.replay.Violation.Type.ENDED_BY_RESTART;
import static dev.topoxy.filters.replay.Violation.Type.FALSE_ALARM;
import static dev.topoxy.filters.replay.Violation.Type.NAMED_TWICE;
import static dev.topoxy.filters.replay.Violation.Type.NOT_EXPORTED_ONCE;
import static dev.topoxy.filters.replay.Violation.Type.NOT_NAMED;
import static dev.topoxy.filters.replay.Violation.Type.NO_ANSWER;
import static dev.topoxy.filters.replay.Violation.Type.WRONG_CAUSE;
import static dev.topoxy.filters.replay.Violation.Type.WRONG_FIGURE;
import static dev.topoxy.filters.replay.Violation.Type.WRONG_WORDS;
import static java.util.Map.entry;

import dev.topoxy.filters.recording.RecordingFiles;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

@Tag("long")
class SeededReplaysTest {

    /** The number of seeds. Run more with {@code -Dtopoxy.replays=1000}. */
    private static final int REPLAYS = Integer.getInteger("topoxy.replays", 100);

    /** Where a proxy can say less than the recording expects. A false alarm or a wrong cause is none of these gaps. */
    private static final Map<String, Set<Violation.Type>> KNOWN_GAPS = Map.ofEntries(
            // Without the right to query, the problem does not name the producer.
            entry("open-transaction", Set.of(WRONG_WORDS)),
            // A new sidecar lists a failed login under the rejected clients, because it knows no member.
            entry("old-password", Set.of(NOT_NAMED)),
            // A proxy that has just started does not learn of a member that was already silent. Without the right to
            // query, no topic is named.
            entry("static-member-killed", Set.of(NOT_NAMED, WRONG_WORDS, NOT_EXPORTED_ONCE)),
            // Without the right to query, a viewer that was paused does not name the topic.
            entry("poison-with-sidecar", Set.of(WRONG_WORDS)),
            // An episode is over before a proxy that was paused reports problems again.
            entry("timeout-episodes", Set.of(NOT_NAMED)),
            // Without the right to query, all proxies export as unknown a paused partition whose last fetch was
            // forgotten.
            entry("delay-10min", Set.of(NOT_EXPORTED_ONCE)),
            // A proxy that has just started names the problem a few seconds late.
            entry("paused-sink", Set.of(NOT_NAMED)),
            entry("paused-streams", Set.of(NOT_NAMED)),
            // Without the right to query, no topic is named, and a proxy that has started later knows no instance.
            entry("processor-throws", Set.of(WRONG_WORDS)),
            // The restore consumer hangs before its proxy knows its application, or does not connect again.
            entry("restore-stuck", Set.of(NOT_NAMED)),
            // The client's question for its coordinator and its attempt to connect may pass different gateways. A proxy
            // that has just started knows no idle group. The status is unknown then.
            entry("idle-lost-coordinator", Set.of(NOT_NAMED, ENDED_BY_RESTART, NO_ANSWER)),
            // A proxy that has started after the last rebalance does not know the subscriptions.
            entry("js-shared-group", Set.of(WRONG_WORDS)),
            // The last summary of the job arrives a few seconds after the recording expects its stop.
            entry("batch-job", Set.of(WRONG_FIGURE)));

    /** The same for single plans, by recording and seed. They were found in runs of a thousand seeds. */
    private static final Map<String, Set<Violation.Type>> RARE_GAPS = Map.ofEntries(
            // Without the right to query, a partition is exported twice or not at all after a restart of a proxy.
            entry("job-returns 774", Set.of(NOT_EXPORTED_ONCE)),
            entry("markers-after-stop 416", Set.of(NOT_EXPORTED_ONCE)),
            entry("processor-throws 570", Set.of(NOT_EXPORTED_ONCE, WRONG_WORDS)),
            entry("restore-3.9 957", Set.of(NOT_EXPORTED_ONCE)),
            entry("closed-a 270", Set.of(NOT_EXPORTED_ONCE)),
            // A restarted proxy only knows the global table of an instance that has not joined since.
            entry("global-probed 157", Set.of(NOT_EXPORTED_ONCE)),
            // A restarted proxy says less or says it late.
            entry("blocked-processor 374", Set.of(WRONG_WORDS)),
            entry("long-transaction-timeout 167", Set.of(ENDED_BY_RESTART, NO_ANSWER)),
            entry("rdkafka-hangs 949", Set.of(NO_ANSWER, WRONG_CAUSE, NOT_NAMED)),
            entry("seeks-back 716", Set.of(NOT_NAMED)),
            entry("reset-tool 880", Set.of(NOT_NAMED)),
            // After a restart of a gateway, the viewer reports a loop that goes on as a new one.
            entry("poison-with-sidecar 320", Set.of(NAMED_TWICE, WRONG_WORDS)),
            // The rest say something wrong. After a restart of its sidecar, the viewer calls a restore stuck for 16 s.
            entry("restore-2.8 708", Set.of(FALSE_ALARM)),
            // The end of a changelog that a gateway has held back for 52 s is taken for a loss.
            entry("oversized-result 436", Set.of(WRONG_CAUSE)),
            // A gateway that has started during an outage cannot tell whose attempts fail, and says "stopped".
            entry("lost-cluster 966", Set.of(WRONG_CAUSE, ENDED_BY_RESTART)),
            // So does one that has seen neither the fetches of the member nor its question for the coordinator.
            entry("idle-lost-coordinator 556", Set.of(WRONG_CAUSE, NOT_NAMED)),
            // No client shows a gateway that has started during an outage that the brokers are back.
            entry("killed-in-outage 434", Set.of(WRONG_CAUSE, NOT_NAMED, NOT_EXPORTED_ONCE)));

    /**
     * Only its open connection shows that a client without a member still hangs. After a restart or a pause of a proxy, it
     * may be reported as stopped, with a hint that it may hang.
     */
    private static final Set<String> NEED_A_CONNECTION =
            Set.of("hang-falls-silent", "hang-leaves-a", "hang-leaves-b", "rdkafka-hangs");

    /** What a proxy with the {@code memory} store cannot name after its restart. Its status is unknown then. */
    private static final Set<String> NEED_A_STORE = Set.of(
            // The group had no waiting records when the proxy started.
            "reset-tool",
            // Only a commit shows which application a transactional id belongs to.
            "rollbacks");

    /** All replays of a recording use the same of these threads. */
    private final List<ExecutorService> players =
            Stream.generate(Executors::newSingleThreadExecutor).limit(2).toList();

    @AfterEach
    void stop() {
        players.forEach(ExecutorService::shutdownNow);
    }

    @TestFactory
    List<DynamicTest> no_layout_restart_or_pause_of_proxies_changes_the_verdict() {
        List<String> names = RecordingFiles.PROJECT.names();
        LongStream seeds = Selection.seeds().length > 0
                ? LongStream.of(Selection.seeds())
                : LongStream.rangeClosed(1, REPLAYS).filter(seed -> Selection.includes(Plan.recordingOf(seed, names)));
        return seeds.boxed()
                .sorted(Comparator.comparing(seed -> Plan.recordingOf(seed, names)))
                .map(seed -> start(seed, names))
                .toList();
    }

    /** Each new recording deals the seeds differently, so these plans are played by name. */
    @TestFactory
    Stream<DynamicTest> a_rare_gap_does_not_grow() {
        return RARE_GAPS.keySet().stream().filter(Selection::includes).sorted().map(plan -> {
            String name = plan.split(" ", 2)[0];
            long seed = Long.parseLong(plan.split(" ", 2)[1]);
            return Selection.test(plan, name, tape -> Plan.random(tape, seed), replay -> check(name, replay));
        });
    }

    /** Starts a replay, and returns the test that waits for it. */
    private DynamicTest start(long seed, List<String> names) {
        String name = Plan.recordingOf(seed, names);
        Future<?> result = players.get(names.indexOf(name) % players.size())
                .submit(() -> Selection.play(name, tape -> Plan.random(tape, seed), replay -> check(name, replay)));
        return DynamicTest.dynamicTest("seed " + seed, result::get);
    }

    static void check(String recording, Replay replay) {
        replay.assertRightExceptFor(
                RARE_GAPS.getOrDefault(recording + " " + replay.plan().seed(), usualGaps(recording, replay.plan())));
    }

    private static Set<Violation.Type> usualGaps(String recording, Plan plan) {
        boolean mayQuery = plan.rights() == Plan.Rights.ALL;
        if (NEED_A_CONNECTION.contains(recording) && !plan.disturbances().isEmpty()) {
            return Set.of(WRONG_CAUSE, NOT_NAMED, WRONG_WORDS, ENDED_BY_RESTART, NOT_EXPORTED_ONCE);
        } else if (NEED_A_CONNECTION.contains(recording) && !mayQuery) {
            // Nothing confirms the offset of a group without members.
            return Set.of(WRONG_WORDS);
        } else if (recording.startsWith("share-") && !mayQuery) {
            // Only queries show the progress of a share group. Without them, every proxy exports its lag as unknown.
            return Set.of(NOT_EXPORTED_ONCE);
        } else if (NEED_A_STORE.contains(recording) && plan.store() == Plan.Store.MEMORY) {
            return Set.of(NOT_NAMED);
        }
        return KNOWN_GAPS.getOrDefault(recording, Set.of());
    }
}
