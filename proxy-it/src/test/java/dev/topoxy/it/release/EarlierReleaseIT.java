package dev.topoxy.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.Coordinators;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.broker.TestPluginJar;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ShownApplication;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * A proxy of the last release and one of this build share a {@code kafka} store or a plugin, as they do during an
 * upgrade. It only runs if {@value #EARLIER} is the absolute path of the unpacked distribution of that release, which
 * {@code .ci/build-last-release} prints.
 */
@EnabledIfSystemProperty(named = EarlierReleaseIT.EARLIER, matches = ".+")
class EarlierReleaseIT {

    static final String EARLIER = "topoxy.earlier.distribution";
    private static final String PLUGINS = "dev.topoxy.productplugin.SharedPlugins";
    private static final String KAFKA_STORE =
            "group.streams.topology.description.class: kafka, plugin.config: {topic: upgrade-topologies, fleet.topic: upgrade-fleet}";

    /** Makes this build request the metrics that 0.9.0 requests by default. */
    private static final String SAME_METRICS = "accept.rocksdb.crash.risk: true";

    /** An application, as shown by the proxy that it uses and by the other one. */
    private record Running(StreamsApp app, ShownApplication atOwnProxy, ShownApplication atOtherProxy) {

        String name() {
            return app.setup().applicationId();
        }
    }

    @TempDir
    Path directory;

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final int earlierAdmin = FreePorts.one();
    private final int currentAdmin = FreePorts.one();
    private final List<Running> applications = new ArrayList<>();

    @Test
    void each_proxy_shows_the_applications_of_the_other() throws Exception {
        Coordinators.awaitReady(cluster);
        try (ProxyProcess earlier =
                        startProxy(Optional.of(Path.of(System.getProperty(EARLIER))), earlierAdmin, KAFKA_STORE);
                ProxyProcess current = startProxy(Optional.empty(), currentAdmin, KAFKA_STORE, SAME_METRICS)) {
            try {
                for (String protocol : List.of("streams", "classic")) {
                    startApplication("upgrade-earlier-" + protocol, protocol, earlier, earlierAdmin, currentAdmin);
                    startApplication("upgrade-current-" + protocol, protocol, current, currentAdmin, earlierAdmin);
                }
                for (Running each : applications) {
                    each.app.awaitRunning();
                    each.app.produce(10);
                }
                for (Running each : applications) {
                    await(each.name(), () -> assertShownAlike(each));
                }
            } finally {
                applications.forEach(each -> each.app.close());
            }
            for (ProxyProcess proxy : List.of(earlier, current)) {
                proxy.stop();
            }
            for (int admin : List.of(earlierAdmin, currentAdmin)) {
                assertThat(Files.readAllLines(log(admin)))
                        .noneMatch(line -> line.contains(" ERROR ") || line.contains("Ignored "));
            }
        }
    }

    @Test
    void the_default_store_of_a_gateway_opens_after_an_upgrade_in_place() throws Exception {
        String group = "upgrade-default";
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        List<String> options = List.of("--bootstrap-servers=" + cluster.bootstrap(), "--listen=" + listen);
        cluster.createTopics(1, group);
        Coordinators.awaitReady(cluster);
        ProxyProcess.install(Path.of(System.getProperty(EARLIER)), directory);
        try (ProxyProcess proxy = ProxyProcess.start(
                Optional.of(directory), options, Map.of("TOPOXY_TOPOLOGY_PLUGIN", ""), listen, log(currentAdmin))) {
            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                RawMember member = RawMember.of(client, group, "member");
                obey(member, member.join(group), "v1");
                await("the description", () -> {
                    obey(member, member.confirm(List.of()), "v1");
                    assertThat(String.valueOf(client.describeGroup(group).topologyDescription()))
                            .contains("v1");
                });
                member.leave();
            }

            proxy.stop();
            ProxyProcess.install(Workspace.distribution(), directory);
            proxy.restart();

            try (RawClient client = RawClient.connect(proxy.bootstrap())) {
                assertThat(String.valueOf(client.describeGroup(group).topologyDescription()))
                        .contains("v1");
            }
        }
    }

    @Test
    void both_serve_one_group_with_a_plugin_that_was_compiled_against_the_earlier_release() throws Exception {
        Path build = Path.of(System.getProperty(EARLIER));
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        try (Stream<Path> jars = Files.list(build.resolve("lib"))) {
            String classPath = jars.map(Path::toString)
                    .filter(jar -> jar.endsWith(".jar"))
                    .collect(Collectors.joining(File.pathSeparator));
            TestPluginJar.built(PLUGINS, plugins.resolve("shared.jar"), classPath);
        }
        String store =
                "group.streams.topology.description.class: '%s$ByGroup', plugins.directory: %s, plugin.config: {directory: %s}"
                        .formatted(PLUGINS, plugins, Files.createDirectory(directory.resolve("descriptions")));
        String group = "upgrade-plugin";
        cluster.createTopics(1, group);
        Coordinators.awaitReady(cluster);
        try (ProxyProcess earlier = startProxy(Optional.of(build), earlierAdmin, store);
                ProxyProcess current = startProxy(Optional.empty(), currentAdmin, store);
                RawClient atEarlier = RawClient.connect(earlier.bootstrap());
                RawClient atCurrent = RawClient.connect(current.bootstrap())) {
            RawMember first = RawMember.of(atEarlier, group, "first");
            RawMember second = RawMember.of(atCurrent, group, "second");
            RawMember canary = RawMember.of(atEarlier, group, "canary");
            obey(first, first.join(group), "v1");
            obey(second, second.join(group), "v1");
            obey(canary, canary.join(group), "v2");
            assertThat(atCurrent.describeGroup(group).topologyDescription().toString())
                    .contains("v2");

            canary.leave();

            await("the description of the running version", () -> {
                obey(first, first.confirm(List.of()), "v1");
                obey(second, second.confirm(List.of()), "v1");
                for (RawClient client : List.of(atEarlier, atCurrent)) {
                    assertThat(client.describeGroup(group).topologyDescription().toString())
                            .contains("v1");
                }
            });
        }
    }

    @Test
    void both_write_the_history_of_one_group_whose_versions_return() throws Exception {
        String group = "upgrade-returns";
        cluster.createTopics(1, group);
        Coordinators.awaitReady(cluster);
        var atEarlier = new ShownApplication(earlierAdmin, group);
        var atCurrent = new ShownApplication(currentAdmin, group);
        try (ProxyProcess earlier =
                        startProxy(Optional.of(Path.of(System.getProperty(EARLIER))), earlierAdmin, KAFKA_STORE);
                ProxyProcess current = startProxy(Optional.empty(), currentAdmin, KAFKA_STORE);
                RawClient viaEarlier = RawClient.connect(earlier.bootstrap());
                RawClient viaCurrent = RawClient.connect(current.bootstrap())) {
            List<String> starts = List.of("v1", "v2", "v3", "v2", "v3", "v1");
            for (int i = 0; i < starts.size(); i++) {
                String version = starts.get(i);
                RawMember member = RawMember.of(i % 2 == 0 ? viaEarlier : viaCurrent, group, "member-" + i);
                obey(member, member.join(group), version);
                await(version + " at both proxies", () -> {
                    obey(member, member.confirm(List.of()), version);
                    for (RawClient client : List.of(viaEarlier, viaCurrent)) {
                        assertThat(client.describeGroup(group)
                                        .topologyDescription()
                                        .toString())
                                .contains(version);
                    }
                    assertThat(versions(atEarlier)).isEqualTo(versions(atCurrent));
                });
            }

            assertThat(atCurrent.group("/history").findValuesAsText("number")).containsExactly("1", "3", "2");
        }
    }

    @Test
    void a_withdrawn_topology_is_gone_at_both_and_stays_so_when_the_earlier_one_writes() throws Exception {
        String name = "upgrade-withdrawn";
        Coordinators.awaitReady(cluster);
        try (ProxyProcess earlier =
                        startProxy(Optional.of(Path.of(System.getProperty(EARLIER))), earlierAdmin, KAFKA_STORE);
                ProxyProcess current = startProxy(Optional.empty(), currentAdmin, KAFKA_STORE)) {
            startApplication(name, "classic", earlier, earlierAdmin, currentAdmin);
            Running running = applications.get(0);
            String input = running.app.setup().topics().orders();
            try {
                awaitSteps(running, "observed");
                publish(earlierAdmin, name, input, "wrong");
                awaitSteps(running, "wrong");
                String wrong = versions(running.atOwnProxy).at("/0/digest").asText();
                publish(currentAdmin, name, input, "right");
                awaitSteps(running, "right", "wrong");

                command("withdraw-topology", currentAdmin, name, "--digest=" + wrong);
                awaitSteps(running, "right");

                publish(earlierAdmin, name, input, "next");
                awaitSteps(running, "next", "right");
                assertThat(running.atOwnProxy.group("/history").toString()).doesNotContain(wrong);

                String mistyped = name + "-mistyped";
                var atEarlier = new ShownApplication(earlierAdmin, mistyped);
                publish(currentAdmin, mistyped, input, "wrong");
                await("the mistyped id", () -> assertThat(versions(atEarlier)).hasSize(1));
                String digest = versions(atEarlier).at("/0/digest").asText();
                command("withdraw-topology", currentAdmin, mistyped, "--digest=" + digest);
                await(
                        "its end",
                        () -> assertThat(atEarlier.group("").path("status").asInt())
                                .isEqualTo(404));
            } finally {
                running.app.close();
            }
            current.stop();
            try (ProxyProcess restarted = startProxy(Optional.empty(), currentAdmin, KAFKA_STORE)) {
                awaitSteps(running, "next", "right");
            }
        }
    }

    private void publish(int admin, String group, String input, String step) throws Exception {
        // The clients report these two steps, so a description without them would not match.
        String source = "KSTREAM-SOURCE-0000000000";
        var topology = new Topology()
                .addSource(source, input)
                .addSink("KSTREAM-SINK-0000000001", group + "-copies", source)
                .addSink(step, group + "-copies", source);
        Path file = Files.writeString(
                directory.resolve(step + ".txt"), topology.describe().toString());
        command("publish-topology", admin, group, "--running", "--topology=" + file);
    }

    private static void command(String name, int admin, String... options) throws CommandException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--admin=http://127.0.0.1:" + admin);
        Command.named(name).orElseThrow().run(arguments, Map.of());
    }

    /** Waits until both proxies have versions with these steps, newest first. A version without one is "observed". */
    private static void awaitSteps(Running application, String... steps) {
        await(String.join(", ", steps), () -> {
            for (ShownApplication shown : List.of(application.atOwnProxy, application.atOtherProxy)) {
                assertThat(versions(shown)).hasSize(steps.length);
                for (int i = 0; i < steps.length; i++) {
                    JsonNode version = versions(shown).get(i);
                    assertThat(version.path("origin").asText()
                                    + shown.group("/topology?version=" + version.path("number")))
                            .contains(steps[i]);
                }
            }
        });
    }

    private static void obey(RawMember member, StreamsGroupHeartbeatResponseData response, String version)
            throws IOException {
        if (response.topologyDescriptionRequired()) {
            var description = RawMember.describing(member.group());
            description.subtopologies().get(0).nodes().get(0).setName(version);
            member.push(description);
        }
    }

    private static void assertShownAlike(Running application) throws Exception {
        ShownApplication own = application.atOwnProxy;
        ShownApplication other = application.atOtherProxy;
        JsonNode details = other.details();

        assertThat(details.path("status").asText()).as(details.toString()).isEqualTo("healthy");
        assertThat(details.path("protocol")).isEqualTo(own.details().path("protocol"));
        assertThat(details.path("lag").asLong(-1)).isZero();
        assertThat(details.path("topics").findValuesAsText("topic"))
                .contains(application.app.setup().topics().orders());
        assertThat(details.has("noMetrics")).isEqualTo(own.details().has("noMetrics"));
        assertThat(details.has("recordsInPerSecond")).isTrue();
        assertThat(other.members()).isEqualTo(own.members());
        assertThat(other.members().values())
                .singleElement()
                .satisfies(tasks -> assertThat(tasks).containsExactly("0_0"));
        assertThat(versions(other)).isNotEmpty().isEqualTo(versions(own));
        assertThat(other.cluster("/applications/" + application.name() + "/timeline")
                        .findValuesAsText("type"))
                .contains("joined", "version");
    }

    private static JsonNode versions(ShownApplication application) throws Exception {
        return application.group("/history").path("versions");
    }

    private ProxyProcess startProxy(Optional<Path> build, int admin, String store) throws IOException {
        return startProxy(build, admin, store, "");
    }

    private ProxyProcess startProxy(Optional<Path> build, int admin, String store, String telemetry)
            throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(directory.resolve(admin + ".yaml"), """
                admin: {listen: 127.0.0.1:%d, publish: anyone}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    topology.description: {%s}
                    telemetry: {interval.ms: 5000, %s}
                """.formatted(
                        admin, cluster.bootstrap(), listen, store, telemetry));
        Files.deleteIfExists(log(admin));
        return ProxyProcess.start(build, List.of("--config", config.toString()), Map.of(), listen, log(admin));
    }

    private static Path log(int admin) {
        return Workspace.target("logs").resolve("earlier-release-" + admin + ".log");
    }

    private void startApplication(String name, String protocol, ProxyProcess proxy, int ownAdmin, int otherAdmin) {
        StreamsApp.Setup setup = StreamsApp.Setup.of(proxy.bootstrap(), name)
                .withSetting("group.protocol", protocol)
                .withSetting("commit.interval.ms", "1000")
                .withTopology(topics -> {
                    var builder = new StreamsBuilder();
                    builder.stream(topics.orders(), Consumed.with(Serdes.String(), Serdes.String()))
                            .to(name + "-copies", Produced.with(Serdes.String(), Serdes.String()));
                    return builder.build();
                });
        cluster.createTopics(1, setup.topics().orders(), name + "-copies");
        applications.add(new Running(
                StreamsApp.startWithoutWaiting(setup),
                new ShownApplication(ownAdmin, name),
                new ShownApplication(otherAdmin, name)));
    }

    private static void await(String what, ThrowingRunnable assertion) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertion);
    }
}
