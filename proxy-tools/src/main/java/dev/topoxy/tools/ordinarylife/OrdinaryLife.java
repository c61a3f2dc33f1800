package dev.topoxy.tools.ordinarylife;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.ThreeBrokers;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.incident.IncidentStage;
import dev.topoxy.testkit.incident.Instance;
import dev.topoxy.testkit.incident.Instance.OnFailure;
import dev.topoxy.testkit.incident.LiveWatch;
import dev.topoxy.testkit.incident.Scene;
import dev.topoxy.testkit.incident.Setup;
import dev.topoxy.testkit.incident.Setup.Route;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/** Runs healthy applications through all that happens on an ordinary day, and collects the alarms that Topoxy raises. */
public final class OrdinaryLife implements AutoCloseable {

    private static final String USAGE = "usage: scripts/run ordinary-life [--minutes N] [--beside DISTRIBUTION]";
    private static final ClusterSpec CLUSTER =
            ClusterSpec.of(KafkaArtifacts.V4_3).withNodes(0, 1, 2);

    /** The start of the names of all applications. */
    public static final String PREFIX = "ordinary-";

    private static final Duration PAUSE = Duration.ofSeconds(60);

    /** Time after each event. */
    private static final Duration CALM = Duration.ofSeconds(45);

    private interface Action {
        void run() throws Exception;
    }

    private record Event(String name, Action action) {}

    private final Optional<FakeClock> clock;
    private final IncidentStage stage;
    private final List<Scene> scenes = new ArrayList<>();

    /** The applications with several instances. */
    private final List<Scene> fleets = new ArrayList<>();

    /** The first sighting of each alarm, by application, kind and start. */
    private final Map<String, String> alarms = new ConcurrentHashMap<>();

    private Setup steady = STREAMS.times(3);
    private int round;

    /** Starts the cluster. Logs and what the API shows go to the directory. */
    private OrdinaryLife(Path directory, Optional<FakeClock> clock) {
        this.clock = clock;
        stage = new IncidentStage(CLUSTER, clock.map(FakeClock::environment).orElse(Map.of()), directory);
    }

    public static void main(String[] args) throws Exception {
        Map<String, String> options = new HashMap<>();
        for (int i = 0; i < args.length; i += 2) {
            options.put(args[i], i + 1 < args.length ? args[i + 1] : "");
        }
        String minutes = Objects.requireNonNullElse(options.remove("--minutes"), "30");
        Optional<Path> beside = Optional.ofNullable(options.remove("--beside")).map(Path::of);
        if (!options.isEmpty()
                || !minutes.matches("\\d{1,5}")
                || beside.filter(home -> !Files.isExecutable(home.resolve("bin/topoxy")))
                        .isPresent()) {

            System.err.println(USAGE);
            System.exit(2);
        }
        List<String> alarms;
        Path directory = Workspace.target("ordinary-life");
        try (OrdinaryLife life = new OrdinaryLife(directory, FakeClock.create(directory))) {
            beside.ifPresent(life::mixWith);
            alarms = life.live(Duration.ofMinutes(Long.parseLong(minutes)));
        }
        print(alarms.isEmpty() ? "PASSED: no alarm" : "FAILED:\n" + String.join("\n", alarms));
        System.exit(alarms.isEmpty() ? 0 : 1);
    }

    /** Records each event once, except for those that only concern the proxy. Replays can add those. */
    public static void record(Path directory) throws Exception {
        try (OrdinaryLife life = new OrdinaryLife(directory, Optional.empty())) {
            life.stage.startRecording();
            life.startApplications();
            life.play(life.recordedEvents(), Duration.ZERO);
        }
    }

    /** Spreads the applications of both protocols over a sidecar of this build and one of another release. */
    private void mixWith(Path distribution) {
        stage.mixWith(distribution);
        steady = steady.sidecars();
    }

    /** Lets each event happen at least once, and returns the alarms. */
    private List<String> live(Duration time) throws Exception {
        startApplications();
        scenes.forEach(this::lookForAlarms);
        List<Event> events = new ArrayList<>(List.of(
                new Event("the clock of the proxy jumps", this::jumpClock),
                new Event("the proxy is paused", this::pauseProxy)));
        events.addAll(recordedEvents());
        play(events, time);
        return alarms.values().stream().sorted().toList();
    }

    private List<Event> recordedEvents() {
        return List.of(
                new Event("leaders move", this::moveLeaders),
                new Event("a broker restarts", () -> stage.cluster.restart(stage.cluster.broker(round % 3))),
                new Event("rolling restarts", this::restartInstances),
                new Event(
                        "scaling up", () -> fleets.forEach(scene -> spare(scene).start())),
                new Event(
                        "scaling down",
                        () -> fleets.forEach(scene -> spare(scene).stop())),
                new Event(
                        "the proxy restarts",
                        () -> restart(stage.proxies(Route.PROXY).get(0))),
                new Event(
                        "a sidecar restarts",
                        () -> restart(stage.proxies(Route.SIDECARS).get(round % 2))));
    }

    /** Repeats the events for some time. In the end, all applications must be healthy. */
    private void play(List<Event> events, Duration time) throws Exception {
        Instant end = Instant.now().plus(time);
        for (int step = 0; step < events.size() || Instant.now().isBefore(end); step++) {
            round = step / events.size();
            Event event = events.get(step % events.size());
            print(event.name());
            scenes.forEach(scene -> scene.watch.note(event.name()));
            event.action().run();
            Scene.take(CALM);
        }
        for (Scene scene : scenes) {
            scene.awaitProgress();
            scene.watch.awaitHealthy();
            scene.watch.finish();
        }
    }

    private void startApplications() throws IOException {
        fleets.add(scene("steady", steady));
        fleets.add(scene("transactional", CLASSIC.exactlyOnce().times(3).sidecars()));
        for (Scene scene : fleets) {
            // The broker waits for a closed member of the classic protocol for this long.
            scene.settings.put("session.timeout.ms", 20_000);
            scene.feed(12);
            scene.start(scene.aggregating());
        }

        Scene bursty = scene("bursty", CLASSIC);
        bursty.settings.put("commit.interval.ms", 30_000);

        bursty.start(bursty.copying(value -> Scene.take(Duration.ofMillis(10))));

        Scene idle = scene("idle", STREAMS.exactlyOnce());
        idle.burst(10);
        idle.start(idle.copying());

        Scene plain = scene("plain", CLASSIC);
        plain.feed(4);
        plain.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = plain.consumer()) {
                while (true) {
                    consumer.poll(Duration.ofSeconds(1));
                }
            }
        });
        scenes.forEach(Scene::awaitRunning);
        Scene.take(CALM);
        scenes.forEach(scene -> scene.watch.awaitHealthy());
        var unused = bursty.every(Duration.ofSeconds(100), () -> bursty.burst(2_000));
    }

    private Scene scene(String name, Setup setup) throws IOException {
        Scene scene = new Scene(stage, PREFIX + name, setup);
        scene.onFailure = OnFailure.RESTART;
        scenes.add(scene);
        return scene;
    }

    private void lookForAlarms(Scene scene) {
        scene.keepRunning(() -> {
            stage.proxies(scene.setup.route()).stream()
                    .skip(1)
                    .forEach(proxy -> collectAlarms(scene.name, proxy.api().details(scene.name)));
            collectAlarms(scene.name, scene.watch.look());
            Scene.take(Duration.ofSeconds(3));
        });
    }

    private void collectAlarms(String application, JsonNode details) {
        JsonNode problem = details.at("/problems/0");
        String alarm = application + ": " + problem;
        if (LiveWatch.isAlarm(details)
                && alarms.putIfAbsent(application + problem.path("kind") + problem.path("since"), alarm) == null) {
            print("ALARM " + alarm);
        }
    }

    private void jumpClock() throws IOException {
        if (clock.isEmpty()) {
            print("skipped, because libfaketime is not installed");
            return;
        }
        Duration offset = Duration.ofHours(round % 2 == 0 ? 2 : -1);
        clock.get().setOffset(offset);
        Scene behindProxy = scenes.stream()
                .filter(scene -> scene.setup.route() == Route.PROXY)
                .findFirst()
                .orElseThrow();
        Instant earliest = Instant.now().plus(offset).minusSeconds(1);
        Awaitility.await()
                .atMost(Scene.PATIENCE)
                .untilAsserted(() -> assertThat(Instant.parse(
                                behindProxy.watch.look().path("time").asText(Instant.EPOCH.toString())))
                        .isBetween(earliest, earliest.plus(Scene.PATIENCE)));
    }

    private void pauseProxy() {
        ChildJvm proxy = stage.proxies(Route.PROXY).get(0).process().jvm();
        proxy.suspend();
        Scene.take(PAUSE);
        proxy.resume();
    }

    private void restart(Proxy proxy) {
        Instant stopped = Instant.now();
        proxy.process().restart();
        scenes.forEach(scene -> scene.restarted(proxy, stopped));
    }

    private void moveLeaders() throws Exception {
        for (Scene scene : scenes) {
            TopicPartition partition = new TopicPartition(scene.input, 0);
            List<Integer> replicas = new ArrayList<>(CLUSTER.nodeIds());
            Collections.rotate(replicas, -(ThreeBrokers.leader(stage.admin, partition) + 1));
            ThreeBrokers.moveLeader(stage.admin, partition, replicas);
        }
    }

    private void restartInstances() {
        for (int i = 0; i < 3; i++) {
            for (Scene scene : fleets) {
                scene.instances.get(i).start();
            }
            Scene.take(Duration.ofSeconds(5));
        }
    }

    /** Returns the fourth instance of an application. */
    private static Instance spare(Scene scene) {
        return scene.instances.size() > 3 ? scene.instances.get(3) : scene.prepare(scene.aggregating());
    }

    private static void print(String line) {
        System.out.println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }

    @Override
    public void close() throws IOException {
        try (stage) {
            for (Scene scene : scenes) {
                scene.close();
            }
        }
    }
}
