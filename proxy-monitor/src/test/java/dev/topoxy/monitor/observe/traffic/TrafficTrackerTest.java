package dev.topoxy.monitor.observe.traffic;

import static dev.topoxy.monitor.testkit.TrafficScene.HOST;
import static dev.topoxy.monitor.testkit.TrafficScene.describe;
import static dev.topoxy.monitor.testkit.TrafficScene.fetched;
import static dev.topoxy.monitor.testkit.TrafficScene.id;
import static dev.topoxy.monitor.testkit.TrafficScene.metadata;
import static dev.topoxy.monitor.testkit.TrafficScene.produce;
import static dev.topoxy.monitor.testkit.TrafficScene.produced;
import static org.apache.kafka.common.protocol.Errors.MESSAGE_TOO_LARGE;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.observe.activity.ActivityTracker;
import dev.topoxy.monitor.observe.broker.BrokerTracker;
import dev.topoxy.monitor.observe.group.Lateness;
import dev.topoxy.monitor.observe.traffic.TopicUse.Kind;
import dev.topoxy.monitor.testkit.TrafficScene;
import dev.topoxy.monitor.testkit.TrafficScene.Instance;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficTrackerTest {
    private final TrafficScene scene = new TrafficScene();
    private final Instance shop = scene.start("shop").join("orders");

    private static void read(RelayedConnection client, String topic) {
        client.exchange(new FetchRequestData(), fetched(topic, 10, NONE), 12).run();
    }

    @Test
    void each_client_of_an_application_shows_its_own_use_of_topics() {
        CreateTopicsResponseData created = new CreateTopicsResponseData();
        created.topics().add(new CreateTopicsResponseData.CreatableTopicResult().setName("shop-a-repartition"));
        DeleteRecordsResponseData.DeleteRecordsTopicResult deleted =
                new DeleteRecordsResponseData.DeleteRecordsTopicResult().setName("shop-a-repartition");
        deleted.partitions().add(new DeleteRecordsResponseData.DeleteRecordsPartitionResult());
        DeleteRecordsResponseData purged = new DeleteRecordsResponseData();
        purged.topics().add(deleted);

        read(shop.consumer, "orders");
        read(shop.restoreConsumer, "shop-a-changelog");
        read(shop.globalConsumer, "prices");
        shop.write("totals", NONE);
        shop.write("denied", Errors.TOPIC_AUTHORIZATION_FAILED);
        describe(shop.admin, "shop-a-changelog", 3);
        shop.admin.pass(new MetadataRequestData().setTopics(null), metadata("unrelated", 1, NONE));
        shop.admin.pass(new CreateTopicsRequestData(), created);
        shop.admin.pass(new DeleteRecordsRequestData(), purged);

        TopicUse use = scene.topicUse("shop");
        assertThat(use.uses())
                .map(each -> each.topic() + " " + each.kind())
                .containsExactly(
                        "orders SUBSCRIBED",
                        "orders READ",
                        "prices READ_GLOBALLY",
                        "shop-a-changelog RESTORED",
                        "shop-a-changelog DESCRIBED",
                        "shop-a-repartition DESCRIBED",
                        "shop-a-repartition CREATED",
                        "shop-a-repartition PURGED",
                        "totals WRITTEN");
        assertThat(use.size("shop-a-changelog").orElseThrow().partitions()).isEqualTo(3);
        assertThat(use.adminSeen()).contains(scene.instant());
    }

    @Test
    void a_topic_id_whose_metadata_did_not_pass_is_looked_up_once_and_nothing_is_lost() {
        shop.producer.pass(produce(), produced("totals", 0, NONE, MESSAGE_TOO_LARGE));
        assertThat(scene.errors("shop").failures()).isEmpty();

        shop.producer.description.complete(metadata("totals", 2, NONE));

        assertThat(shop.producer.described).containsExactly(id("totals"));
        assertThat(scene.topicUse("shop").topics(Kind.WRITTEN)).containsExactly("totals");
        assertThat(scene.errors("shop").failures()).singleElement().satisfies(failure -> {
            assertThat(failure.topic()).isEqualTo("totals");
            assertThat(failure.target().partition()).hasValue(1);
        });
    }

    @Test
    void only_a_success_in_the_same_partition_ends_a_failure() {
        shop.write("totals", NONE, NOT_ENOUGH_REPLICAS);
        shop.run(3, () -> shop.write("totals", NONE, NOT_ENOUGH_REPLICAS));
        shop.write("totals", NONE);
        shop.write("other", NONE, NONE);

        assertThat(scene.errors("shop").failures()).singleElement().satisfies(failure -> {
            assertThat(failure.count()).isEqualTo(4);
            assertThat(failure.since()).isEqualTo(scene.instant().minusSeconds(3));
            assertThat(failure.succeededSince()).isFalse();
        });
        shop.write("totals", NONE, NONE);
        assertThat(scene.errors("shop").failures()).singleElement().matches(Failure::succeededSince);
    }

    @Test
    void the_errors_of_a_broker_restart_do_not_displace_a_fatal_one() {
        shop.write("totals", MESSAGE_TOO_LARGE);
        for (int topic = 0; topic < 200; topic++) {
            scene.pass(1);
            shop.write("t" + topic, Errors.NOT_LEADER_OR_FOLLOWER);
        }

        assertThat(scene.errors("shop").failures())
                .hasSize(50)
                .map(Failure::error)
                .contains("MESSAGE_TOO_LARGE");
    }

    @Test
    void the_owner_of_an_open_transaction_is_known_by_its_first_offset_until_it_ends() {
        RelayedConnection loader = scene.connect("loader", "bob", HOST);
        loader.exchange(produce("load-1"), produced("orders", 638, NONE), 11).run();
        loader.exchange(produce("load-1"), produced("orders", 700, NONE), 11).run();
        shop.producer
                .exchange(produce("shop-1"), produced("orders", 650, NONE), 11)
                .run();
        OpenTransactions open = scene.traffic.transactions();

        assertThat(open.ownerOf("orders", 0, 638)).contains("load-1");
        assertThat(open.ownerOf("orders", 0, 650)).contains("shop-1");
        assertThat(open.ownerOf("orders", 0, 700)).isEmpty();

        scene.connect("loader", "bob", HOST)
                .pass(
                        new EndTxnRequestData().setTransactionalId("load-1").setCommitted(true),
                        new EndTxnResponseData());
        assertThat(open.ownerOf("orders", 0, 638)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 12, 11", "500, 12, 11", "1, 18, 13", "500, 18, 13"})
    void a_fetch_or_produce_without_news_allocates_nothing(int partitions, int fetchVersion, int produceVersion) {
        Errors[] results = Collections.nCopies(partitions, NONE).toArray(Errors[]::new);
        describe(shop.admin, "orders", partitions);
        describe(shop.admin, "totals", partitions);
        scene.start("shop").join().write("elsewhere", MESSAGE_TOO_LARGE);
        RelayedConnection stranger = scene.connect("rdkafka", "bob", HOST);
        var brokers = new BrokerTracker(
                scene.traffic, () -> Lateness.WITHOUT_STALL, HeapShare.unlimited(), new VirtualTime(scene.instant()));
        var activity =
                new ActivityTracker(scene.traffic.attribution(), brokers, HeapShare.unlimited(), System::nanoTime);
        scene.alsoObserveWith(activity);
        TrafficScene.Instance measured = scene.start("shop").join();
        Runnable[] exchanges = {
            measured.consumer.exchange(new FetchRequestData(), fetched("orders", 5, results), fetchVersion),
            measured.producer.exchange(produce("shop-1"), produced("totals", 5, results), produceVersion),
            shop.consumer.exchange(new FetchRequestData(), fetched("orders", 5, results), fetchVersion),
            shop.consumer.exchange(new FetchRequestData(), fetched("totals", 5, results), fetchVersion),
            shop.restoreConsumer.exchange(new FetchRequestData(), fetched("totals", 5, results), fetchVersion),
            shop.producer.exchange(produce("shop-1"), produced("totals", 5, results), produceVersion),
            stranger.exchange(produce(), produced("orders", 5, results), produceVersion),
            stranger.exchange(new FetchRequestData(), fetched("orders", 5, results), fetchVersion)
        };
        Runnable all = () -> {
            for (int i = 0; i < 200 * exchanges.length; i++) {
                exchanges[i % exchanges.length].run();
            }
        };

        // The first rounds have news, and load classes.
        assertThat(LongStream.range(0, 4).map(round -> allocatedBy(all)).min()).hasValue(0);
        assertThat(scene.topicUse("shop").topics(Kind.READ)).containsExactly("orders", "totals");
        activity.sample();
        assertThat(activity.waits("shop").orElseThrow().brokers().get(0).responses())
                .isPositive();
        assertThat(scene.traffic.transactions().ownerOf("totals", partitions - 1, 5))
                .isPresent();
    }

    private static long allocatedBy(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void clients_that_fail_to_log_in_cannot_displace_an_application_or_exceed_the_share() {
        HeapShare share = HeapShare.ofBytes(1 << 20);
        TrafficScene small = new TrafficScene(share);
        small.start("shop").join().write("totals", MESSAGE_TOO_LARGE);

        for (int i = 0; i < 2000; i++) {
            small.connect("client-" + i, "ANONYMOUS", HOST).failLogin("x".repeat(5000));
        }

        assertThat(small.errors("shop").failures()).hasSize(1);
        assertThat(small.traffic.rejectedClients()).isNotEmpty().hasSizeLessThanOrEqualTo(20);
        assertThat(share.used()).isLessThan(share.capacity() / 10);
        assertThat(share.rejections()).isZero();
    }
}
