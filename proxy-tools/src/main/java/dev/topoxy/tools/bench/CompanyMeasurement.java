package dev.topoxy.tools.bench;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.link.FaultyLink;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures what the records of other applications cost a sidecar with monitoring: among 300 applications in the shared
 * topics, and among 3,000 in teams of ten with their own topics. See {@link AgedTopics} for the records.
 */
final class CompanyMeasurement {

    private static final int APPLICATIONS = 300;
    private static final int TEAMS = 300;
    private static final int TEAM_SIZE = 10;
    private static final int MAX_ROUNDS = 3;

    /** The heartbeats after which a start counts as complete. Its monitor has read its own records by then. */
    private static final int START_BEATS = 1;

    private static final int IDLE_BEATS = 12;
    private static final Duration HEARTBEAT = Duration.ofSeconds(5);

    /** The port at which the sidecar reaches the broker, so that its bytes can be counted. */
    record Link(int port) {
        private static final String LISTENER = "COMPANY";

        ClusterSpec addTo(ClusterSpec spec) {
            return spec.withAdvertisedListener(LISTENER, "127.0.0.1:" + port);
        }

        FaultyLink open(KafkaBroker broker) throws IOException {
            return FaultyLink.between(port, broker.port(LISTENER));
        }
    }

    /** The settings of a store, and the name of its topic. */
    private record Setup(Map<String, String> store, String topic) {

        static Setup shared(String topic) {
            return new Setup(Map.of("topic", topic, "fleet.topic", topic + "-fleet"), topic);
        }

        static Setup ofTeam(int team) {
            return new Setup(
                    Map.of("topic", "company", "fleet.topic", "company-fleet", "team", "t" + team),
                    "company.team.t" + team);
        }

        String fleetTopic() {
            return topic.replace("company", "company-fleet");
        }
    }

    private final Testbed testbed;
    private final BenchResults samples;
    private final Link link;
    private final List<String> groups = IntStream.range(0, APPLICATIONS)
            .mapToObj("application-%03d"::formatted)
            .toList();

    private int started;

    CompanyMeasurement(Testbed testbed, BenchResults samples, Link link) {
        this.testbed = testbed;
        this.samples = samples;
        this.link = link;
    }

    void run() throws IOException {
        Coordinators.awaitReady(testbed.cluster());
        testbed.cluster().createTopics(4, MeasuredSidecar.INPUT);
        Setup empty = Setup.shared("empty");
        Setup shared = Setup.shared("everybody");
        Setup team = Setup.ofTeam(0);
        List<String> ofTeam = groups.subList(0, TEAM_SIZE);
        try (var topics = new AgedTopics(testbed, groups)) {
            topics.age(empty.store, empty.topic, List.of());
            topics.age(shared.store, shared.topic, groups);
            topics.age(team.store, team.topic, ofTeam);
            topics.awaitCompaction();

            for (int round = 0; round <= Math.min(MAX_ROUNDS, testbed.options().rounds()); round++) {
                measure("alone, shared topics", round, empty, 0, () -> {});
                measure("among 300, shared topics", round, shared, 0, () -> {});
            }
            measure("one team of 10", 1, team, IDLE_BEATS, () -> {});

            List<Setup> others =
                    IntStream.range(1, TEAMS).mapToObj(Setup::ofTeam).toList();
            testbed.cluster()
                    .createTopics(
                            1,
                            others.stream()
                                    .flatMap(other -> Stream.of(other.topic, other.fleetTopic()))
                                    .toArray(String[]::new));
            others.forEach(other ->
                    ofTeam.forEach(group -> topics.writeHistory(other.topic, group, System.currentTimeMillis())));
            measure(
                    "among 3,000, in teams of 10",
                    1,
                    team,
                    IDLE_BEATS,
                    () -> others.forEach(other -> {
                        topics.writeCheckpoint(other.topic, "checkpoint:other");
                        ofTeam.forEach(group -> topics.writeCheckpoint(other.fleetTopic(), group));
                    }));
        }
    }

    /** Starts a sidecar of a new application. The other teams act once for each of its heartbeats. */
    private void measure(String subject, int round, Setup setup, int idleBeats, Runnable otherTeams)
            throws IOException {
        String group = "measured-%03d".formatted(started++);
        Files.deleteIfExists(testbed.directory().resolve(group + ".log"));
        try (var sidecar =
                new MeasuredSidecar(group, link.open(testbed.cluster().broker()), setup.store, testbed.directory())) {
            add(subject, round, BenchMetric.LOADED_CPU_MILLIS, (double)
                    sidecar.awaitStore(setup.topic).toMillis());
            beat(sidecar, START_BEATS, otherTeams);
            long atStart = sidecar.bytes();
            add(subject, round, BenchMetric.START_MEGABYTES, atStart / 1e6);
            if (idleBeats > 0) {
                beat(sidecar, idleBeats, otherTeams);
                add(
                        subject,
                        round,
                        BenchMetric.BYTES_PER_SECOND,
                        (sidecar.bytes() - atStart) / (double) (idleBeats * HEARTBEAT.toSeconds()));
            }
        }
    }

    private static void beat(MeasuredSidecar sidecar, int times, Runnable otherTeams) throws IOException {
        for (int i = 0; i < times; i++) {
            long next = System.nanoTime() + HEARTBEAT.toNanos();
            sidecar.beat();
            otherTeams.run();
            while (System.nanoTime() < next) {
                LockSupport.parkNanos(next - System.nanoTime());
            }
        }
    }

    private void add(String subject, int round, BenchMetric metric, double value) {
        samples.add(new Sample(Workloads.COMPANY, subject, round, metric, value));
    }
}
