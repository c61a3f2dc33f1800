package dev.topoxy.it.bystanders;

import static dev.topoxy.testkit.client.RawReporter.attribute;
import static dev.topoxy.testkit.client.RawReporter.encode;
import static dev.topoxy.testkit.client.RawReporter.metric;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.DropReason;
import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.TelemetryBroker;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import dev.topoxy.testkit.client.RawReporter;
import dev.topoxy.testkit.proxy.CollectingProxy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Forged and oversized metrics. */
class HostileMetricsIT {

    private static final String RECORDS = "stream.topic.records.consumed.total";
    private static final String TOPIC = "hostile-metrics";
    private static final String THREAD = "shop-StreamThread-1-consumer";

    private static KafkaCluster cluster;
    private static String direct;

    @BeforeAll
    static void start() {
        cluster = TelemetryBroker.shared();
        direct = cluster.bootstrap(KafkaBroker.INTERNAL);
        cluster.createTopics(1, TOPIC);
    }

    @Test
    void another_user_with_read_access_cannot_report_for_a_member_or_its_process() throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.GROUP, "readable", PatternType.LITERAL),
                            new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
        try (CollectingProxy proxy = new CollectingProxy(cluster.bootstrap(), true);
                RawClient ofThread = login(proxy, "admin", THREAD);
                RawClient ofProcess = login(proxy, "admin", "shop-admin");
                RawClient likeThread = login(proxy, "alice", THREAD);
                RawClient likeProcess = login(proxy, "alice", "shop-admin")) {
            await(() -> assertThat(likeThread.describeGroup("readable").errorCode())
                    .isNotEqualTo(Errors.GROUP_AUTHORIZATION_FAILED.code()));
            RawReporter thread = new RawReporter(ofThread);
            join(ofThread, "readable");
            Metric state = metric("stream.client.state", 6, List.of(attribute("application_id", "readable")));
            byte[] failed = encode("", "", List.of(state));

            new RawReporter(likeThread).push(report("readable", "member"));
            awaitCounts(proxy, 0, 1);
            thread.push(report("readable", "member"));
            awaitCounts(proxy, 1, 1);

            new RawReporter(likeProcess).push(failed);
            awaitCounts(proxy, 1, 2);
            new RawReporter(ofProcess).push(failed);
            awaitCounts(proxy, 2, 2);
        }
    }

    private static RawClient login(CollectingProxy proxy, String user, String clientId) throws IOException {
        RawClient client = RawClient.connect(proxy.bootstrap(), clientId);
        assertThat(client.login(user, user + "-secret").errorCode()).isZero();
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void only_members_report_for_a_consumer_group(String protocol) throws Exception {
        String group = "forged-" + protocol;
        try (CollectingProxy proxy = new CollectingProxy(direct, true);
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers", proxy.bootstrap(),
                                "group.id", group,
                                "group.protocol", protocol,
                                "client.id", THREAD,
                                "enable.metrics.push", "false"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            await(() -> {
                consumer.poll(Duration.ofMillis(100));
                assertThat(consumer.assignment()).isNotEmpty();
                assertThat(proxy.hasVerifiedClients()).isTrue();
            });

            assertOnlyMemberReports(proxy, group, consumer.groupMetadata().memberId());

            // Fails if the checks have fenced the member.
            consumer.commitSync(Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)));
        }
    }

    @Test
    void only_members_report_for_a_streams_group() throws Exception {
        try (CollectingProxy proxy = new CollectingProxy(direct, true);
                RawClient client = RawClient.connect(proxy.bootstrap(), THREAD)) {
            RawReporter.identifyAsJava(client);
            join(client, "forged-streams");

            assertOnlyMemberReports(proxy, "forged-streams", "member");
        }
    }

    @Test
    void only_members_report_for_a_share_group() throws Exception {
        ShareGroupHeartbeatRequestData heartbeat = new ShareGroupHeartbeatRequestData()
                .setGroupId("forged-share")
                .setMemberId(Uuid.randomUuid().toString())
                .setSubscribedTopicNames(List.of("missing"));
        try (CollectingProxy proxy = new CollectingProxy(direct, true);
                RawClient client = RawClient.connect(proxy.bootstrap(), THREAD)) {
            RawReporter.identifyAsJava(client);
            var joined = client.call(heartbeat, 1).as(ShareGroupHeartbeatResponseData.class);
            assertThat(joined.errorCode()).isZero();

            assertOnlyMemberReports(proxy, heartbeat.groupId(), heartbeat.memberId());

            heartbeat.setMemberEpoch(joined.memberEpoch());
            var continued = client.call(heartbeat, 1).as(ShareGroupHeartbeatResponseData.class);
            assertThat(continued.errorCode()).isZero();
        }
    }

    private static void assertOnlyMemberReports(CollectingProxy proxy, String group, String memberId) throws Exception {
        try (RawClient sameClientId = RawClient.connect(proxy.bootstrap(), THREAD);
                RawClient otherClientId = RawClient.connect(proxy.bootstrap())) {
            RawReporter member = new RawReporter(sameClientId);
            RawReporter forger = new RawReporter(sameClientId);
            new RawReporter(otherClientId).push(report(group, memberId));
            awaitCounts(proxy, 0, 1);
            member.push(report(group, memberId));
            awaitCounts(proxy, 1, 1);

            forger.push(report(group, "invented"));
            forger.push(report("invented", memberId));
            forger.push(report(group, memberId));
            awaitCounts(proxy, 1, 4);

            member.push(report(group, memberId));
            awaitCounts(proxy, 2, 4);
        }
    }

    @Test
    void hostile_metrics_use_little_memory_and_change_no_other_group() throws Exception {
        try (CollectingProxy proxy = new CollectingProxy(direct, true);
                RawClient client = RawClient.connect(proxy.bootstrap())) {
            RawReporter victim = new RawReporter(client);
            join(client, "victim");
            victim.push(report("victim", "member"));
            awaitCounts(proxy, 1, 0);
            List<ApplicationMetrics.Total> totals = proxy.metrics().totals("victim");
            long usedBefore = proxy.heapUsed();

            RawReporter hostile = new RawReporter(client);
            Metric emptyPoints = metric(RECORDS, Collections.nCopies(500_000, NumberDataPoint.getDefaultInstance()));
            Metric attributes = metric(RECORDS, 1, Collections.nCopies(1_000_000, attribute("x", "y")));
            join(client, "hostile");
            hostile.push(encode("hostile", "member", List.of(emptyPoints)));
            hostile.push(encode("hostile", "member", List.of(attributes)));
            hostile.push(bomb());
            hostile.push(new byte[64 << 20]);
            hostile.push(new byte[] {1, 2, 3});

            await(() -> assertThat(proxy.dropped(DropReason.TOO_LARGE)).isEqualTo(2));
            await(() -> assertThat(proxy.dropped(DropReason.MALFORMED)).isPositive());
            assertThat(proxy.heapUsed() - usedBefore).isLessThan(200_000);
            assertThat(proxy.metrics().totals("victim")).isNotEmpty().isEqualTo(totals);
        }
    }

    /** Returns a valid report that is followed by an unknown field of 64 MiB. */
    private static byte[] bomb() throws IOException {
        ByteArrayOutputStream bomb = new ByteArrayOutputStream();
        bomb.write(report("hostile", "member"));
        bomb.write(new byte[] {0x7a, (byte) 0x80, (byte) 0x80, (byte) 0x80, 0x20});
        bomb.write(new byte[64 << 20]);
        return bomb.toByteArray();
    }

    private static void join(RawClient client, String group) throws IOException {
        assertThat(RawMember.of(client, group, "member").join(TOPIC).errorCode())
                .isZero();
    }

    private static byte[] report(String group, String member) {
        return encode(group, member, List.of(metric(RECORDS, 1, List.of(attribute("topic", TOPIC)))));
    }

    private static void awaitCounts(CollectingProxy proxy, int stored, int rejected) {
        await(() -> {
            assertThat(proxy.stored()).as("stored").isEqualTo(stored);
            assertThat(proxy.dropped(DropReason.NOT_A_MEMBER)).as("rejected").isEqualTo(rejected);
        });
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Duration.ofSeconds(90)).untilAsserted(assertion);
    }
}
