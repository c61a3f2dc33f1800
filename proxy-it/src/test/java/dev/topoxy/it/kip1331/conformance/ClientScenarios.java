package dev.topoxy.it.kip1331.conformance;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.streams.StreamsApp;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.awaitility.Awaitility;

/**
 * Streams applications, Kafka's Admin client, and Kafka's command line tool. The output of the tool must be identical.
 */
final class ClientScenarios {

    private static final int WIDTH = 5;
    private static final int DEPTH = 98;

    private ClientScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("client-orders-application", ClientScenarios::ordersApplication),
                application("client-application-of-500-nodes", topics -> Topologies.wide(topics, WIDTH, DEPTH)),
                application("client-application-with-a-chosen-sink", ClientScenarios::dynamicSink),
                new Scenario("client-application-whose-description-is-refused", run -> {
                    String group = run.group("fail-permanent-");
                    try (StreamsApp app = start(run, group, Topologies::orders);
                            Admin admin = run.target().admin()) {
                        StreamsGroupDescription seen = await(admin, app, ClientScenarios::isStable);
                        run.expect(StreamsGroupTopologyDescriptionStatus.NOT_STORED, seen.topologyDescriptionStatus());
                    }
                }),
                new Scenario(
                        "client-tool-on-unknown-group",
                        run -> tool(run, "--describe", "--topology", "--group", run.group())));
    }

    private static void ordersApplication(ScenarioRun run) throws Exception {
        String group = run.group();
        try (Admin admin = run.target().admin()) {
            try (StreamsApp app = start(run, group, Topologies::orders)) {
                StreamsGroupDescription seen = awaitDescribed(admin, app);
                run.record("admin", seen.topologyDescription().toString());
                run.record("admin status", seen.topologyDescriptionStatus().toString());
                GroupDescriptions.expectForApplication(GroupDescriptions.AVAILABLE, run, group);
                tool(run, "--describe", "--topology", "--group", group);
            }
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> NativeTopology.describe(admin, group).groupState() == GroupState.EMPTY);
            tool(run, "--describe", "--topology", "--group", group);
            admin.deleteStreamsGroups(List.of(group)).all().get(30, TimeUnit.SECONDS);
            GroupDescriptions.of(run, group);
        }
    }

    /** Describes the application with a raw request and with the Admin client. */
    private static Scenario application(String name, Function<Topologies.Topics, Topology> topology) {
        return new Scenario(name, run -> {
            try (StreamsApp app = start(run, run.group(), topology);
                    Admin admin = run.target().admin()) {
                run.record(
                        "admin",
                        awaitDescribed(admin, app).topologyDescription().toString());
                GroupDescriptions.expectForApplication(GroupDescriptions.AVAILABLE, run, run.group());
            }
        });
    }

    private static StreamsApp start(ScenarioRun run, String group, Function<Topologies.Topics, Topology> topology) {
        StreamsApp.Setup setup =
                StreamsApp.Setup.of(run.target().bootstrap(), group).withTopology(topology);
        run.target()
                .cluster()
                .createTopics(
                        1,
                        Stream.concat(
                                        setup.topics().all().stream(),
                                        IntStream.range(0, WIDTH)
                                                .mapToObj(i -> setup.topics().orders() + "-" + i))
                                .toArray(String[]::new));
        return StreamsApp.start(setup);
    }

    private static boolean isStable(StreamsGroupDescription seen) {
        return seen.groupState() == GroupState.STABLE;
    }

    /** A group can be stable before its member has pushed the description. */
    private static StreamsGroupDescription awaitDescribed(Admin admin, StreamsApp app) {
        return await(
                admin, app, seen -> isStable(seen) && seen.topologyDescription().isPresent());
    }

    private static StreamsGroupDescription await(
            Admin admin, StreamsApp app, Predicate<StreamsGroupDescription> condition) {
        String group = app.setup().applicationId();
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(200))
                .until(() -> NativeTopology.describe(admin, group), condition);
    }

    private static void tool(ScenarioRun run, String... arguments) {
        String[] all = Stream.concat(
                        Stream.of("--bootstrap-server", run.target().bootstrap()), Stream.of(arguments))
                .toArray(String[]::new);
        KafkaTools.Result result = new KafkaTools(KafkaArtifacts.V4_4).run(KafkaTools.STREAMS_GROUPS, all);
        run.record("tool's exit code", Integer.toString(result.exitCode()));
        run.record("tool's output", result.out());
        run.record("tool's errors", result.err());
    }

    /** Returns a topology with a sink that chooses a topic for each record. */
    private static Topology dynamicSink(Topologies.Topics topics) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                .to((key, value, context) -> topics.totals(), Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }
}
