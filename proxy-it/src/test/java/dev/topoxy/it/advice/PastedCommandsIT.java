package dev.topoxy.it.advice;

import static dev.topoxy.it.advice.EndangeredApp.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.monitor.judge.diagnosis.LongerRetention;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.AuditRun;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.kstream.Grouped;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Pastes what Topoxy prints into a shell with Kafka's tools. The broker requires TLS, logins and ACLs. Beside the stopped
 * application {@code orders}, it has {@code orders-eu}, and a topic of another team that is named like a changelog.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PastedCommandsIT {

    private static final String FOREIGN = "orders-prices-changelog";

    @TempDir
    static Path directory;

    private static KafkaCluster cluster;
    private static ProxyProcess proxy;
    private static EndangeredApp.Surroundings around;
    private static Path login;
    private static Instant written;
    private static OperatorShell shell;
    private static EndangeredApp orders;
    private static EndangeredApp neighbour;

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void start() throws Exception {
        SelfSigned key = SelfSigned.make(directory, "broker", "CN=broker", "ip:127.0.0.1");
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withProperty(
                        "listener.security.protocol.map", "CLIENT:SASL_SSL,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .withProperty("ssl.keystore.location", key.keystore().toString())
                .withProperty("ssl.keystore.password", SelfSigned.PASSWORD)
                .withFastHeartbeats()
                .withSasl(BrokerSasl.withAdmin()
                        .withPlainUser("eu", "secret")
                        .withPlainUser("stranger", "secret")
                        .withPlainUser("global", "secret")
                        .withPlainUser("classic", "secret")
                        .withPlainUser("streams", "secret")));
        Map<String, String> settings = new HashMap<>(BrokerSasl.plainClient("admin", "admin-secret"));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("ssl.truststore.location", key.truststore().toString());
        settings.put("ssl.truststore.password", SelfSigned.PASSWORD);
        login = Files.write(
                directory.resolve("admin login.properties"),
                settings.entrySet().stream().map(Object::toString).toList());
        shell = new OperatorShell(
                directory, Map.of("BOOTSTRAP_SERVERS", cluster.bootstrap(), "COMMAND_CONFIG", login.toString()));
        int adminPort = FreePorts.one();
        proxy = ProxyProcess.inFrontOf(
                cluster.bootstrap(),
                directory.resolve("proxy.log"),
                "--admin-listen",
                "127.0.0.1:" + adminPort,
                "--command-config",
                login.toString());
        String brokers = cluster.broker(0).address(KafkaBroker.INTERNAL);
        around = new EndangeredApp.Surroundings(
                brokers,
                cluster.admin(),
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", brokers), new StringSerializer(), new StringSerializer()),
                proxy.bootstrap(),
                adminPort,
                directory);

        around.admin()
                .createAcls(List.of(
                        forNeighbour(ResourceType.GROUP, "orders-eu"),
                        forNeighbour(ResourceType.TOPIC, "orders-eu-"),
                        forNeighbour(ResourceType.TOPIC, "in-orders-eu"),
                        forNeighbour(ResourceType.TOPIC, "out-orders-eu")))
                .all()
                .get();
        orders = new EndangeredApp("orders", around).with(Map.of("group.protocol", "streams"));
        neighbour = new EndangeredApp("orders-eu", around).with(BrokerSasl.plainClient("eu", "secret"));
        written = Instant.now();
        for (EndangeredApp app : List.of(orders, neighbour)) {
            app.create(app.input, app.output);
            app.send(app.input, "key", "a", written);
            app.start(Losses.append(app, "all"));
            app.awaitCommit(1);
        }
        orders.close();
        orders.create(FOREIGN);
    }

    private static AclBinding forNeighbour(ResourceType type, String prefix) {
        return new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:eu", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    @AfterAll
    static void stop() {
        orders.close();
        neighbour.close();
        around.producer().close();
        around.admin().close();
        proxy.close();
        cluster.close();
    }

    @AfterEach
    void all_records_are_still_there_and_the_neighbours_work() throws Exception {
        around.producer().send(new ProducerRecord<>(FOREIGN, "without a key")).get();
        neighbour.send("a");
        int sent = (int) neighbour.end(neighbour.input);

        assertThat(neighbour.awaitOutput(sent)).endsWith("a".repeat(sent));
        assertThat(neighbour.read("orders-eu-all-changelog")).startsWith("a");
        assertThat(orders.read(FOREIGN)).hasSize(sent - 1);
        assertThat(List.of(orders.input, orders.output, "orders-all-changelog"))
                .allSatisfy(topic -> assertThat(orders.read(topic)).startsWith("a"));
        assertThat(orders.committed(orders.input)).isEqualTo(1);
    }

    /** The switch has no default, so that a form without a case does not compile. */
    @ParameterizedTest
    @EnumSource
    void each_form_does_what_it_says(ShellCommand form) throws Throwable {
        String input = orders.input;
        String user = "User:" + form;
        Executable check = switch (form) {
            case DESCRIBE_TOPIC -> () -> assertThat(paste(form, input)).contains("ReplicationFactor: 1", "Isr: 0");
            case SHOW_END_OFFSETS -> () -> assertThat(paste(form, input)).contains("in-orders:0:1\n");
            case DESCRIBE_PRODUCERS ->
                () -> assertThat(paste(form, input, 0)).contains("CurrentTransactionStartOffset", "None");
            case FIND_HANGING_COMMITS -> () -> assertThat(paste(form)).contains("ProducerId", "StartOffset");
            // It ends although there are fewer records than offsets, as with transactions.
            case SHOW_RECORDS -> () -> assertThat(paste(form, input, 0, 0, 2)).contains("Offset:0\tkey\ta\n");
            case SHOW_TIMESTAMPS ->
                () -> assertThat(paste(form, input, 0, 0, 1))
                        .contains("CreateTime:" + written.toEpochMilli() + "\tOffset:0\n");
            case SHOW_OFFSETS ->
                () -> assertThat(paste(form, neighbour.name)).containsPattern("in-orders-eu +0 +[1-9]");
            case SHOW_STREAMS_OFFSETS ->
                () -> assertThat(paste(form, orders.name)).contains("in-orders,0,1");
            case KEEP_MORE ->
                () -> {
                    paste(form, FOREIGN, LongerRetention.than(policy(FOREIGN)).everyRecord());
                    await("the new settings").until(() -> policy(FOREIGN).equals(CleanupPolicy.of(Map.of())));
                };
            case ACCEPT_USUAL_RECORDS ->
                () -> {
                    orders.create("small", Map.of("max.message.bytes", "1000"));
                    paste(form, "small");
                    await("the new limit")
                            .ignoreExceptions()
                            .until(() -> around.producer()
                                    .send(new ProducerRecord<>("small", "x".repeat(100_000)))
                                    .get()
                                    .hasOffset());
                };
            case ALLOW_TOPIC ->
                () -> {
                    paste(form, user, "Read", List.of(input, orders.output));
                    awaitAcls(user, "READ TOPIC in-orders", "READ TOPIC out-orders");
                };
            case ALLOW_GROUP ->
                () -> {
                    paste(form, user, "it's $HOME");
                    awaitAcls(user, "READ GROUP it's $HOME");
                };
            case ALLOW_INTERNAL_TOPICS ->
                () -> {
                    paste(form, user, "orders-");
                    awaitAcls(user, "CREATE TOPIC orders-*", "READ TOPIC orders-*", "WRITE TOPIC orders-*");
                };
            case ALLOW_TRANSACTIONS ->
                () -> {
                    paste(form, user, "orders-");
                    awaitAcls(user, "WRITE TRANSACTIONAL_ID orders-*");
                };
        };
        check.execute();
    }

    private static String paste(ShellCommand form, Object... values) throws IOException {
        return shell.paste(form.with(values).orElseThrow());
    }

    private static CleanupPolicy policy(String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return CleanupPolicy.of(around.admin().describeConfigs(List.of(resource)).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.value() != null)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value)));
    }

    private static void awaitAcls(String principal, String... expected) {
        await("the ACLs of " + principal)
                .untilAsserted(() -> assertThat(around.admin()
                                .describeAcls(AclBindingFilter.ANY)
                                .values()
                                .get())
                        .filteredOn(acl -> acl.entry().principal().equals(principal))
                        .map(acl ->
                                acl.entry().operation() + " " + acl.pattern().resourceType() + " "
                                        + acl.pattern().name()
                                        + (acl.pattern().patternType() == PatternType.PREFIXED ? "*" : ""))
                        .containsExactlyInAnyOrder(expected));
    }

    @ParameterizedTest
    @CsvSource({"classic, at_least_once", "streams, exactly_once_v2"})
    void a_stateful_application_without_any_acl_runs_after_one_paste(String protocol, String guarantee)
            throws Exception {
        try (EndangeredApp app = new EndangeredApp("new-" + protocol, around)
                .with(BrokerSasl.plainClient(protocol, "secret"))
                .with(Map.of("group.protocol", protocol, "processing.guarantee", guarantee))) {
            List<String> results = new CopyOnWriteArrayList<>();
            Consumer<StreamsBuilder> topology = builder -> builder.<String, String>stream(app.input)
                    .groupBy((key, value) -> "all", Grouped.as("keyed"))
                    .reduce(String::concat)
                    .toStream()
                    .foreach((key, value) -> results.add(value));
            app.create(app.input);
            app.send("a");
            // It restarts, as in a pod. One start may end before its consumer has named the input.
            shell.paste(await("ACLs for the input")
                    .until(() -> commandAfterFailure(app, topology), line -> line.contains(app.input)));

            app.start(topology);
            await("a commit").until(() -> app.committed(app.name + "-keyed-repartition") > 0);
            app.close();
            app.start(topology);
            app.send("b");
            await("a result from the restored store").until(() -> results.contains("ab"));
        }
    }

    /** Kafka Streams loads its global tables before it subscribes, so the first start does not name the input. */
    @Test
    void a_global_table_takes_one_more_paste() throws Exception {
        try (EndangeredApp app =
                new EndangeredApp("new-global", around).with(BrokerSasl.plainClient("global", "secret"))) {
            String table = "prices";
            Consumer<StreamsBuilder> topology = builder -> {
                builder.globalTable(table);
                builder.<String, String>stream(app.input).groupByKey().reduce(String::concat);
            };
            app.create(app.input, table);
            app.send("a");

            for (String topic : List.of(table, app.input)) {
                shell.paste(await("ACLs for " + topic)
                        .until(() -> commandAfterFailure(app, topology), line -> line.contains(topic)));
            }

            app.start(topology);
            app.awaitCommit(1);
        }
    }

    @Test
    void a_stranger_who_claims_the_id_of_a_running_application_is_offered_none_of_its_rights() throws Exception {
        try (EndangeredApp stranger = new EndangeredApp(neighbour.name, around)
                .with(BrokerSasl.plainClient("stranger", "secret"))
                .with(Map.of("state.dir", directory.resolve("stranger").toString()))) {
            stranger.prepare(Losses.copy(stranger)).start();

            await("the reason")
                    .untilAsserted(() -> assertThat(stranger.get("applications").path("rejectedClients"))
                            .filteredOn(client -> client.path("user").asText().equals("stranger"))
                            .anyMatch(client ->
                                    client.path("text").asText().contains("internal topics of application orders-eu"))
                            .noneMatch(client -> client.has("command")));
        }
    }

    private static String commandAfterFailure(EndangeredApp app, Consumer<StreamsBuilder> topology) throws IOException {
        KafkaStreams denied = app.prepare(topology);
        try {
            denied.start();
            await("the application to fail").until(() -> denied.state() == KafkaStreams.State.ERROR);
        } catch (StreamsException e) {
            // A global table fails the start itself.
            app.close();
        }
        return app.get("applications").path("rejectedClients").findValuesAsText("command").stream()
                .filter(line -> line.contains(app.name))
                .findFirst()
                .orElse("");
    }

    @Test
    void the_command_of_an_audit_has_its_login_and_does_not_harm_a_topic_of_others() throws Exception {
        String foreign = "orders-eu-rates-changelog";
        String doubtful = "orders-eu-weekly-changelog";
        neighbour.create(foreign);
        neighbour.create(doubtful, Map.of("cleanup.policy", "delete", "retention.ms", "604800000"));

        JsonNode audited = AuditRun.of(
                        "--bootstrap-servers",
                        cluster.bootstrap(),
                        "--command-config",
                        login.toString(),
                        "--applications",
                        neighbour.name,
                        "--format",
                        "json")
                .json()
                .at("/applications/0");
        new OperatorShell(directory, Map.of())
                .paste(audited.at("/risks/0/command").asText());

        assertThat(audited.at("/risks/0/text").asText()).contains("goes by the name of " + foreign);
        await("the topic to keep every record").until(() -> policy(foreign).equals(CleanupPolicy.of(Map.of())));
        assertThat(audited.path("notChecked").toString()).contains(doubtful);
        assertThat(audited.path("complete").asBoolean(true)).isFalse();
    }

    @Test
    void the_manual_rebuilds_the_state_of_only_one_application() throws Exception {
        shell.paste(fromManual("kafka-streams-application-reset.sh")
                .replace("INPUTS", orders.input)
                .replace("INTERNAL", "orders-all-changelog"));
        orders.start(Losses.append(orders, "all"));
        orders.awaitCommit(1);
        orders.close();

        assertThat(orders.awaitOutput(2))
                .as("with the old state, the second would be aa")
                .containsExactly("a", "a");
    }

    @ParameterizedTest
    @CsvSource({"classic, kafka-consumer-groups.sh", "streams, kafka-streams-groups.sh"})
    void the_manual_moves_offsets_back_and_keeps_the_state(String protocol, String tool) throws Exception {
        try (EndangeredApp app =
                new EndangeredApp("moved-" + protocol, around).with(Map.of("group.protocol", protocol))) {
            app.create(app.input, app.output);
            app.send("a");
            app.send("b");
            app.start(Losses.append(app, "all"));
            app.awaitCommit(2);
            app.close();
            Path file = Files.writeString(directory.resolve(app.name + ".csv"), app.input + ",0,1\n");
            String move = fromManual("kafka-consumer-groups.sh --reset-offsets")
                    .replace("kafka-consumer-groups.sh", tool)
                    .replace("orders", app.name)
                    .replace("FILE", file.toString());

            assertThat(shell.paste(move + " --dry-run")).containsPattern(app.input + " +0 +1");
            assertThat(app.committed(app.input)).isEqualTo(2);
            shell.paste(move + " --execute");

            app.start(Losses.append(app, "all"));
            await("the repeated record")
                    .untilAsserted(() -> assertThat(app.read(app.output)).endsWith("abb"));
        }
    }

    @Test
    void the_manual_retires_only_one_topic_of_a_group() throws Exception {
        var kept = new TopicPartition(orders.input, 0);
        var retired = new TopicPartition(orders.output, 0);
        around.admin()
                .alterConsumerGroupOffsets(
                        "retiring", Map.of(kept, new OffsetAndMetadata(1), retired, new OffsetAndMetadata(1)))
                .all()
                .get();

        shell.paste(fromManual("kafka-consumer-groups.sh --delete-offsets")
                .replace("orders", "retiring")
                .replace("TOPIC", retired.topic()));

        assertThat(around.admin()
                        .listConsumerGroupOffsets("retiring")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .containsOnlyKeys(kept);
    }

    /** Returns the command of a procedure, with the options to connect instead of {@code --dry-run}. */
    private static String fromManual(String start) throws IOException {
        Matcher command = Pattern.compile("`(" + start + " [^`]+?)( --dry-run)?`")
                .matcher(Files.readString(Workspace.root().resolve("docs/problems.md")));
        assertThat(command.find()).as(start).isTrue();
        return command.group(1) + " --bootstrap-server \"$BOOTSTRAP_SERVERS\" --command-config \"$COMMAND_CONFIG\"";
    }

    @Test
    void a_record_from_the_future_is_no_problem_without_stores() throws Exception {
        try (EndangeredApp app = new EndangeredApp("stateless", around)) {
            app.create(app.input, app.output);
            app.start(Losses.copy(app));
            app.send("now");
            await("a stream time").until(() -> !app.shown().path("streamTimes").isEmpty());
            await("the topology").until(() -> app.versions() == 1);
            app.send(app.input, "key", "ahead", Instant.now().plus(Duration.ofMinutes(15)));

            await("a healthy application that is ahead")
                    .during(Application.INTERVAL)
                    .untilAsserted(() -> {
                        assertThat(app.shown().at("/streamTimes/0/state").asText())
                                .isEqualTo("ahead");
                        assertThat(app.shown().path("problems")).isEmpty();
                    });
        }
    }

    /**
     * {@code AclScriptIT} runs the script of {@code topoxy acls}, {@code TopicAdviceIT} the commands for Topoxy's own
     * topics, and {@code FollowedPlansIT} those in the steps of {@code topoxy topic}.
     */
    @Test
    void no_other_text_names_a_tool_of_kafka() throws IOException {
        for (String module : List.of("proxy-core", "proxy-filters", "proxy-monitor", "proxy-app")) {
            try (Stream<Path> files = Files.walk(Workspace.root().resolve(module + "/src/main/java"))) {
                assertThat(files.filter(file -> Files.isRegularFile(file)
                                && !file.endsWith("ShellCommand.java")
                                && !file.endsWith("AclScript.java")
                                && !file.endsWith("StepCommands.java")
                                && !file.endsWith("TopicAdvice.java")))
                        .allSatisfy(file -> assertThat(file)
                                .content(StandardCharsets.UTF_8)
                                .doesNotContainPattern("\".*kafka-[a-z-]+\\.sh"));
            }
        }
    }
}
