package dev.topoxy.incident;

import dev.topoxy.testkit.BrokerSasl;
import dev.topoxy.testkit.ClusterSpec;
import dev.topoxy.testkit.KafkaArtifacts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Plays incidents side by side on one broker. The system property {@code topoxy.incidents} selects some by a pattern. */
public final class IncidentSuite {

    /** Time between the starts of two incidents, so that their applications do not start at once. */
    private static final Duration STAGGER = Duration.ofSeconds(1);

    private static final ClusterSpec CLUSTER = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withSasl(BrokerSasl.withAdmin().withPlainUser(Scene.USER, Scene.PASSWORD))
            .withJvmArgs("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            // The tasks of a crashed member wait for the end of its session, which is 45 s by default.
            .withProperty("group.streams.min.session.timeout.ms", "15000")
            .withProperty("group.streams.session.timeout.ms", "15000")
            .withProperty("group.streams.min.heartbeat.interval.ms", "3000")
            .withProperty("group.streams.heartbeat.interval.ms", "3000")
            .withProperty("transaction.abort.timed.out.transaction.cleanup.interval.ms", "2000");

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

    private IncidentSuite() {}

    /** Plays the incidents, and writes logs and what the API has shown to a directory. */
    public static List<Outcome> play(Path directory) throws InterruptedException, ExecutionException {
        Pattern selected = Pattern.compile(System.getProperty("topoxy.incidents", ""));
        // Those that take longest start first.
        List<Incident> incidents = Stream.of(
                        QuietSituations.ALL,
                        LoopIncidents.ALL,
                        OldClientIncidents.ALL,
                        OffsetIncidents.ALL,
                        BrokerIncidents.ALL,
                        SettingIncidents.ALL)
                .flatMap(List::stream)
                .filter(incident -> selected.matcher(incident.name()).find())
                .toList();
        try (Stage stage = new Stage(CLUSTER, Map.of(), directory)) {
            stage.admin
                    .createAcls(Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                            .map(IncidentSuite::allowAll)
                            .toList())
                    .all()
                    .get();
            incidents.forEach(incident -> stage.proxies(incident.setup().route()));
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            for (Incident incident : incidents) {
                outcomes.add(CompletableFuture.supplyAsync(
                        () -> play(stage, incident), task -> new Thread(task, incident.name()).start()));
                Scene.take(STAGGER);
            }
            return outcomes.stream().map(CompletableFuture::join).toList();
        }
    }

    private static AclBinding allowAll(ResourceType type) {
        return new AclBinding(
                new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL),
                new AccessControlEntry("User:" + Scene.USER, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static Outcome play(Stage stage, Incident incident) {
        String name = incident.name() + " (" + incident.setup() + ")";
        try (Scene scene = new Scene(stage, incident.name(), incident.setup())) {
            Optional<AssertionError> failure = Optional.empty();
            try {
                incident.script().play(scene);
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
