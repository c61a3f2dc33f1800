package dev.topoxy.monitor.observe.traffic;

import static dev.topoxy.monitor.testkit.TrafficScene.HOST;
import static dev.topoxy.monitor.testkit.TrafficScene.describe;
import static dev.topoxy.monitor.testkit.TrafficScene.fetched;
import static dev.topoxy.monitor.testkit.TrafficScene.produce;
import static dev.topoxy.monitor.testkit.TrafficScene.produced;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.MESSAGE_TOO_LARGE;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.monitor.testkit.TrafficScene;
import dev.topoxy.monitor.testkit.TrafficScene.Instance;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientAttributionTest {
    private static final String OTHER_HOST = "10.0.0.2";

    private final TrafficScene scene = new TrafficScene();

    private List<String> errorsOf(String group) {
        return scene.errors(group).failures().stream()
                .map(failure -> (failure.error() + " " + failure.topic()).strip())
                .toList();
    }

    private static void findGroup(RelayedConnection client, String group, Errors error) {
        client.pass(
                new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)),
                new FindCoordinatorResponseData()
                        .setCoordinators(List.of(new FindCoordinatorResponseData.Coordinator()
                                .setKey(group)
                                .setErrorCode(error.code()))));
    }

    @ParameterizedTest
    @CsvSource({
        "a-b-StreamThread-12-consumer, CONSUMER, a-b",
        "a-StreamThread-1-restore-consumer, RESTORE_CONSUMER, a",
        "a-StateUpdater-1-restore-consumer, RESTORE_CONSUMER, a",
        "a-global-consumer, GLOBAL_CONSUMER, a",
        "a-admin-StreamThread-1-producer, PRODUCER, a-admin",
        "a-StreamThread-1-0_3-producer, PRODUCER, a",
        "a-admin-admin, ADMIN, a-admin",
        "consumer-a-1, OTHER, consumer-a-1",
        "a-producer, OTHER, a-producer"
    })
    void a_client_id_names_the_role_and_the_process(String clientId, ClientRole role, String process) {
        assertThat(ClientName.of(clientId)).isEqualTo(new ClientName(role, process, process));
    }

    @Test
    void the_process_of_any_client_id_is_a_part_of_it() {
        List<String> parts = List.of("-", "a", "admin", "-StreamThread-", "7", "-consumer", "\n", "-" + new UUID(1, 2));
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            StringBuilder id = new StringBuilder();
            random.ints(random.nextInt(8), 0, parts.size()).forEach(part -> id.append(parts.get(part)));
            ClientName name = ClientName.of(id.toString());

            assertThat(id.toString()).startsWith(name.process());
            assertThat(name.process()).startsWith(name.stem());
        }
    }

    @Test
    void applications_behind_one_gateway_only_get_their_own_errors() {
        scene.start("shop").join().write("a", MESSAGE_TOO_LARGE);
        scene.start("bank").join().write("b", MESSAGE_TOO_LARGE);
        scene.start("shop").write("c", MESSAGE_TOO_LARGE);

        assertThat(errorsOf("shop")).containsExactly("MESSAGE_TOO_LARGE a");
        assertThat(errorsOf("bank")).containsExactly("MESSAGE_TOO_LARGE b");
    }

    @Test
    void a_copied_client_id_is_not_enough() {
        scene.start("shop", "shop", "alice", HOST).join();

        scene.start("shop", "shop", "mallory", HOST).write("a", TOPIC_AUTHORIZATION_FAILED);
        scene.start("shop", "shop", "alice", OTHER_HOST).write("b", TOPIC_AUTHORIZATION_FAILED);
        scene.start("shop", "shop", "mallory", HOST).rejected(GROUP_AUTHORIZATION_FAILED);
        scene.connect("shop-admin", "ANONYMOUS", OTHER_HOST).failLogin("alice");

        assertThat(errorsOf("shop")).isEmpty();
        assertThat(scene.traffic.rejectedClients())
                .hasSize(4)
                .map(RejectedClient::clientId)
                .containsOnly("shop");
    }

    @Test
    void replicas_with_one_client_id_are_told_apart_by_their_address() {
        scene.start("shop", "app", "alice", HOST).join();
        scene.start("bank", "app", "alice", "10.0.0.3").join();
        scene.start("shop", "app", "alice", OTHER_HOST).join().write("a", MESSAGE_TOO_LARGE);

        assertThat(scene.errors("shop").failures())
                .map(each -> each.source().instance())
                .containsExactly("app at 10.0.0.2");
        assertThat(errorsOf("bank")).isEmpty();
    }

    @Test
    void a_client_that_fits_two_groups_only_counts_when_it_names_one() {
        RelayedConnection first = scene.connect("rdkafka", "alice", HOST);
        scene.join("shop", first, "orders");
        scene.join("bank", scene.connect("rdkafka", "alice", HOST), "orders");

        describe(first, "orders", TOPIC_AUTHORIZATION_FAILED);
        first.exchange(
                        new OffsetCommitRequestData().setGroupId("shop"),
                        new OffsetCommitResponseData()
                                .setTopics(List.of(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                                        .setName("orders")
                                        .setPartitions(
                                                List.of(new OffsetCommitResponseData.OffsetCommitResponsePartition()
                                                        .setErrorCode(Errors.OFFSET_METADATA_TOO_LARGE.code()))))),
                        9)
                .run();

        assertThat(errorsOf("shop")).containsExactly("OFFSET_METADATA_TOO_LARGE orders");
        assertThat(errorsOf("bank")).isEmpty();
    }

    @Test
    void a_plain_consumer_does_not_get_the_errors_of_other_programs_with_its_default_id() {
        scene.join("shop", scene.connect("rdkafka", "alice", HOST), "orders");
        RelayedConnection other = scene.connect("rdkafka", "alice", HOST);

        other.exchange(produce(), produced("orders", 0, MESSAGE_TOO_LARGE), 11).run();
        describe(other, "payments", TOPIC_AUTHORIZATION_FAILED);
        other.exchange(new FetchRequestData(), fetched("orders", 0, TOPIC_AUTHORIZATION_FAILED), 12)
                .run();

        assertThat(errorsOf("shop")).containsExactly("TOPIC_AUTHORIZATION_FAILED orders");
    }

    @Test
    void a_plain_consumer_does_not_get_the_topics_of_other_programs_with_its_default_id() {
        RelayedConnection member = scene.connect("rdkafka", "alice", HOST);
        scene.join("shop", member, "orders");
        RelayedConnection other = scene.connect("rdkafka", "alice", HOST);

        member.exchange(new FetchRequestData(), fetched("orders", 1, Errors.NONE), 12)
                .run();
        other.exchange(new FetchRequestData(), fetched("salaries", 1, Errors.NONE), 12)
                .run();

        assertThat(scene.topicUse("shop").topics(TopicUse.Kind.READ)).containsExactly("orders");
    }

    @Test
    void what_happens_just_before_the_join_counts_once_it_is_accepted() {
        Instance shop = scene.start("shop");
        describe(shop.consumer, "orders", Errors.UNKNOWN_TOPIC_OR_PARTITION);
        describe(shop.consumer, "prices", Errors.UNKNOWN_TOPIC_OR_PARTITION);
        describe(shop.consumer, "prices", 1);
        shop.globalConsumer
                .exchange(new FetchRequestData(), fetched("prices", 1, Errors.NONE), 12)
                .run();
        assertThat(scene.traffic.errors("shop")).isEmpty();

        shop.join();

        assertThat(errorsOf("shop")).containsExactly("UNKNOWN_TOPIC_OR_PARTITION orders");
        assertThat(scene.topicUse("shop").topics(TopicUse.Kind.READ_GLOBALLY)).containsExactly("prices");
    }

    @Test
    void a_crashed_application_is_recognized_when_it_fails_to_log_in_or_join_with_a_new_process_id() {
        scene.start("shop").join();
        scene.pass(3600);
        String restarted = "shop-" + new UUID(1, 2);

        scene.start("shop", restarted, "ANONYMOUS", HOST).admin.failLogin("alice");
        findGroup(scene.start("shop", restarted, "alice", OTHER_HOST).consumer, "shop", GROUP_AUTHORIZATION_FAILED);

        assertThat(errorsOf("shop")).containsExactly("SASL_AUTHENTICATION_FAILED", "GROUP_AUTHORIZATION_FAILED");
    }

    @Test
    void a_client_that_was_never_a_member_is_listed_once_until_it_gets_in() {

        for (int restart = 0; restart < 3; restart++) {
            scene.pass(1);
            findGroup(scene.start("shop").consumer, "shop", GROUP_AUTHORIZATION_FAILED);
        }

        assertThat(scene.traffic.errors("shop")).isEmpty();
        assertThat(scene.traffic.rejectedClients()).singleElement().satisfies(client -> {
            assertThat(client.failure().target().id()).isEqualTo("shop");
            assertThat(client.failure().last()).isEqualTo(scene.instant());
        });
        scene.pass(1);
        scene.start("shop").join();
        assertThat(scene.traffic.rejectedClients()).isEmpty();
    }

    @Test
    void a_member_at_another_proxy_vouches_for_the_connections_of_its_process_here() {
        TrafficScene elsewhere = new TrafficScene();
        elsewhere.start("shop", "shop", "alice", HOST).join();
        scene.start("shop", "shop", "alice", HOST).write("a", MESSAGE_TOO_LARGE);

        scene.traffic.learn("shop", elsewhere.errors("shop"), TopicUse.NONE, true);

        assertThat(errorsOf("shop")).containsExactly("MESSAGE_TOO_LARGE a");
    }

    @Test
    void a_member_behind_another_sidecar_does_not_vouch_for_clients_on_this_loopback_interface() {
        TrafficScene elsewhere = new TrafficScene();
        elsewhere.start("bank", "app", "alice", "127.0.0.1").join();
        Instance shop = scene.start("shop", "app", "alice", "127.0.0.1").join();

        scene.traffic.learn("bank", elsewhere.errors("bank"), TopicUse.NONE, false);
        shop.write("a", MESSAGE_TOO_LARGE);

        assertThat(errorsOf("shop")).containsExactly("MESSAGE_TOO_LARGE a");
    }
}
