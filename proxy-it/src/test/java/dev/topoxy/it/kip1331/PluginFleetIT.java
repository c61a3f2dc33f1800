package dev.topoxy.it.kip1331;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.it.kip1331.PluginFleet.Setup;
import dev.topoxy.testkit.broker.FastHeartbeatBroker;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that three proxies behave as one coordinator, with each kind of plugin and with the {@code kafka} store. The system
 * property {@code topoxy.seed} chooses another order of the events, and other proxies for them.
 */
class PluginFleetIT {

    private static final long SEED = Long.getLong("topoxy.seed", 76);

    private enum Event {
        ROLLING_UPDATE,
        STOP_AND_START,
        ROLLBACK,
        ABORTED_CANARY,
        OTHER_TOPICS,
        LOST_JOIN_RESPONSE,
        LOST_REQUEST,
        PROXY_RESTARTS,
        MOVE_FOR_LONGER_THAN_THE_EXPIRY
    }

    private static KafkaCluster cluster;
    private static PluginFleet fleet;

    private final Random random = new Random(SEED);
    private final List<Event> past = new ArrayList<>();
    private final Map<Setup, FleetMember> running = new EnumMap<>(Setup.class);

    /** The versions that have run since the group was created. The last one is running. */
    private final List<String> versions = new ArrayList<>();

    private String topic = FastHeartbeatBroker.INPUT;
    private int proxy;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = FastHeartbeatBroker.prepared(SharedBrokers.of(KafkaArtifacts.V4_3));
        fleet = new PluginFleet(cluster, directory);
    }

    @AfterAll
    static void stop() {
        fleet.close();
    }

    @Test
    void all_proxies_give_the_same_right_answer_after_each_event() throws Exception {
        List<Event> events = new ArrayList<>(List.of(Event.values()));
        events.addAll(List.of(Event.ROLLING_UPDATE, Event.ROLLBACK, Event.OTHER_TOPICS, Event.LOST_REQUEST));
        Collections.shuffle(events, random);
        events.add(0, Event.STOP_AND_START);
        for (Event event : events) {
            past.add(event);
            happen(event);
            patiently().untilAsserted(this::assertAnswers);
        }

        stopApplications();
        patiently().untilAsserted(() -> {
            for (Setup setup : List.of(Setup.BASE_CLASS, Setup.BASE_CLASS_WITH_COPY, Setup.KAFKA_STORE)) {
                assertThat(fleet.answers(setup, setup.cluster()))
                        .as("%s after the expiry", setup)
                        .containsOnly(PluginFleet.NOT_STORED);
            }
        });
    }

    private void happen(Event event) throws Exception {
        String next = "version-" + past.size();
        int left = proxy;
        proxy = (proxy + 1 + random.nextInt(PluginFleet.SIZE - 1)) % PluginFleet.SIZE;
        switch (event) {
            case ROLLING_UPDATE -> deploy(next, FleetMember::join);
            case ROLLBACK -> deploy(versions.get(Math.max(0, versions.size() - 2)), FleetMember::join);
            case ABORTED_CANARY -> {
                for (Setup setup : Setup.values()) {
                    var canary = new FleetMember(fleet, setup, proxy, next, topic);
                    canary.join();
                    canary.leave();
                }
                proxy = left;
            }
            case LOST_JOIN_RESPONSE -> deploy(next, member -> member.joinTwice(proxy));
            case LOST_REQUEST -> deploy(next, member -> member.joinWithoutPush(proxy));
            case STOP_AND_START -> {
                stopApplications();
                deploy(next, FleetMember::join);
            }
            case OTHER_TOPICS -> {
                stopApplications();
                try (Admin admin = cluster.admin()) {
                    admin.deleteStreamsGroups(Stream.of(Setup.values())
                                    .map(Setup::cluster)
                                    .toList())
                            .all()
                            .get();
                }
                topic = topic.equals(FastHeartbeatBroker.INPUT)
                        ? FastHeartbeatBroker.OTHER_INPUT
                        : FastHeartbeatBroker.INPUT;
                versions.clear();
                deploy(next, FleetMember::join);
            }
            case PROXY_RESTARTS -> {
                move();
                CompletableFuture<Void> restart = CompletableFuture.runAsync(fleet.proxy(left)::restart);
                patiently().until(() -> heartbeats() && restart.isDone());
                restart.join();
            }
            case MOVE_FOR_LONGER_THAN_THE_EXPIRY -> {
                Path expired = fleet.files(Setup.BASE_CLASS).resolve(Setup.BASE_CLASS.cluster() + ".expired");
                Files.deleteIfExists(expired);
                move();
                patiently().during(PluginFleet.PLUGIN_EXPIRY.multipliedBy(2)).until(this::heartbeats);
                assertThat(expired).as("expiry of a running application").doesNotExist();
            }
        }
    }

    private interface Start {
        void of(FleetMember member) throws IOException;
    }

    /** Starts an instance beside the running one, and then stops that. */
    private void deploy(String version, Start start) throws IOException {
        versions.add(version);
        for (Setup setup : Setup.values()) {
            var member = new FleetMember(fleet, setup, proxy, version, topic);
            start.of(member);
            FleetMember previous = running.put(setup, member);
            if (previous != null) {
                previous.leave();
            }
        }
    }

    private void stopApplications() throws IOException {
        for (FleetMember member : running.values()) {
            member.leave();
        }
        running.clear();
    }

    private void move() throws IOException {
        for (FleetMember member : running.values()) {
            member.connectTo(proxy);
        }
    }

    private boolean heartbeats() throws IOException {
        for (FleetMember member : running.values()) {
            member.heartbeat();
        }
        return true;
    }

    /** A plugin without the base class may keep any version with the current topics, as it would in a broker. */
    private void assertAnswers() throws Exception {
        heartbeats();
        for (Setup setup : Setup.values()) {
            List<String> answers = fleet.answers(setup, setup.cluster());
            String situation = "%s with seed %d after %s".formatted(setup, SEED, past);
            assertThat(answers)
                    .as(situation)
                    .containsOnly(setup.keepsNewest() ? versions.get(versions.size() - 1) : answers.get(0))
                    .isSubsetOf(versions);
            for (int each = 0; setup.hasCopy && each < PluginFleet.SIZE; each++) {
                assertThat(fleet.shown(setup, setup.cluster(), each))
                        .as("the copy of " + situation)
                        .contains(answers.get(0) + " ");
            }
        }
    }

    @Test
    void real_applications_are_described_by_all_proxies_through_a_deployment_a_rollback_and_an_upgrade()
            throws Exception {
        StreamsApp.Setup application = application(0, 1);
        cluster.createTopics(
                1, application.topics().orders() + "-0", application.topics().totals());
        try (StreamsApp first = StreamsApp.start(application)) {
            awaitSteps(first, 1);
        }
        try (StreamsApp second = StreamsApp.start(application(1, 2))) {
            awaitSteps(second, 2);
        }
        try (StreamsApp rolledBack = StreamsApp.start(application(0, 1))) {
            awaitSteps(rolledBack, 1);

            // Release 0.2.0 has stored a redeployed application under an id that only one process knew.
            Path stored = fleet.files(Setup.BASE_CLASS).resolve(application.applicationId());
            Files.write(stored, List.of(Uuid.randomUuid().toString(), "unreachable"));
            fleet.proxy(0).restart();

            awaitSteps(rolledBack, 1);
        }
    }

    private static StreamsApp.Setup application(int behindProxy, int steps) {
        return StreamsApp.Setup.of(fleet.address(Setup.BASE_CLASS, behindProxy), "fleet-of-plugins")
                .withTopology(topics -> Topologies.wide(topics, 1, steps));
    }

    private static void awaitSteps(StreamsApp app, int steps) {
        patiently()
                .untilAsserted(() -> assertThat(
                                fleet.answers(Setup.BASE_CLASS, app.setup().applicationId()))
                        .allMatch(nodes -> nodes.contains("copy-0-step-" + (steps - 1))
                                && !nodes.contains("copy-0-step-" + steps)));
        assertThat(app.failure()).isEmpty();
    }

    /** A plugin for Kafka 4.4 and a copy have a fixed backoff of half a minute. */
    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(3)).pollInSameThread().pollInterval(Duration.ofMillis(500));
    }
}
