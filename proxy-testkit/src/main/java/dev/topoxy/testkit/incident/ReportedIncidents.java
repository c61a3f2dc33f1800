package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;

import dev.topoxy.testkit.incident.ForeignConsumer.Library;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;

/** Incidents that are rebuilt from public reports. Each script names the repository and the issue on GitHub. */
final class ReportedIncidents {

    static final List<Incident> ALL = List.of(
            Incident.ofLag("js-slow-handler", CLASSIC, ReportedIncidents::handlerOutlastsSession),
            Incident.ofLag("js-throws", CLASSIC, ReportedIncidents::handlerThrowsForEver),
            Incident.ofLag("js-snappy", CLASSIC, ReportedIncidents::codecIsMissing),
            Incident.ofLag("js-shared-group", CLASSIC, ReportedIncidents::twoServicesShareTheirGroup),
            Incident.of("js-to-rdkafka", CLASSIC, ReportedIncidents::librariesDisagreeOnTheAssignor),
            Incident.ofLag("rdkafka-hangs", CLASSIC, ReportedIncidents::leavesAndNeverReturns),
            Incident.of("rdkafka-group-denied", CLASSIC.secured(), ReportedIncidents::groupIsDenied),
            Incident.ofLag("python-slow-poll", CLASSIC, ReportedIncidents::commitComesTooLate),
            Incident.of("python-session", CLASSIC, ReportedIncidents::sessionIsTooLong),
            Incident.ofLag("seeks-back", CLASSIC, ReportedIncidents::errorHandlerSeeksBack),
            Incident.ofLag("fetch-quota", CLASSIC, ReportedIncidents::quotaHoldsBackFetches));

    private static final Duration POLL = Duration.ofSeconds(1);

    private ReportedIncidents() {}

    private static ForeignConsumer run(Scene scene, Library library) throws Exception {
        scene.feed(4);
        ForeignConsumer consumer = ForeignConsumer.start(scene, 0, library, scene.input);
        scene.awaitWorking();
        return consumer;
    }

    /** tulios/kafkajs#1277: this library sends no heartbeats while a handler runs. */
    private static void handlerOutlastsSession(Scene scene) throws Exception {
        scene.settings.put("sessionTimeout", 10_000);
        run(scene, Library.KAFKAJS);
        scene.watch.evidence();
        scene.send(ForeignConsumer.taking(Duration.ofSeconds(20)));
        scene.watch.expect("rebalance_loop", scene.input, "session.timeout.ms");
    }

    /** tulios/kafkajs#1473: the consumer retries, restarts itself, and gets the same record. */
    private static void handlerThrowsForEver(Scene scene) throws Exception {
        run(scene, Library.KAFKAJS);
        scene.watch.evidence();
        scene.send(ForeignConsumer.POISON);
        scene.watch.expect("restart_loop", scene.input, "log");
    }

    /** tulios/kafkajs#1475: the records are compressed from now on, and the consumer crashes. */
    private static void codecIsMissing(Scene scene) throws Exception {
        run(scene, Library.KAFKAJS);
        scene.watch.evidence();
        var snappy = new AlterConfigOp(new ConfigEntry("compression.type", "snappy"), AlterConfigOp.OpType.SET);
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, scene.input);
        scene.stage
                .admin
                .incrementalAlterConfigs(Map.of(topic, List.of(snappy)))
                .all()
                .get();
        scene.watch.expect("stopped", scene.input, "its log");
    }

    /** tulios/kafkajs#699: the leader only assigns its own topics, and half of them to a member that ignores them. */
    private static void twoServicesShareTheirGroup(Scene scene) throws Exception {
        String clicks = "clicks." + scene.name;
        scene.createTopic(clicks, 2, Map.of());
        run(scene, Library.KAFKAJS);
        scene.watch.evidence();
        ForeignConsumer.start(scene, 1, Library.KAFKAJS, clicks);
        scene.watch.expect("no_progress", scene.input, clicks, "share this `group.id`");
    }

    /** confluentinc/confluent-kafka-javascript#208: a rolling update replaces the library. */
    private static void librariesDisagreeOnTheAssignor(Scene scene) throws Exception {
        run(scene, Library.KAFKAJS);
        ForeignConsumer.start(scene, 1, Library.LIBRDKAFKA, scene.input);
        LibraryIncidents.expectRejectionBesideHealthyMembers(scene);
    }

    /** confluentinc/confluent-kafka-go#344: the process stays, but reads nothing after max.poll.interval.ms. */
    private static void leavesAndNeverReturns(Scene scene) throws Exception {
        scene.settings.put("max.poll.interval.ms", 100_000);
        scene.watch.expectNever("stopped");
        run(scene, Library.LIBRDKAFKA);
        scene.watch.evidence();
        scene.send(ForeignConsumer.taking(Duration.ofHours(1)));
        scene.watch.expect("no_progress", "at offset", scene.input, "thread dump");
    }

    /** Aiven-Open/karapace#812: the library reports the error once, and the process goes on without records. */
    private static void groupIsDenied(Scene scene) throws Exception {
        scene.settings.putAll(Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.username",
                Scene.USER,
                "sasl.password",
                Scene.PASSWORD));
        scene.deny(AclOperation.ALL, ResourceType.GROUP, scene.name);
        scene.feed(4);
        ForeignConsumer.start(scene, 0, Library.LIBRDKAFKA, scene.input);
        LibraryIncidents.expectRejection(scene);
    }

    /** dpkp/kafka-python#2179: a record takes longer than the interval between two polls may. */
    private static void commitComesTooLate(Scene scene) throws Exception {
        scene.settings.put("max_poll_interval_ms", 12_000);
        run(scene, Library.KAFKA_PYTHON).supervise(scene);
        scene.watch.evidence();
        scene.send(ForeignConsumer.taking(Duration.ofSeconds(20)));
        scene.watch.expect("slow_processing", scene.input, "max.poll.interval.ms", "the application's code");
    }

    /** dpkp/kafka-python#908: the session timeout is above the brokers' maximum. */
    private static void sessionIsTooLong(Scene scene) throws Exception {
        scene.settings.putAll(Map.of(
                "session_timeout_ms",
                3_600_000,
                "request_timeout_ms",
                3_700_000,
                "connections_max_idle_ms",
                3_800_000));
        scene.feed(4);
        ForeignConsumer.start(scene, 0, Library.KAFKA_PYTHON, scene.input).supervise(scene);
        LibraryIncidents.expectRejection(scene);
    }

    /** spring-projects/spring-kafka#4272: the recovery of a record fails, so the error handler seeks back to it. */
    private static void errorHandlerSeeksBack(Scene scene) throws Exception {
        scene.feed(4);
        scene.keepRunning(() -> {
            try (KafkaConsumer<String, String> consumer = scene.consumer()) {
                while (true) {
                    for (var record : consumer.poll(POLL)) {
                        if (record.value().equals(ForeignConsumer.POISON)) {
                            consumer.seek(new TopicPartition(record.topic(), record.partition()), record.offset());
                            Scene.take(POLL);
                        }
                    }
                }
            }
        });
        scene.awaitWorking();
        scene.watch.evidence();
        scene.send(ForeignConsumer.POISON);
        scene.watch.expect("falling_behind", scene.input, "the same records again");
    }

    /** apache/kafka#8290: a throttled fetch returns no records, so a small quota looks like a slow consumer. */
    private static void quotaHoldsBackFetches(Scene scene) throws Exception {
        scene.settings.put("client.id", scene.name);
        run(scene, Library.LIBRDKAFKA);
        var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, scene.name));
        var quota = new ClientQuotaAlteration.Op("consumer_byte_rate", 200.0);
        scene.watch.evidence();
        scene.stage
                .admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(client, List.of(quota))))
                .all()
                .get();
        scene.feed(20);
        scene.watch.expect("throttled", "quota");
    }
}
