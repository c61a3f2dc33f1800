package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.incident.Instance.OnFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.streams.StreamsBuilder;

/** Incidents in which a topic, a right or a record is wrong, and the broker says so. */
final class BrokerIncidents {

    static final List<Incident> ALL = List.of(
            Incident.of("timeout-episodes", CLASSIC.exactlyOnce(), BrokerIncidents::transactionsTimeOutInEpisodes),
            Incident.ofLag(
                    "brokers-down",
                    CLASSIC.exactlyOnce().times(2).sidecars().onOwnCluster(),
                    BrokerIncidents::twoOfThreeBrokersDie),
            Incident.of("late-transaction-a", STREAMS.exactlyOnce(), BrokerIncidents::transactionTimesOut),
            Incident.of("late-transaction-b", CLASSIC.exactlyOnce().sidecars(), BrokerIncidents::transactionTimesOut),
            Incident.of("large-record-a", STREAMS, BrokerIncidents::recordIsTooLarge),
            Incident.of("large-record-b", CLASSIC.exactlyOnce(), BrokerIncidents::recordIsTooLargeAfterEachRestart),
            Incident.of("more-partitions-a", STREAMS.sidecars(), BrokerIncidents::inputGetsMorePartitions),
            Incident.of("more-partitions-b", CLASSIC, BrokerIncidents::inputGetsMorePartitions),
            Incident.of("missing-input-a", STREAMS, BrokerIncidents::inputIsMissing),
            Incident.of("missing-input-b", CLASSIC.exactlyOnce().times(3).sidecars(), BrokerIncidents::inputIsMissing),
            Incident.of("endpoint-more-partitions", STREAMS, withEndpoint(BrokerIncidents::inputGrowsUnseen)),
            Incident.of("endpoint-deleted-input", STREAMS, withEndpoint(BrokerIncidents::inputIsDeleted)),
            Incident.of("endpoint-missing-input", STREAMS, withEndpoint(BrokerIncidents::inputNeverExisted)),
            Incident.of("missing-output", CLASSIC, BrokerIncidents::outputIsMissing),
            Incident.of("create-denied-a", STREAMS.secured(), BrokerIncidents::mayNotCreateTopics),
            Incident.of("create-denied-b", CLASSIC.secured(), BrokerIncidents::mayNotCreateTopics),
            Incident.of("write-denied", STREAMS.secured(), BrokerIncidents::mayNoLongerWrite),
            Incident.of("read-denied", CLASSIC.secured(), BrokerIncidents::mayNoLongerRead),
            Incident.of("group-denied", STREAMS.secured(), BrokerIncidents::mayNoLongerJoin),
            Incident.of(
                    "transaction-denied",
                    CLASSIC.exactlyOnce().secured(),
                    BrokerIncidents::mayNoLongerUseTransactions));

    private BrokerIncidents() {}

    private static void inputIsMissing(Scene scene) throws Exception {
        String missing = "returns." + scene.name;
        scene.feed(4);
        scene.watch.evidence();
        scene.start(scene.copying().andThen(builder -> builder.stream(missing).to(scene.output)));
        scene.watch.expectLasting("topic_missing", missing);

        scene.createTopic(missing, 2, Map.of());
        scene.restart();
        scene.expectRecovery();
    }

    /** The broker then returns UNKNOWN_SERVER_ERROR instead of a status that names the topic (KAFKA-21486). */
    private static Incident.Script withEndpoint(Incident.Script script) {
        return scene -> {
            scene.settings.put("application.server", "pod-0:8080");
            script.play(scene);
        };
    }

    /** The instance dies before its consumer has asked for the new partitions. */
    private static void inputGrowsUnseen(Scene scene) throws Exception {
        runAndGrowInput(scene);
        scene.watch.expectLasting("partition_mismatch", scene.input, "from 2 to 4");
    }

    /** The instance never becomes a member, so it is only listed as a rejected client. */
    private static void inputNeverExisted(Scene scene) {
        String missing = "returns." + scene.name;
        scene.feed(4);
        scene.start(scene.copying().andThen(builder -> builder.stream(missing).to(scene.output)));
        scene.watch.pass(Duration.ofSeconds(150));
        scene.watch.tolerateAlarms();
    }

    private static void inputIsDeleted(Scene scene) throws Exception {
        String deleted = "returns." + scene.name;
        scene.createTopic(deleted, 2, Map.of());
        scene.run(scene.copying().andThen(builder -> builder.stream(deleted).to(scene.output)));
        scene.watch.evidence();
        scene.stage.admin.deleteTopics(List.of(deleted)).all().get();
        scene.watch.expect("topic_missing", deleted);
    }

    private static void outputIsMissing(Scene scene) throws Exception {
        String missing = "invoices." + scene.name;
        scene.feed(4);
        scene.start(builder -> builder.stream(scene.input)
                .peek((key, value) -> scene.watch.evidence())
                .to(missing));
        scene.watch.expect("topic_missing", missing);

        scene.createTopic(missing, 2, Map.of());
        scene.restart();
        scene.expectRecovery();
    }

    private static void inputGetsMorePartitions(Scene scene) throws Exception {
        runAndGrowInput(scene);
        scene.watch.expectLasting("partition_mismatch", scene.changelog, "2", "4");
    }

    private static void runAndGrowInput(Scene scene) throws Exception {
        scene.settings.put("metadata.max.age.ms", 5_000);
        scene.run(scene.aggregating());
        scene.watch.evidence();
        scene.stage
                .admin
                .createPartitions(Map.of(scene.input, NewPartitions.increaseTo(4)))
                .all()
                .get();
    }

    private static void recordIsTooLarge(Scene scene) throws Exception {
        scene.settings.put("max.request.size", 3_000_000);
        scene.run(scene.aggregating());
        scene.watch.evidence();
        scene.send("large");
        scene.watch.expectLasting("record_too_large", scene.changelog);
    }

    private static void recordIsTooLargeAfterEachRestart(Scene scene) throws Exception {
        scene.onFailure = OnFailure.RESTART;
        scene.settings.put("session.timeout.ms", 10_000);
        recordIsTooLarge(scene);
    }

    /** Returns a topology that pauses in the middle of a transaction at the value "slow", until it is fixed. */
    private static Consumer<StreamsBuilder> pausing(Scene scene, AtomicBoolean fixed) {
        return builder -> builder.<String, String>stream(scene.input)
                .flatMapValues(value -> value.equals("slow") ? List.of("first write", value) : List.of(value))
                .peek((key, value) -> {
                    if (value.equals("slow") && !fixed.get()) {
                        Scene.take(Duration.ofSeconds(15));
                        scene.watch.evidence();
                    }
                })
                .to(scene.output);
    }

    private static void transactionTimesOut(Scene scene) throws Exception {
        AtomicBoolean fixed = new AtomicBoolean();
        scene.run(pausing(scene, fixed));
        scene.send("slow");
        scene.watch.expect("transaction_timeout", "transaction.timeout.ms");

        fixed.set(true);
        scene.expectRecovery();
    }

    private static void transactionsTimeOutInEpisodes(Scene scene) throws Exception {
        AtomicBoolean fixed = new AtomicBoolean();
        scene.run(pausing(scene, fixed));
        for (int episode = 0; episode < 3; episode++) {
            fixed.set(false);
            scene.send("slow");
            scene.watch.expectOnce("transaction_timeout", "transaction.timeout.ms");

            fixed.set(true);
            scene.expectRecovery();
        }
    }

    private static void twoOfThreeBrokersDie(Scene scene) throws Exception {
        scene.onFailure = OnFailure.REPLACE_THREAD;
        scene.settings.put("session.timeout.ms", 20_000);
        scene.run(scene.aggregating());
        List<KafkaBroker> victims = scene.stage.cluster.brokers().subList(1, 3);
        scene.watch.evidence();
        victims.forEach(KafkaBroker::kill9);
        scene.watch.expectLasting("broker_unavailable");

        victims.forEach(KafkaBroker::start);
        scene.stage.cluster.awaitReady();
        scene.watch.note("the brokers are back");
        // After such an outage, a thread of Kafka Streams can hang for minutes.
        scene.instances.forEach(Instance::kill);
        scene.restart();
        scene.awaitRunning();
        scene.expectRecovery();
    }

    private static void mayNotCreateTopics(Scene scene) throws Exception {
        AclBinding denial = scene.deny(AclOperation.CREATE, ResourceType.TOPIC, scene.name);
        scene.feed(4);
        scene.watch.evidence();
        scene.start(scene.aggregating());
        scene.watch.expect("access_denied", Scene.USER, scene.changelog);
        recover(scene, denial);
    }

    private static void mayNoLongerWrite(Scene scene) throws Exception {
        losesRight(scene, AclOperation.WRITE, ResourceType.TOPIC, scene.output);
    }

    private static void mayNoLongerRead(Scene scene) throws Exception {
        losesRight(scene, AclOperation.READ, ResourceType.TOPIC, scene.input);
    }

    private static void mayNoLongerJoin(Scene scene) throws Exception {
        losesRight(scene, AclOperation.READ, ResourceType.GROUP, scene.name);
    }

    private static void mayNoLongerUseTransactions(Scene scene) throws Exception {
        losesRight(scene, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, scene.name);
    }

    private static void losesRight(Scene scene, AclOperation operation, ResourceType type, String resource)
            throws Exception {
        scene.run(scene.copying());
        scene.watch.evidence();
        AclBinding denial = scene.deny(operation, type, resource);
        scene.watch.expect("access_denied", Scene.USER, resource);
        recover(scene, denial);
    }

    private static void recover(Scene scene, AclBinding denial) throws Exception {
        scene.revoke(denial);
        scene.restart();
        scene.expectRecovery();
    }
}
