package dev.topoxy.it.advice;

import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.kafka.ClusterIdentity;
import dev.topoxy.filters.description.store.kafka.SharedTopic;
import dev.topoxy.filters.description.store.kafka.SharedTopicReader;
import dev.topoxy.filters.description.store.kafka.TopicSettings;
import dev.topoxy.filters.description.store.kafka.TopicSetup;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.NewTopics;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.OperatorShell;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.WakeupException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings of the topic of a {@code kafka} store, and runs the commands that Topoxy prints for it. */
class TopicAdviceIT {

    private static final Map<String, String> NEEDED = Map.of(
            "cleanup.policy", "compact",
            "segment.ms", "600000",
            "max.compaction.lag.ms", "600000",
            "message.timestamp.type", "LogAppendTime");

    private final KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);

    @TempDir
    Path directory;

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(90)).ignoreExceptions();
    }

    @Test
    void a_new_topic_is_compacted_after_ten_minutes() {
        try (StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), "advice-new", patient())) {
            awaitNeededSettings("advice-new");
        }
    }

    /** No real broker can be made to learn of a topic late, so the reader fails as it would with such a broker. */
    @ParameterizedTest
    @CsvSource({"2, 0", "6, 1"})
    void a_new_topic_is_only_logged_as_missing_if_that_lasts(int misses, int warnings) throws Exception {
        String topic = "advice-late-" + misses;
        KafkaAccess access = KafkaAccess.plain(cluster.bootstrap());
        TopicSettings settings =
                TopicSettings.fleet(Map.of("fleet.topic", topic), access, false).orElseThrow();
        try (LogLines log = new LogLines(SharedTopic.class);
                SharedTopic shared = new SharedTopic(
                        settings, new ClusterIdentity(access), record -> {}, sink -> new LateReader(misses))) {
            await().until(() -> shared.ready().isDone());

            assertThat(log.warnings()).filteredOn(line -> line.contains(topic)).hasSize(warnings);
        }
    }

    private static final class LateReader implements SharedTopicReader {

        private int misses;

        LateReader(int misses) {
            this.misses = misses;
        }

        @Override
        public boolean poll() {
            if (misses-- > 0) {
                throw new UnknownTopicOrPartitionException("the topic no longer exists");
            }
            if (misses < -1) {
                throw new WakeupException();
            }
            return true;
        }

        @Override
        public void wakeUp() {}

        @Override
        public void close() {}
    }

    @Test
    void the_command_of_doctor_and_of_one_warning_repairs_an_existing_topic() throws Exception {
        String topic = "advice-existing";
        try (Admin admin = cluster.admin()) {
            NewTopics.create(
                    admin, List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))));
        }
        String command = command("kafka-configs.sh", "topic: " + topic);
        try (LogLines log = new LogLines(TopicSetup.class);
                StoreUnderTest store = StoreUnderTest.open(cluster.bootstrap(), topic, patient())) {
            assertThat(log.warnings())
                    .filteredOn(line -> line.contains(topic))
                    .singleElement()
                    .asString()
                    .contains(command);
        }

        paste(command);

        awaitNeededSettings(topic);
        assertThat(doctor("topic: " + topic)).doesNotContain("kafka-configs.sh");
    }

    @Test
    void the_command_for_a_topic_that_cannot_be_created_has_all_settings() throws Exception {
        String command = command("kafka-topics.sh", "topic: advice-refused, replication.factor: 2");

        paste(command.replace(" --replication-factor 2", " --replication-factor 1"));

        awaitNeededSettings("advice-refused");
    }

    /** Returns the first call of a tool that doctor prints. */
    private String command(String tool, String storeConfig) {
        return await().until(
                        () -> doctor(storeConfig)
                                .lines()
                                .filter(line -> line.contains(tool))
                                .map(line -> line.substring(line.indexOf(tool)))
                                .findFirst()
                                .orElse(""),
                        command -> !command.isEmpty());
    }

    private String doctor(String storeConfig) throws IOException {
        Path config =
                Files.writeString(directory.resolve("proxy.yaml"), """
                clusters:
                  - bootstrap.servers: %s
                    topology.description:
                      group.streams.topology.description.class: kafka
                      plugin.config: {%s, fleet.topic: ""}
                """.formatted(cluster.bootstrap(), storeConfig));
        List<String> options = List.of("--config", config.toString());
        try {
            return Command.named("doctor").orElseThrow().run(options, Map.of());
        } catch (CommandException e) {
            return e.output() + e.getMessage();
        }
    }

    private void paste(String command) throws IOException {
        new OperatorShell(directory, Map.of("BOOTSTRAP_SERVERS", cluster.bootstrap())).paste(command);
    }

    private void awaitNeededSettings(String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = cluster.admin()) {
            await().untilAsserted(() -> assertThat(
                            admin.describeConfigs(List.of(resource)).all().get().values().stream()
                                    .flatMap(config -> config.entries().stream())
                                    .filter(entry -> NEEDED.containsKey(entry.name()))
                                    .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value)))
                    .isEqualTo(NEEDED));
        }
    }
}
