package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.deploy.FleetLaws.Law;
import dev.topoxy.filters.deploy.SimulatedDatabase.Reads;
import dev.topoxy.filters.deploy.SimulatedFleet.Pod;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PluginKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tries to break the {@link FleetLaws}. A seed chooses a setup, and then what happens to it: pods of several versions
 * start, stop and crash, proxies restart, rights are missing, and the description store fails, lags or rejects a
 * version. {@code -Dtopoxy.fleet.seeds} sets the number of seeds, and {@code -Dtopoxy.fleet.seed} repeats one.
 */
@Tag("long")
class SeededFleetTest {

    private static final int DEFAULT_SEEDS = 200;
    private static final int ROUNDS = 4;
    private static final int MAX_PODS = 5;
    private static final List<PluginKind> KINDS = List.of(
            PluginKind.BUILT_IN,
            PluginKind.BASE_CLASS,
            PluginKind.BASE_CLASS,
            PluginKind.KIP_1331,
            PluginKind.KAFKA_4_4);
    private static final List<TopologyChanges> CHANGES = List.of(
            TopologyChanges.REJECT, TopologyChanges.ALLOW_SAFE, TopologyChanges.ALLOW, TopologyChanges.ALLOW_SAFE);

    /** The number of seeds in which the premise of each law has held. */
    private static final Map<Law, Integer> applied = new EnumMap<>(Law.class);

    static IntStream seeds() {
        Integer only = Integer.getInteger("topoxy.fleet.seed");
        return only != null
                ? IntStream.of(only)
                : IntStream.range(0, Integer.getInteger("topoxy.fleet.seeds", DEFAULT_SEEDS));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void no_law_is_broken(int seed) {
        var world = new World(seed);

        world.play();
        world.fleet.discard();
        world.laws.applied.forEach(law -> applied.merge(law, 1, Integer::sum));

        assertThat(world.fleet.brokenLaws)
                .withFailMessage(() -> "Seed %d breaks %s:%n%s"
                        .formatted(seed, world.fleet.brokenLaws, String.join("\n", world.fleet.story)))
                .isEmpty();
    }

    /** A law whose premise never holds cannot fail. A few seeds need not reach all of them. */
    @AfterAll
    static void the_premise_of_each_law_has_held() {
        System.out.println("Seeds in which each law has applied: " + applied);
        if (seeds().count() >= DEFAULT_SEEDS) {
            assertThat(applied).containsOnlyKeys(Law.values());
        }
    }

    private static final class World {

        private final Random random;
        private final SimulatedFleet fleet;
        private final SimulatedDatabase database;
        private final FleetLaws laws;
        private final List<AppVersion> versions = new ArrayList<>(SimulatedFleet.VERSIONS);

        World(int seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            TopologyChanges changes = CHANGES.get(seed % CHANGES.size());
            PluginKind kind = KINDS.get(seed % KINDS.size());
            // The configuration rejects allow-safe with a plugin that keeps its first description.
            boolean isRejected = changes == TopologyChanges.ALLOW_SAFE && !kind.followsVersions(RefreshMode.AUTO);
            fleet = new SimulatedFleet(isRejected ? PluginKind.BUILT_IN : kind, changes, random.nextLong());
            database = fleet.database;
            laws = new FleetLaws(fleet);
            fleet.observer = laws;
            if (oneIn(3)) {
                versions.addAll(SimulatedFleet.WITH_OTHER_TOPICS);
            }
            if (oneIn(5)) {
                database.rejected.add(anyOf(versions));
            }
            if (database.kind == PluginKind.BASE_CLASS && oneIn(3)) {
                // A review cannot work with masked names.
                database.returns =
                        fleet.changes == TopologyChanges.ALLOW_SAFE || oneIn(3) ? Reads.NOTHING : Reads.MASKED_NAMES;
            } else if (database.kind != PluginKind.BUILT_IN && oneIn(3)) {
                database.replicaSeconds = 1 + random.nextInt(oneIn(2) ? 3 : 15);
            }
            fleet.tell("%s with %s returns %s after %d s"
                    .formatted(database.kind, fleet.changes, database.returns, database.replicaSeconds));
            if (oneIn(4)) {
                fleet.useGateway();
            }
        }

        void play() {
            int quietRound = random.nextInt(ROUNDS);
            int deploymentRound = random.nextInt(ROUNDS);
            for (int round = 0; round < ROUNDS && fleet.brokenLaws.isEmpty(); round++) {
                beginTrouble();
                for (int events = 1 + random.nextInt(8); events > 0; events--) {
                    happen();
                    pause();
                }
                endTrouble();
                if (round == quietRound) {
                    fleet.pass(FleetLaws.SECONDS_UNTIL_WRITES_END + 400);
                    laws.aHistoryHoldsEachReviewedVersionThatRuns();
                }
                Optional<AppVersion> running = keepOneVersion();
                running.ifPresent(laws::allProxiesDescribeWhatRuns);
                if (round == deploymentRound) {
                    running.ifPresent(this::deploySuccessor);
                }
            }
        }

        private void deploySuccessor(AppVersion running) {
            List<AppVersion> later = versions.subList(versions.indexOf(running) + 1, versions.size()).stream()
                    .filter(next -> fleet.changes != TopologyChanges.REJECT || next.hasTopicsOf(running))
                    .toList();
            if (!later.isEmpty()) {
                laws.aSafeVersionJoins(running, anyOf(later));
            }
        }

        private void beginTrouble() {
            database.faults = oneIn(2) ? 0.25 : 0;
            database.lagSeconds = oneIn(3) ? 1 + random.nextInt(20) : 0;
            if (oneIn(6)) {
                database.goDown();
            }
            fleet.coordinator.describeError = oneIn(8) ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE;
            fleet.tell("faults: %s, lag: %d s, error for describing the group: %s"
                    .formatted(database.faults, database.lagSeconds, fleet.coordinator.describeError));
        }

        private void endTrouble() {
            fleet.tell("all works again");
            database.faults = 0;
            database.lagSeconds = 0;
            database.comeBack();
            fleet.coordinator.describeError = Errors.NONE;
            laws.changed();
        }

        private void happen() {
            int choice = fleet.pods.isEmpty() ? 0 : random.nextInt(12);
            if (choice < 5 && fleet.pods.size() < MAX_PODS) {
                start(anyOf(versions));
            } else if (choice < 9) {
                end(anyOf(fleet.pods));
            } else if (choice < 11) {
                anyOf(fleet.pods).restartProxy();
            } else {
                crashLoop(anyOf(versions));
            }
        }

        private void start(AppVersion version) {
            if (fleet.coordinator.members.isEmpty() && oneIn(3)) {
                fleet.deleteGroup();
            }
            boolean isRunning = fleet.runningVersions().contains(version);
            Pod pod = fleet.start(version);
            if (isRunning && fleet.coordinator.describeError == Errors.NONE) {
                laws.aRunningVersionCanStart(pod);
            }
        }

        private void crashLoop(AppVersion version) {
            for (int crashes = 2 + random.nextInt(5); crashes > 0; crashes--) {
                Pod pod = fleet.start(version);
                fleet.pass(1 + random.nextInt(10));
                end(pod);
                pause();
            }
        }

        private void end(Pod pod) {
            if (oneIn(4)) {
                pod.kill();
            } else {
                pod.stop();
            }
        }

        /** Ends the pods of all other versions than a running one, and waits for their sessions to time out. */
        private Optional<AppVersion> keepOneVersion() {
            List<Pod> members = fleet.pods.stream().filter(Pod::isMember).toList();
            if (members.isEmpty()) {
                return Optional.empty();
            }
            AppVersion kept = anyOf(members).version;
            List<Pod> others = new ArrayList<>(fleet.pods);
            others.removeIf(pod -> pod.version.equals(kept));
            Collections.shuffle(others, random);
            others.forEach(this::end);
            while (fleet.coordinator.members.size()
                    > fleet.pods.stream().filter(Pod::isMember).count()) {
                fleet.pass(1);
            }
            return Optional.of(kept);
        }

        private void pause() {
            fleet.pass(random.nextInt(oneIn(2) ? 3 : 50));
        }

        private boolean oneIn(int cases) {
            return random.nextInt(cases) == 0;
        }

        private <T> T anyOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
