package dev.topoxy.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Maven;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Adds the code blocks of {@code docs/frameworks.md} to the projects in {@code src/test/frameworks}, and runs them. */
class FrameworksIT {

    private static final String GUIDE = "docs/frameworks.md";

    /** The name of a filter in both applications. Nothing on the wire shows it. */
    private static final String PROCESSOR = "has-product";

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
    private final String admin = "127.0.0.1:" + FreePorts.one();

    private Path project;
    private Shell shell;
    private ProxyProcess proxy;

    @BeforeEach
    void startProxy() throws IOException {
        Cleanup.delete(Workspace.target("frameworks"));
        project = Workspace.target("frameworks");
        proxy = ProxyProcess.inFrontOf(
                cluster.bootstrap(),
                project.resolve("topoxy.log"),
                "--admin-listen",
                admin,
                "--admin-publish",
                "anyone");
        shell = new Shell(project);
        shell.export(
                "PROJECTS", Workspace.module().resolve("src/test/frameworks").toString());
        shell.export("DISTRIBUTION", Workspace.distribution().toString());
        shell.run("mkdir bin; ln -s \"$DISTRIBUTION\"/bin/topoxy bin");
        shell.replace("127.0.0.1:19092", proxy.bootstrap());
        shell.replace("SOURCE", "target/topology.txt");
    }

    @AfterEach
    void stop() {
        shell.close();
        proxy.close();
    }

    @Test
    void a_spring_boot_application_needs_one_setting_and_stays_listed_after_a_crash() throws Exception {
        String group = "spring-orders";
        build("spring-boot", ExampleKind.SPRING_BOOT, group);
        ChildJvm application = start("target/orders-0.jar", "Started OrdersApplication");

        assertDrawnFromTheWire(group);
        await("the tasks", () -> {
            JsonNode members = get("applications/" + group).path("members");
            assertThat(members).hasSize(1);
            List<String> tasks = texts(members.path(0).path("active"));
            assertThat(tasks).containsExactly("0_0", "0_1", "1_0", "1_1");
            assertThat(Files.readAllLines(application.log()))
                    .filteredOn(line -> line.startsWith("Tasks of "))
                    .last()
                    .isEqualTo("Tasks of " + members.path(0).path("clientId").asText() + ": " + tasks);
        });
        // A gateway also lists the stopped groups that other tests have left at the shared broker.
        JsonNode lineage = get("lineage")
                .path("applications")
                .valueStream()
                .filter(each -> each.path("group").asText().equals(group))
                .findFirst()
                .orElseThrow();
        assertThat(texts(lineage.path("reads"))).containsExactly(group + ".in");
        assertThat(texts(lineage.path("writes"))).containsExactly(group + ".out");
        assertThat(get("search?query=totals").toString()).contains("\"totals\"", '"' + group + '"');
        publish(group);

        application.kill9();
        order(group);
        assertCheckFindsARenamedStore();
        await(
                "the crash",
                () -> assertThat(get("applications/" + group)
                                .at("/problems/0/kind")
                                .asText())
                        .isEqualTo("stopped"));
        assertThat(listed()).contains(group);
        assertThat(drawing(group)).contains(PROCESSOR);
    }

    @Test
    void a_quarkus_application_is_drawn_and_checked() throws Exception {
        String group = "quarkus-orders";
        build("quarkus", ExampleKind.QUARKUS, group);
        start("target/quarkus-app/quarkus-run.jar", "Installed features");

        assertDrawnFromTheWire(group);
        publish(group);
        assertCheckFindsARenamedStore();
    }

    private void build(String framework, ExampleKind blocks, String group) throws IOException {
        cluster.createTopics(2, group + ".in", group + ".out");
        order(group);
        shell.replace("--group orders", "--admin http://" + admin + " --group " + group);
        shell.run("cp -R \"$PROJECTS\"/" + framework + "/. .");
        for (Example block : blocks.examples()) {
            if (block.language().equals("java")) {
                shell.write("src/test/java/com/example/TopologyTest.java", "package com.example;\n" + block.text());
            } else {
                String settings = "src/main/resources/application.properties";
                shell.write(settings, Files.readString(project.resolve(settings)) + block.text());
            }
        }
        Maven.run(project.resolve("pom.xml"), "package", "-Dquarkus.analytics.disabled=true");
        assertThat(listed()).as("applications that the build has started").doesNotContain(group);
    }

    private ChildJvm start(String jar, String message) {
        return shell.startServer("java -Xmx192m -XX:TieredStopAtLevel=1 -Djava.io.tmpdir=target -jar " + jar, message);
    }

    private void order(String group) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            var unused = producer.send(new ProducerRecord<>(group + ".in", "customer", "tea"));
        }
    }

    private void assertDrawnFromTheWire(String group) {
        await(
                "the drawing",
                () -> assertThat(drawing(group))
                        .contains(group + ".in", "totals", group + ".out")
                        .doesNotContain(PROCESSOR));
    }

    private void publish(String group) {
        for (String command : ExampleKind.PUBLISHING.texts().stream()
                .map(shell::resolve)
                .distinct()
                .toList()) {
            assertThat(shell.run(command)).contains("shown as the running topology");
        }
        await("the complete drawing", () -> assertThat(drawing(group)).contains(PROCESSOR));
    }

    private void assertCheckFindsARenamedStore() {
        String check = Example.find(GUIDE, "check-topology");
        shell.run(check);
        shell.run("sed -i.old s/totals/counts/g target/topology.txt");
        assertThat(shell.run(check + " || echo \"exit code $?\"")).contains("LOSS", "totals", "exit code 4");
    }

    private List<String> listed() throws IOException {
        return get("applications").path("applications").findValuesAsText("application");
    }

    /** Returns the names of the topics and stores, and the ids of the steps. */
    private List<String> drawing(String group) throws IOException {
        JsonNode drawing = get("groups/" + group + "/drawing");
        List<String> names = new ArrayList<>(drawing.findValuesAsText("name"));
        drawing.findValues("steps").forEach(steps -> names.addAll(steps.findValuesAsText("id")));
        return names;
    }

    private JsonNode get(String path) throws IOException {
        URI address = URI.create("http://" + admin + "/api/v1/clusters/main/" + path);
        try (var body = address.toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        }
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asText()));
        return texts;
    }

    private static void await(String what, ThrowingRunnable condition) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(condition);
    }
}
