package dev.topoxy.testkit.incident;

import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.process.ChildJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Plays incidents side by side on one broker, either to check a live proxy or to record them. */
public final class IncidentSuite {

    /** Time between the starts of two incidents, so that their applications do not start at once. */
    private static final Duration STAGGER = Duration.ofSeconds(2);

    private static final ClusterSpec CLUSTER = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withSasl(BrokerSasl.withAdmin().withPlainUser(Scene.USER, Scene.PASSWORD))
            .withJvmArgs(ChildJvm.shortLived("-Xmx512m"))
            // The tasks of a crashed member wait for the end of its session, which is 45 s by default.
            .withProperty("group.streams.min.session.timeout.ms", "15000")
            .withProperty("group.streams.session.timeout.ms", "15000")
            .withProperty("group.streams.min.heartbeat.interval.ms", "3000")
            .withProperty("group.streams.heartbeat.interval.ms", "3000")
            .withProperty("transaction.abort.timed.out.transaction.cleanup.interval.ms", "2000");

    private static final ClusterSpec ONE_BROKER = ClusterSpec.of(KafkaArtifacts.V4_3);

    /** Without a controller, nobody would remove dead brokers from the replicas, and requests would only hang. */
    private static final ClusterSpec THREE_BROKERS = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withNodes(0, 1, 2)
            .withOnlyController(0)
            .withLinks()
            .withProperty("min.insync.replicas", "2");

    /** Those that take longest start first. */
    static final List<Incident> ALL = Stream.of(
                    BacklogIncidents.ALL,
                    SlowRhythms.ALL,
                    QuietSituations.ALL,
                    RestoreSituations.ALL,
                    BrokerIncidents.ALL,
                    NetworkIncidents.ALL,
                    OutageIncidents.ALL,
                    GroupIncidents.ALL,
                    OffsetIncidents.ALL,
                    AmbiguousIncidents.ALL,
                    ReportedIncidents.ALL,
                    ShareIncidents.ALL,
                    LibraryIncidents.ALL,
                    LoopIncidents.ALL,
                    OldClientIncidents.ALL,
                    SettingIncidents.ALL)
            .flatMap(List::stream)
            .toList();

    /**
     * The result of an incident.
     *
     * @param bound promised time to the diagnosis
     * @param timeToDiagnosis time from the evidence until the API showed the right problem
     * @param timeToEnd time from the recovery until the API showed a healthy application
     */
    public record Outcome(
            String name,
            Duration bound,
            Optional<Duration> timeToDiagnosis,
            Optional<Duration> timeToEnd,
            Optional<AssertionError> failure) {}

    private final Path directory;
    private final boolean records;

    private IncidentSuite(Path directory, boolean records) {
        this.directory = directory;
        this.records = records;
    }

    /** Plays the incidents whose names contain a pattern. Writes logs and what the API has shown to a directory. */
    public static List<Outcome> play(Pattern names, Path directory) throws InterruptedException, ExecutionException {
        return new IncidentSuite(directory, false).run(names);
    }

    /** Like {@link #play}, but replaces the recordings of the incidents instead of checking the proxy. */
    public static List<Outcome> record(Pattern names, Path directory) throws InterruptedException, ExecutionException {
        return new IncidentSuite(directory, true).run(names);
    }

    private List<Outcome> run(Pattern names) throws InterruptedException, ExecutionException {
        Map<Boolean, List<Incident>> byOwnCluster = ALL.stream()
                .filter(incident -> names.matcher(incident.name()).find())
                .collect(Collectors.partitioningBy(incident -> incident.setup().ownBrokers() > 0));
        List<CompletableFuture<Outcome>> alone = byOwnCluster.getOrDefault(true, List.of()).stream()
                .map(incident -> inOwnThread(incident, () -> playOnOwnCluster(incident)))
                .toList();
        List<Outcome> together = playTogether(byOwnCluster.getOrDefault(false, List.of()));
        return Stream.concat(together.stream(), alone.stream().map(CompletableFuture::join))
                .toList();
    }

    private List<Outcome> playTogether(List<Incident> incidents) throws InterruptedException, ExecutionException {
        if (incidents.isEmpty()) {
            return List.of();
        }
        try (IncidentStage stage = stage(CLUSTER, directory)) {
            stage.admin
                    .createAcls(Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                            .map(IncidentSuite::allowAll)
                            .toList())
                    .all()
                    .get();
            incidents.forEach(incident -> stage.proxies(incident.setup().route()));
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            for (Incident incident : incidents) {
                outcomes.add(inOwnThread(incident, () -> play(stage, incident)));
                Scene.take(STAGGER);
            }
            return outcomes.stream().map(CompletableFuture::join).toList();
        }
    }

    private Outcome playOnOwnCluster(Incident incident) {
        ClusterSpec cluster = incident.setup().ownBrokers() == 1 ? ONE_BROKER : THREE_BROKERS;
        try (IncidentStage stage = stage(cluster, Files.createDirectories(directory.resolve(incident.name())))) {
            return play(stage, incident);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private IncidentStage stage(ClusterSpec cluster, Path logs) {
        IncidentStage stage = new IncidentStage(cluster, Map.of(), logs);
        if (records) {
            stage.startRecording();
        }
        return stage;
    }

    private static CompletableFuture<Outcome> inOwnThread(Incident incident, Supplier<Outcome> play) {
        return CompletableFuture.supplyAsync(play, task -> new Thread(task, incident.name()).start());
    }

    private static AclBinding allowAll(ResourceType type) {
        return new AclBinding(
                new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL),
                new AccessControlEntry("User:" + Scene.USER, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static Outcome play(IncidentStage stage, Incident incident) {
        String name = incident.name() + " (" + incident.setup() + ")";
        try (Scene scene = new Scene(stage, incident.name(), incident.setup(), incident.bound())) {
            Optional<AssertionError> failure = Optional.empty();
            try {
                incident.script().play(scene);
                scene.watch.finish();
            } catch (Exception | AssertionError e) {
                scene.watch.note("FAILED: " + e);
                failure = Optional.of(new AssertionError(name + "\n" + scene.watch.journal(), e));
            }
            return new Outcome(name, incident.bound(), scene.watch.timeToDiagnosis(), scene.watch.timeToEnd(), failure);
        } catch (IOException | RuntimeException e) {
            return new Outcome(
                    name,
                    incident.bound(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(new AssertionError(name, e)));
        }
    }
}
