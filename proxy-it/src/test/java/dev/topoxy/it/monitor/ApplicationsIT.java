package dev.topoxy.it.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import dev.topoxy.testkit.streams.StreamsAppProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupState;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what Topoxy shows of an application with what Kafka reports, while its instances come and go. */
class ApplicationsIT {

    private static final String APPLICATION = "watched";
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);

    /** The time within which the proxy handles the last heartbeat of an instance that has ended. */
    private static final Duration IN_FLIGHT = Duration.ofSeconds(3);

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final ShownApplication shown = new ShownApplication(FreePorts.one(), APPLICATION);

    @TempDir
    Path directory;

    private void awaitSameAsBroker(Admin kafka, int members) {
        Awaitility.await().atMost(AWAIT_TIMEOUT).untilAsserted(() -> {
            assertThat(shown.members()).hasSize(members).isEqualTo(ShownApplication.members(kafka, APPLICATION));
            assertThat(shown.members().values()).noneMatch(Set::isEmpty);
        });
    }

    /** Waits until a rebalance has this cause and none of its tasks stands still, and returns it. */
    private JsonNode awaitRebalance(String cause) {
        return Awaitility.await(cause)
                .atMost(AWAIT_TIMEOUT)
                .until(
                        () -> rebalance(cause),
                        found -> found.path("interruptions").size() > 0 && hasEnded(found));
    }

    private JsonNode rebalance(String cause) throws Exception {
        for (JsonNode each : shown.details().path("rebalances")) {
            if (each.path("cause").asText().equals(cause)) {
                return each;
            }
        }
        return MAPPER.createObjectNode();
    }

    private static boolean hasEnded(JsonNode rebalance) {
        return StreamSupport.stream(rebalance.path("interruptions").spliterator(), false)
                .allMatch(each -> each.has("to"));
    }

    /** Waits until no task moves anymore, and returns the tasks that the broker has assigned to an instance. */
    private Set<String> awaitSettledTasks(Admin kafka, int members, String clientId) throws Exception {
        Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> {
            StreamsGroupDescription group = ShownApplication.describe(kafka, APPLICATION);
            return group.members().size() == members && group.groupState() == GroupState.STABLE;
        });
        awaitSameAsBroker(kafka, members);
        Awaitility.await()
                .atMost(AWAIT_TIMEOUT)
                .until(() -> shown.details().path("rebalances").valueStream().allMatch(ApplicationsIT::hasEnded));
        return ShownApplication.describe(kafka, APPLICATION).members().stream()
                .filter(member -> member.clientId().startsWith(clientId))
                .map(ShownApplication::activeTasks)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until the broker has removed the second member, and returns the last time at which it still had it. */
    private static Instant awaitRemoval(Admin kafka) {
        AtomicReference<Instant> lastSeen = new AtomicReference<>(Instant.now());
        Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> {
            Instant asked = Instant.now();
            boolean removed = ShownApplication.members(kafka, APPLICATION).size() == 1;
            if (!removed) {
                lastSeen.set(asked);
            }
            return removed;
        });
        return Objects.requireNonNull(lastSeen.get());
    }

    /** Returns for each task of a rebalance when its interruption began ({@code from}) or ended ({@code to}). */
    private static Map<String, Instant> times(JsonNode rebalance, String field) {
        Map<String, Instant> times = new TreeMap<>();
        for (JsonNode interruption : rebalance.path("interruptions")) {
            Instant time = Instant.parse(interruption.path(field).asText());
            interruption.path("tasks").forEach(task -> times.put(task.asText(), time));
        }
        return times;
    }

    private static void assertTimes(Map<String, Instant> times, Set<String> tasks, Instant earliest, Instant latest) {
        assertThat(tasks)
                .isNotEmpty()
                .allSatisfy(task -> assertThat(times.get(task))
                        .as(task)
                        .isBetween(earliest.truncatedTo(ChronoUnit.MILLIS), latest));
    }

    @Test
    void members_tasks_and_rebalances_are_those_of_the_broker() throws Exception {
        // Killed members are removed after 12 s. Brokers do not allow less than 45 s by default.
        KafkaCluster cluster = SharedBrokers.of(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withProperty("group.streams.min.session.timeout.ms", "12000")
                .withProperty("group.streams.session.timeout.ms", "12000")
                .withFastHeartbeats());
        StreamsApp.Setup direct = StreamsApp.Setup.of(cluster.bootstrap(), APPLICATION);
        cluster.createTopics(4, direct.topics().all().toArray(String[]::new));
        try (ProxyProcess proxy = ProxyProcess.inFrontOf(
                        cluster.bootstrap(), directory.resolve("proxy.log"), "--admin-listen", shown.admin());
                Admin kafka = cluster.admin();
                StreamsApp stays = StreamsApp.start(StreamsApp.Setup.of(proxy.bootstrap(), APPLICATION));
                StreamsAppProcess killed = StreamsAppProcess.start(
                        KafkaArtifacts.V4_3,
                        proxy.bootstrap(),
                        APPLICATION,
                        Map.of("client.id", "victim"),
                        directory.resolve("app.log"))) {
            Set<String> tasksOfLeaver;
            Instant closing;
            try (StreamsApp leaver = StreamsApp.start(stays.setup().withSetting("client.id", "leaver"))) {
                tasksOfLeaver = awaitSettledTasks(kafka, 3, "leaver");
                closing = Instant.now();
            }
            Instant closed = Instant.now();
            JsonNode left = awaitRebalance("left");
            assertThat(left.path("text").asText()).isEqualTo("leaver left.");
            assertTimes(times(left, "from"), tasksOfLeaver, closing, closed.plus(IN_FLIGHT));
            assertTimes(
                    times(left, "to"),
                    tasksOfLeaver,
                    Collections.min(times(left, "from").values()).plusMillis(1),
                    Instant.now());

            // The tasks stand still from the last heartbeat on, and not only from the end of the session.
            Set<String> tasksOfVictim = awaitSettledTasks(kafka, 2, "victim");
            killed.jvm().kill9();
            Instant dead = Instant.now();
            Instant stillMember = awaitRemoval(kafka);
            JsonNode timedOut = awaitRebalance("timed_out");
            assertThat(timedOut.path("text").asText()).startsWith("victim disappeared.");
            assertTimes(times(timedOut, "from"), tasksOfVictim, closing, dead.plus(IN_FLIGHT));
            assertTimes(times(timedOut, "to"), tasksOfVictim, stillMember, Instant.now());
            Awaitility.await()
                    .atMost(AWAIT_TIMEOUT)
                    .until(() -> shown.details()
                            .path("problems")
                            .findValuesAsText("kind")
                            .equals(List.of("member_removed")));
            awaitSameAsBroker(kafka, 1);

            stays.produce(100);
            Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> shown.details().has("lag"));
            JsonNode top = MAPPER.readTree(Command.named("top")
                    .orElseThrow()
                    .run(List.of("--once", "--format", "json", "--admin", "http://" + shown.admin()), Map.of()));
            JsonNode application = top.at("/applications/0");
            assertThat(application.path("application").asText()).isEqualTo(APPLICATION);
            assertThat(application.at("/tasks/total").asInt()).isEqualTo(8);
            assertThat(application.path("problems").findValuesAsText("kind")).isSubsetOf("member_removed");

            Awaitility.await()
                    .atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(shown.exported())
                            .contains("topoxy_application_lag_records{", "topoxy_application_input_records_per_second{")
                            .doesNotContain("StreamThread", "topoxy_application_dropped_records_per_minute{"));
            assertThat(shown.details().path("noMetrics").asText()).contains("#metrics-of-stream-threads");
            assertThat(shown.details().findValues("dropped")).isEmpty();
            assertThat(Command.named("explain")
                            .orElseThrow()
                            .run(List.of(APPLICATION, "--admin", "http://" + shown.admin()), Map.of()))
                    .containsOnlyOnce("telemetry.accept.rocksdb.crash.risk");

            proxy.restart();
            awaitSameAsBroker(kafka, 1);
            Awaitility.await()
                    .atMost(AWAIT_TIMEOUT)
                    .until(() -> shown.details().at("/instances/total").asInt() == 1);
        }
    }
}
