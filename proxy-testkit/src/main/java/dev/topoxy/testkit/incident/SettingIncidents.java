package dev.topoxy.testkit.incident;

import static dev.topoxy.testkit.incident.Setup.CLASSIC;
import static dev.topoxy.testkit.incident.Setup.STREAMS;

import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.incident.Instance.OnFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.Stores;

/** Incidents in which a setting of the application does not fit one of the cluster. */
final class SettingIncidents {

    static final List<Incident> ALL = List.of(
            Incident.of("quota", STREAMS, SettingIncidents::quotaIsTooLow),
            Incident.of("same-instance-id", CLASSIC, SettingIncidents::instancesShareTheirId),
            Incident.of("old-password", STREAMS.secured(), SettingIncidents::restartsWithWrongPassword),
            Incident.of("no-key", STREAMS.exactlyOnce(), SettingIncidents::compactedOutputGetsNoKey),
            Incident.of("future-timestamp", CLASSIC.sidecars(), SettingIncidents::timestampIsInTheFuture),
            Incident.of("replication-factor", CLASSIC, SettingIncidents::replicationFactorIsTooHigh),
            Incident.of(
                    "long-transaction-timeout", CLASSIC.exactlyOnce(), SettingIncidents::transactionTimeoutIsTooLong),
            Incident.of("throttled-transactional", STREAMS.exactlyOnce(), SettingIncidents::quotaDelaysTransactions),
            Incident.of("uneven-join", STREAMS, SettingIncidents::joinedTopicsDiffer));

    private SettingIncidents() {}

    private static void quotaIsTooLow(Scene scene) throws Exception {
        lowerQuota(scene);
        scene.watch.expect("throttled", "quota");
    }

    /** Some of them time out, so either problem may lead. */
    private static void quotaDelaysTransactions(Scene scene) throws Exception {
        lowerQuota(scene);
        scene.watch.pass(Duration.ofSeconds(150));
        scene.watch.tolerateAlarms();
    }

    private static void lowerQuota(Scene scene) throws Exception {
        scene.settings.put("client.id", scene.name);
        scene.run(builder -> builder.<String, String>stream(scene.input)
                .mapValues(value -> value.repeat(200))
                .to(scene.output));
        var producer =
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, scene.name + "-StreamThread-1-producer"));
        scene.watch.evidence();
        scene.stage
                .admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        producer, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 3_000.0)))))
                .all()
                .get();
    }

    private static void instancesShareTheirId(Scene scene) throws Exception {
        scene.onFailure = OnFailure.RESTART;
        scene.settings.put("group.instance.id", "pod");
        scene.run(scene.copying());
        scene.watch.evidence();
        Instance twin = scene.add(scene.copying());
        scene.watch.expect("fenced", "group.instance.id");

        twin.stop();
        scene.expectRecovery();
    }

    private static void restartsWithWrongPassword(Scene scene) throws Exception {
        scene.run(scene.copying());
        scene.stop();
        scene.onFailure = OnFailure.RESTART;
        scene.settings.putAll(BrokerSasl.plainClient(Scene.USER, "outdated"));
        scene.watch.evidence();
        scene.add(scene.copying());
        scene.watch.expect("login_failed", Scene.USER);
    }

    private static void compactedOutputGetsNoKey(Scene scene) throws Exception {
        String compacted = "latest." + scene.name;
        scene.createTopic(compacted, 2, Map.of("cleanup.policy", "compact"));
        scene.run(builder -> builder.<String, String>stream(scene.input)
                .selectKey((key, value) -> value.equals("anonymous") ? null : key)
                .to(compacted));
        scene.watch.evidence();
        scene.send("anonymous");
        scene.watch.expect("record_rejected", compacted);
    }

    private static void timestampIsInTheFuture(Scene scene) throws Exception {
        scene.run(builder -> builder.<String, String>stream(scene.input)
                .processValues(() -> new ContextualFixedKeyProcessor<String, String, String>() {
                    @Override
                    public void process(FixedKeyRecord<String, String> record) {
                        long factor = record.value().equals("microseconds") ? 1_000 : 1;
                        context().forward(record.withTimestamp(record.timestamp() * factor));
                    }
                })
                .to(scene.output));
        scene.watch.evidence();
        scene.send("microseconds");
        scene.watch.expect("record_rejected", scene.output, "timestamp");
    }

    private static void replicationFactorIsTooHigh(Scene scene) {
        scene.settings.put("replication.factor", 3);
        scene.watch.evidence();
        scene.start(scene.aggregating());
        scene.watch.expect("request_rejected", scene.changelog, "replication");
    }

    private static void transactionTimeoutIsTooLong(Scene scene) {
        scene.settings.put("transaction.timeout.ms", (int) Duration.ofHours(1).toMillis());
        scene.feed(4);
        scene.watch.evidence();
        scene.start(scene.copying());
        scene.watch.expect("request_rejected", "transaction.max.timeout.ms");
    }

    private static void joinedTopicsDiffer(Scene scene) {
        String customers = "customers." + scene.name;
        scene.createTopic(customers, 3, Map.of());
        scene.watch.evidence();
        scene.start(builder -> builder.<String, String>stream(scene.input)
                .join(
                        builder.table(
                                customers, Materialized.<String, String>as(Stores.inMemoryKeyValueStore("customers"))),
                        String::concat)
                .to(scene.output));
        scene.watch.expect("partition_mismatch", scene.input, customers);
    }
}
