package dev.topoxy.monitor.model.discovery;

import static dev.topoxy.monitor.model.discovery.SimulatedCluster.STREAMS_METADATA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.GroupPresence;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.testkit.DescribedClassicGroup;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.offset.PolledOffsets;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.Brokers;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Heartbeats;
import dev.topoxy.monitor.view.Applications;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs rounds of five seconds against a simulated cluster, and looks at the resulting applications. */
@Tag("long")
class DiscoveryTest {

    private static final String REPARTITION = "shop-by-key-repartition";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final SimulatedCluster cluster = new SimulatedCluster();
    private final HeapShare share = HeapShare.ofBytes(50_000_000);
    private final GroupRegistry registry = new GroupRegistry(share, this::nanos, this::now);
    private final Fleet fleet = new Fleet(registry, Duration.ofSeconds(10), share, this::nanos);

    /** The kinds of all problems that were ever reported for the shop. */
    private final List<Problem.Kind> reported = new ArrayList<>();

    private Discovery discovery;
    private StubbedModel.Running model;
    private Applications applications;
    private int second;

    private long nanos() {
        return Duration.ofSeconds(second).toNanos();
    }

    private Instant now() {
        return Instant.parse("2026-01-05T14:00:00Z").plusSeconds(second);
    }

    @BeforeEach
    void start() {
        cluster.topics.putAll(Map.of("orders", 2, REPARTITION, 2, "shop-totals-changelog", 2));
        run("shop", "shop-0", "shop-1");
        produce(100);
        commit(90);
        start(share);
    }

    private void start(HeapShare forDiscovery) {
        Brokers.Connector connector = new Brokers.Connector() {
            @Override
            public Brokers open(int maxResponseBytes) {
                return cluster;
            }

            @Override
            public boolean hasCredentials() {
                return false;
            }
        };
        discovery = new Discovery(
                "main", fleet, connector, cluster, forDiscovery, Clocks.inline(Clocks.of(this::nanos, this::now)));
        model = new StubbedModel(registry, Clocks.wall(this::now))
                .fleet(fleet)
                .discovered(discovery)
                .heap(share, share)
                .start();
        applications = model.applications();
    }

    private DescribedGroup run(String group, String... members) {
        List<String> topics = group.equals("shop") ? List.of("orders", REPARTITION) : List.of("orders");
        DescribedGroup described = DescribedClassicGroup.of(group, List.of(members), topics, 2);
        cluster.add(described);
        return described;
    }

    private void produce(long end) {
        cluster.ends.put(ORDERS, end);
    }

    private void commit(long offset) {
        cluster.commit("shop", ORDERS, offset, STREAMS_METADATA);
    }

    private void pass(int seconds) {
        pass(seconds, any -> {});
    }

    private void pass(int seconds, IntConsumer eachRound) {
        for (int end = second + seconds; second < end; ) {
            second += 5;
            eachRound.accept(second);
            discovery.round();
            model.diagnose();
            applications.verdictOn("shop").problems().forEach(problem -> reported.add(problem.kind()));
        }
    }

    private Application shop() {
        return applications.find("shop").orElseThrow().application();
    }

    private List<String> names() {
        return applications.list().stream().map(Verdict::name).sorted().toList();
    }

    @Test
    void an_application_has_its_instances_tasks_drawing_and_lag_after_the_first_round() {
        run("reader", "consumer").setProtocolData("range");
        run("connect", "worker").setProtocolType("connect");
        pass(5);

        assertThat(names()).containsExactly("shop");
        assertThat(shop().discovered()).isPresent();
        assertThat(shop().membership().members()).extracting(Member::instance).containsExactly("shop-0", "shop-1");
        assertThat(shop().activeTasks())
                .isEqualTo(Map.of("0_0", "shop-0", "1_0", "shop-0", "0_1", "shop-1", "1_1", "shop-1"));
        assertThat(shop().lag()).hasValue(10);
        PartialTopology topology = applications.groups().partialTopology("shop").orElseThrow();
        assertThat(topology.sourceTopics()).containsExactly("orders");
        assertThat(topology.repartitionTopics()).containsExactly(REPARTITION);
        assertThat(topology.stores("shop")).containsExactly("totals");
        assertThat(applications.discoveryGaps()).isEmpty();
    }

    @Test
    void the_topics_of_an_application_with_a_longer_id_are_not_taken() {
        run("shop-eu", "eu-0");
        run("shop-by", "consumer").setProtocolData("range");
        cluster.topics.putAll(
                Map.of("shop-eu-sums-changelog", 2, "shop-by-day-changelog", 2, "shop-deleted-sums-changelog", 7));
        pass(5);

        assertThat(shop().discovered().orElseThrow().changelogs())
                .containsExactly("shop-by-day-changelog", "shop-totals-changelog");
        assertThat(discovery.find("shop-eu").orElseThrow().changelogs()).containsExactly("shop-eu-sums-changelog");
    }

    @Test
    void an_application_with_a_longer_id_keeps_its_topics_when_its_group_is_gone() {
        run("shop-eu", "eu-0");
        cluster.topics.put("shop-eu-totals-changelog", 2);
        pass(5);

        cluster.groups.clear();
        run("shop", "shop-0", "shop-1");
        pass(660);

        assertThat(names()).containsExactly("shop");
        assertThat(shop().discovered().orElseThrow().changelogs()).containsExactly("shop-totals-changelog");
    }

    @Test
    void a_generated_name_reveals_an_application_with_a_longer_id_whose_group_is_not_listed() {
        String own = "shop-KSTREAM-REDUCE-STATE-STORE-0000000001-changelog";
        cluster.topics.putAll(Map.of(
                own, 2, "shop-eu-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog", 2, "shop-eu-sums-changelog", 2));
        pass(5);

        assertThat(shop().discovered().orElseThrow().changelogs()).containsExactly(own, "shop-totals-changelog");
    }

    @Test
    void an_application_that_keeps_up_with_rare_commits_is_healthy() {
        pass(600, now -> {
            produce(100 + now * 50L);
            if (now % 30 == 0) {
                commit(100 + now * 50L);
            }
        });

        assertThat(reported).isEmpty();
        assertThat(applications.verdictOn("shop").status()).isEqualTo(Verdict.Status.HEALTHY);
    }

    @Test
    void an_application_that_is_too_slow_falls_behind() {
        pass(180, now -> {
            produce(100 + now * 50L);
            commit(100 + now * 20L);
        });

        assertThat(applications.verdictOn("shop").problems())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.FALLING_BEHIND);
    }

    @Test
    void records_that_may_wait_for_a_restore_are_reported_without_a_cause() {
        pass(180, now -> produce(100 + now * 50L));

        assertThat(reported).containsOnly(Problem.Kind.NO_PROGRESS);
        assertThat(applications.verdictOn("shop").problems().get(0).text()).contains("Topoxy cannot see why.");
    }

    @Test
    void a_rebalance_and_a_restart_keep_the_drawing_and_raise_no_problem() {
        pass(5);
        DescribedClassicGroup.rebalancing(run("shop", "shop-0"));
        pass(10);
        assertThat(shop().membership().members()).hasSize(1);
        run("shop");
        pass(30);
        assertThat(shop().discovered().orElseThrow().topology()).isPresent();
        run("shop", "shop-2");
        pass(60);

        assertThat(reported).isEmpty();
    }

    @Test
    void an_application_that_was_never_seen_running_is_recognized_and_reported_as_stopped() {
        run("shop");
        run("reader");
        cluster.commit("reader", ORDERS, 5, "");
        cluster.topics.put("reader-of-a-deleted-application-changelog", 2);
        pass(90);

        assertThat(names()).containsExactly("shop");
        assertThat(applications.verdictOn("shop").problems()).singleElement().satisfies(problem -> {
            assertThat(problem.title()).isEqualTo("No instance is reading");
            assertThat(problem.text()).startsWith("About 10 records wait");
        });
    }

    @Test
    void an_application_that_never_finishes_a_rebalance_is_found() {
        DescribedClassicGroup.rebalancing(run("shop", "shop-0"));
        DescribedClassicGroup.rebalancing(run("reader", "consumer"))
                .members()
                .get(0)
                .setClientId("consumer-reader-1");
        pass(5);

        assertThat(names()).containsExactly("shop");
        assertThat(shop().membership().members()).hasSize(1);
        assertThat(shop().lag()).hasValue(10);
    }

    @Test
    void deleted_records_and_a_marker_do_not_wait_for_a_stopped_application() {
        cluster.starts.put(ORDERS, 99L);
        run("shop");
        pass(120);

        assertThat(shop().lag()).hasValue(1);
        assertThat(reported).isEmpty();
    }

    @Test
    void the_lag_is_unknown_while_a_partition_with_records_has_no_commit() {
        cluster.ends.put(new TopicPartition("orders", 1), 5L);
        pass(5);

        assertThat(shop().lag()).isEmpty();
        assertThat(shop().offsets().whyUnknown()).get().asString().contains("has not committed");
    }

    @Test
    void a_deleted_group_disappears() {
        pass(5);
        cluster.groups.clear();
        pass(35);

        assertThat(names()).isEmpty();
        assertThat(applications.discoveryGaps()).singleElement().asString().contains("list no groups", "DESCRIBE");
    }

    @Test
    void an_application_that_connects_through_the_proxy_is_left_to_it_also_when_it_leaves() {
        pass(5);
        Heartbeats.observe(
                registry,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("shop")
                        .setMemberId("here")
                        .setProcessId("process"),
                new StreamsGroupHeartbeatResponseData()
                        .setMemberId("here")
                        .setMemberEpoch(1)
                        .setHeartbeatIntervalMs(5_000),
                TestClient.ALICE);
        model.diagnose();
        assertThat(shop().discovered()).isEmpty();
        assertThat(shop().membership().members()).extracting(Member::id).containsExactly("here");
        cluster.described.clear();
        pass(10);
        assertThat(cluster.described).isEmpty();

        Heartbeats.leave(registry, "shop", "here");
        pass(20);
        assertThat(names()).containsExactly("shop");
        assertThat(shop().discovered()).isEmpty();

        // The broker still has members, so the application runs without the proxy.
        pass(60);
        assertThat(shop().discovered()).isPresent();
    }

    @Test
    void a_restricted_view_hides_discovered_applications() {
        run("other", "other-0");
        pass(5);

        Applications view = applications.restrictedTo("other"::equals);

        assertThat(view.list()).extracting(Verdict::name).containsExactly("other");
        assertThat(view.find("shop")).isEmpty();
        assertThat(view.groups().allIds()).containsExactly("other");
        assertThat(new TopicDirectory(view).of("shop").uses()).isEmpty();
    }

    @Test
    void thousands_of_groups_are_described_once_and_in_batches() {
        IntStream.range(0, 2_000).forEach(i -> run("reader-" + i, "consumer").setProtocolData("range"));
        IntStream.range(0, 2_000).forEach(i -> run("empty-" + i));
        pass(5);
        assertThat(cluster.described).hasSize(GroupScan.MAX_GROUPS_PER_ROUND / BrokerQueries.GROUPS_PER_REQUEST);

        pass(60);

        assertThat(names()).containsExactly("shop");
        assertThat(cluster.described)
                .allSatisfy(batch -> assertThat(batch).hasSizeLessThanOrEqualTo(BrokerQueries.GROUPS_PER_REQUEST));
        assertThat(cluster.described.stream().flatMap(List::stream).filter(id -> !id.equals("shop")))
                .hasSize(2_000)
                .doesNotHaveDuplicates();
    }

    @Test
    void a_group_that_is_too_large_does_not_hide_others() {
        run("giant", "giant-0");
        cluster.tooLarge.add("giant");
        pass(30);

        assertThat(names()).containsExactly("shop");
        assertThat(applications.discoveryGaps()).singleElement().asString().contains("too large");
    }

    @Test
    void too_many_partitions_are_not_taken_for_brokers_that_do_not_answer() {
        cluster.tooLarge.add("orders");
        for (int round = 0; round < 4; round++) {
            pass(5);
            assertThat(applications.discoveryGaps()).singleElement().asString().contains("too large");
        }

        cluster.tooLarge.clear();
        pass(10);
        assertThat(applications.discoveryGaps()).isEmpty();
        assertThat(shop().lag()).hasValue(10);
    }

    @Test
    void only_the_groups_whose_turn_it_is_are_expanded_into_partitions() {
        Map<TopicPartition, String> many = IntStream.range(0, 6_000)
                .boxed()
                .collect(Collectors.toMap(number -> new TopicPartition("wide", number), number -> ""));
        PolledOffsets offsets = new PolledOffsets(cluster, share, this::nanos, this::now);
        List<String> expanded = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            offsets.poll(List.of("a", "b", "c", "d"), id -> {
                expanded.add(id);
                return new PolledOffsets.Reading(id, many, false);
            });
        }

        assertThat(expanded).containsExactly("a", "b", "c", "d");
    }

    @Test
    void a_token_that_cannot_be_obtained_is_not_blamed_on_the_brokers() {
        cluster.loginFailure = Optional.of(new KafkaException(new LoginException("invalid_client")));
        pass(5);

        assertThat(applications.discoveryGaps()).singleElement().asString().contains("its login");
    }

    @Test
    void groups_that_do_not_fit_into_the_heap_are_reported() {
        HeapShare small = HeapShare.ofBytes(100_000);
        start(small);
        IntStream.range(0, 2_000).forEach(i -> run("empty-" + i));
        pass(5);

        assertThat(applications.discoveryGaps()).singleElement().asString().contains("Raise -Xmx");
        assertThat(small.shortage()).isEmpty();
    }

    @Test
    void missing_rights_are_named_without_the_group() {
        run("secret", "secret-0");
        cluster.denied.addAll(List.of("secret", "orders"));
        pass(60);

        assertThat(applications.discoveryGaps())
                .singleElement()
                .asString()
                .contains("DESCRIBE")
                .doesNotContain("secret");
        assertThat(shop().lag()).isEmpty();
        assertThat(shop().offsets().whyUnknown()).get().asString().contains("DESCRIBE");
        assertThat(cluster.described.stream().flatMap(List::stream)).containsOnlyOnce("secret");
    }

    @Test
    void a_failed_connection_names_the_fix_and_leaves_no_application_healthy() {
        commit(100);
        pass(10);
        assertThat(applications.verdictOn("shop").status()).isEqualTo(Verdict.Status.HEALTHY);
        cluster.isDown = true;
        pass(60);
        assertThat(applications.discoveryGaps()).singleElement().asString().contains("--command-config");
        assertThat(applications.verdictOn("shop").status()).isEqualTo(Verdict.Status.UNKNOWN);
        assertThat(shop().lag()).isEmpty();

        cluster.loginFailure = Optional.of(new SaslAuthenticationException("wrong password"));
        pass(5);
        assertThat(applications.discoveryGaps()).singleElement().asString().contains("login");

        cluster.loginFailure = Optional.empty();
        cluster.isDown = false;
        pass(5);
        assertThat(applications.discoveryGaps()).isEmpty();
        assertThat(reported).isEmpty();
    }

    @Test
    void a_group_only_counts_as_absent_while_all_brokers_list_their_groups() {
        assertThat(discovery.presence("shop")).isEqualTo(GroupPresence.UNKNOWN);
        pass(10);
        assertThat(discovery.presence("shop")).isEqualTo(GroupPresence.RUNNING);
        assertThat(discovery.presence("retired")).isEqualTo(GroupPresence.NOT_SEEN);

        cluster.isDown = true;
        pass(60);
        assertThat(discovery.presence("shop")).isEqualTo(GroupPresence.RUNNING);
        assertThat(discovery.presence("retired")).isEqualTo(GroupPresence.UNKNOWN);

        cluster.isDown = false;
        cluster.groups.remove("shop");
        pass(60);
        assertThat(discovery.presence("shop")).isEqualTo(GroupPresence.NOT_SEEN);
    }
}
