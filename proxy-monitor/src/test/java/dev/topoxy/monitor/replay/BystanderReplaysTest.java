package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.recording.Mark.Quantity;
import dev.topoxy.monitor.recording.RecordingFiles;
import dev.topoxy.monitor.replay.Neighbour.Fault;
import dev.topoxy.monitor.replay.Neighbour.Trouble;
import dev.topoxy.monitor.round.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The law of the bystander: a fault of a {@link Neighbour} delays the verdicts on the recorded application by half a
 * minute at most, and it keeps its lag in 95 % of the samples. Each plan is played twice, with and without the fault.
 */
@Tag("long")
class BystanderReplaysTest {

    /** The number of further plans, which go through all recordings. */
    private static final int SEEDS = Integer.getInteger("topoxy.bystander.seeds", 0);

    /** Plans whose verdicts need queries. */
    private static final List<String> ALWAYS = List.of("closed-a:2", "closed-a:4", "closed-a:6", "closed-a:7");

    private static final long MAX_DELAY = 30_000;

    /** If a second key starts to hang during the probe of a first one, the keys of its batch wait for that probe. */
    private static final int MAX_PERCENT_WITHOUT_LAG = 5;

    /** What a proxy shows. The verdict is the status and the kinds of problems. */
    private record Look(long at, String proxy, long startedAt, String verdict, boolean hasLag) {

        static Look at(Shown shown, String application) {
            return new Look(
                    shown.at(),
                    shown.proxy().name(),
                    shown.proxy().startedAt(),
                    shown.outline(),
                    Shown.figure(shown.proxy(), application, Quantity.LAG).isPresent());
        }
    }

    @TestFactory
    Stream<DynamicTest> an_application_keeps_its_verdicts_while_another_has_a_fault() {
        List<String> names = RecordingFiles.PROJECT.names();
        Stream<Seed> more = IntStream.range(0, SEEDS)
                .mapToObj(each -> Seed.inRound(1 + each / names.size(), names.get(each % names.size())));
        return (Selection.seeds().isEmpty()
                        ? Stream.concat(ALWAYS.stream().map(Seed::parse), more)
                                .filter(seed -> Selection.includes(seed.recording()))
                        : Selection.seeds().stream())
                .map(seed -> dynamicTest(seed.toString(), () -> check(seed)));
    }

    private static void check(Seed seed) {
        check(
                seed,
                Trouble.random(
                        seed.number(), Tape.named(seed.recording()).recording().length()));
    }

    @ParameterizedTest
    @CsvSource({"closed-a:2, 3500", "closed-a:4, 8000", "closed-a:6, 8000"})
    void an_application_keeps_its_verdicts_while_a_broker_that_it_does_not_need_is_slow(String seed, long delayMs) {
        check(Seed.parse(seed), new Trouble(Fault.SLOW_BROKER, 20_000, Duration.ofMillis(delayMs)));
    }

    /** The neighbour needs the most queries, because it reads with {@code read_committed}. */
    @ParameterizedTest
    @ValueSource(longs = {1_000, 2_000, 3_500, 4_900})
    void a_stopped_group_keeps_its_lag_and_is_reported_while_all_brokers_are_slow(long delayMs) {
        Tape tape = Tape.named("closed-a");
        NavigableMap<Long, Verdict> verdicts = new TreeMap<>();
        Trouble trouble = new Trouble(Fault.SLOW_CLUSTER, 0, Duration.ofMillis(delayMs));
        Replay.playBeside(trouble, tape, Plan.asRecorded(tape), shown -> {
            if (shown.at() > MAX_DELAY) {
                verdicts.put(shown.at(), shown.proxy().applications().verdictOn(Neighbour.nameAt(0)));
            }
        });

        assertThat(verdicts.values())
                .filteredOn(verdict -> verdict.application().offsets().lag().isEmpty())
                .hasSizeLessThanOrEqualTo(verdicts.size() / 10);
        assertThat(verdicts.tailMap(90_000L).values())
                .isNotEmpty()
                .allSatisfy(verdict ->
                        assertThat(verdict.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.STOPPED));
    }

    private static void check(Seed seed, Trouble trouble) {
        Tape tape = Tape.named(seed.recording());
        Plan plan = seed.plan(tape);
        List<Look> usual = play(tape, plan, new Trouble(Fault.NONE, 0));
        List<Look> shouldHaveLag = new ArrayList<>();
        for (Look look : play(tape, plan, trouble)) {
            if (look.at - look.startedAt < MAX_DELAY) {
                continue;
            }
            List<Look> nearby = usual.stream()
                    .filter(each -> each.proxy.equals(look.proxy) && each.startedAt == look.startedAt)
                    .filter(each -> Math.abs(each.at - look.at) <= MAX_DELAY)
                    .toList();
            // The fault shifts the rounds of queries, so a change may also come sooner, and its parts in another order.
            // Near the end of the recording, nothing tells whether a change was about to come.
            boolean isSteady = look.at + MAX_DELAY <= tape.recording().length()
                    && nearby.stream().map(Look::verdict).distinct().count() == 1;
            if (isSteady) {
                assertThat(look.verdict)
                        .as("%s, %s: %s at %s", plan, trouble, look.proxy, Plan.seconds(look.at))
                        .isEqualTo(nearby.get(0).verdict);
            }
            if (!nearby.isEmpty() && nearby.stream().allMatch(Look::hasLag)) {
                shouldHaveLag.add(look);
            }
        }
        assertThat(shouldHaveLag)
                .filteredOn(look -> !look.hasLag)
                .as("%s, %s: of %d looks, those without lag", plan, trouble, shouldHaveLag.size())
                .hasSizeLessThanOrEqualTo(shouldHaveLag.size() * MAX_PERCENT_WITHOUT_LAG / 100);
    }

    private static List<Look> play(Tape tape, Plan plan, Trouble trouble) {
        List<Look> looks = new ArrayList<>();
        Replay replay = Replay.playBeside(trouble, tape, plan, shown -> looks.add(Look.at(shown, plan.recording())));
        assertThat(replay.violations()).noneMatch(each -> each.type() == Violation.Type.EXCEPTION);
        return looks;
    }

    /** A monitor that ignored the neighbour would keep the law, too. */
    @ParameterizedTest
    @CsvSource({
        "OFFLINE_PARTITION, neighbour-0-1, true",
        "HANGING_PARTITION, neighbour-0-1, true",
        "HANGING_COORDINATOR, coordinator, false",
        "MISSING_ACL, DESCRIBE, false"
    })
    void the_neighbour_says_what_is_missing_and_its_stop_is_reported_if_records_are_known_to_wait(
            Fault fault, String missing, boolean isReported) {
        Tape tape = Tape.named("closed-a");
        List<Verdict> verdicts = new ArrayList<>();
        Replay.playBeside(new Trouble(fault, 0), tape, Plan.asRecorded(tape), shown -> {
            if (shown.at() > 90_000) {
                verdicts.add(shown.proxy().applications().verdictOn(Neighbour.nameAt(0)));
            }
        });

        assertThat(verdicts).isNotEmpty().allSatisfy(verdict -> {
            assertThat(verdict.application().offsets().whyUnknown().orElse("")).contains(missing);
            assertThat(verdict.problems())
                    .extracting(Problem::kind)
                    .isEqualTo(isReported ? List.of(Problem.Kind.STOPPED) : List.of());
        });
    }
}
