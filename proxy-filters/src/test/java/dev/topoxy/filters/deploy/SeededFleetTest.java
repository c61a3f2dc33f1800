package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.deploy.SimulatedFleet.Pod;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PluginKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts and stops pods of three versions in any order, while calls of the store or plugin are slow, fail or lose their
 * response. The laws are judged by what really runs. {@code -Dtopoxy.fleet.seeds} sets the number of seeds.
 */
@Tag("long")
class SeededFleetTest {

    private static final int SEEDS = Integer.getInteger("topoxy.fleet.seeds", 4);
    private static final int ROUNDS = 4;
    private static final int MAX_PODS = 5;
    private static final double FAULTS = 0.25;

    private final List<String> story = new ArrayList<>();

    /** The versions that have run since the group was created. */
    private final Set<AppVersion> haveRun = new HashSet<>();

    @SuppressWarnings("NullAway.Init") // Depends on the parameters of the test.
    private Random random;

    @SuppressWarnings("NullAway.Init") // Depends on the parameters of the test.
    private SimulatedFleet fleet;

    static Stream<Arguments> fleets() {
        return Stream.of(PluginKind.BUILT_IN, PluginKind.BASE_CLASS, PluginKind.KIP_1331, PluginKind.KAFKA_4_4)
                .flatMap(kind -> Stream.of(TopologyChanges.REJECT, TopologyChanges.ALLOW_SAFE)
                        .flatMap(changes ->
                                IntStream.range(0, SEEDS).mapToObj(seed -> Arguments.of(kind, changes, seed))));
    }

    @ParameterizedTest
    @MethodSource("fleets")
    void the_description_is_that_of_what_runs_and_what_runs_can_start(
            PluginKind kind, TopologyChanges changes, int seed) {
        random = new Random(new Random(seed).nextLong() + kind.name().hashCode());
        fleet = new SimulatedFleet(kind, changes, random.nextLong());
        for (int round = 0; round < ROUNDS; round++) {
            fleet.database.faults = random.nextBoolean() ? FAULTS : 0;
            for (int events = 1 + random.nextInt(8); events > 0; events--) {
                happen();
                pass(random.nextInt(random.nextBoolean() ? 3 : 40));
            }
            fleet.database.faults = 0;
            if (keepOneVersion()) {
                // After a failed push, only a change of the group ends the backoff early.
                pass(fleet.database.hasFailedSinceLastChange() ? 600 : 60);
                assertAnswers(kind);
            }
        }
    }

    private void happen() {
        int choice = fleet.pods.isEmpty() ? 0 : random.nextInt(10);
        if (choice < 5 && fleet.pods.size() < MAX_PODS) {
            start(SimulatedFleet.VERSIONS.get(random.nextInt(SimulatedFleet.VERSIONS.size())));
            return;
        }
        Pod pod = fleet.pods.get(random.nextInt(fleet.pods.size()));
        if (choice == 9) {
            story.add("the sidecar of " + pod.id + " restarts");
            pod.restartSidecar();
        } else {
            end(pod);
        }
    }

    private void start(AppVersion version) {
        if (fleet.coordinator.members.isEmpty() && random.nextInt(3) == 0) {
            story.add("the broker deletes the group");
            fleet.coordinator.topology = Optional.empty();
            haveRun.clear();
        }
        boolean isRunning = fleet.runningVersions().contains(version);
        Pod pod = fleet.start(version);
        story.add(pod.id + " starts with " + version.localStores());
        if (isRunning) {
            pass(10);
            assertThat(pod.isMember())
                    .as("a running version has joined. %s %s", pod.error, story)
                    .isTrue();
        }
    }

    private void end(Pod pod) {
        if (random.nextInt(4) == 0) {
            story.add(pod.id + " is killed");
            pod.kill();
        } else {
            story.add(pod.id + " stops");
            pod.stop();
        }
    }

    /**
     * Ends the pods of all other versions than a running one, and waits for their sessions. Returns whether one runs.
     */
    private boolean keepOneVersion() {
        List<Pod> members = fleet.pods.stream().filter(Pod::isMember).toList();
        if (members.isEmpty()) {
            return false;
        }
        AppVersion kept = members.get(random.nextInt(members.size())).version;
        List<Pod> others = new ArrayList<>(
                fleet.pods.stream().filter(pod -> !pod.version.equals(kept)).toList());
        Collections.shuffle(others, random);
        others.forEach(this::end);
        while (fleet.coordinator.members.size()
                > fleet.pods.stream().filter(Pod::isMember).count()) {
            pass(1);
        }
        return true;
    }

    private void pass(int seconds) {
        story.add(seconds + " s");
        for (int i = 0; i <= seconds; i++) {
            haveRun.addAll(fleet.runningVersions());
            fleet.pass(i < seconds ? 1 : 0);
        }
    }

    /** A plugin without the base class keeps the first description of the group's topics, as it would in a broker. */
    private void assertAnswers(PluginKind kind) {
        Set<AppVersion> right = kind.followsVersions(RefreshMode.AUTO) ? fleet.runningVersions() : haveRun;
        assertThat(Set.copyOf(fleet.answers()))
                .as("the answers after %s", story)
                .singleElement()
                .satisfies(answer -> assertThat(answer).get().isIn(right));
    }
}
