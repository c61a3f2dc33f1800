package dev.topoxy.monitor.judge.diagnosis;

import static dev.topoxy.monitor.testkit.TrafficScene.HOST;
import static dev.topoxy.monitor.testkit.TrafficScene.describe;
import static dev.topoxy.monitor.testkit.TrafficScene.produce;
import static dev.topoxy.monitor.testkit.TrafficScene.produced;
import static org.apache.kafka.common.protocol.Errors.MESSAGE_TOO_LARGE;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_TOPIC_OR_PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.MemberEvent.Status;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.testkit.RelayedConnection;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.Transactions;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.TrafficScene;
import dev.topoxy.monitor.testkit.TrafficScene.Instance;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ErrorDiagnosisTest {

    /** Part of the normal course of a group, a fetch session or a write. Other rules find loops and lost records. */
    private static final String NORMAL = """
        NONE OFFSET_OUT_OF_RANGE REPLICA_NOT_AVAILABLE ILLEGAL_GENERATION UNKNOWN_MEMBER_ID REBALANCE_IN_PROGRESS
        MEMBER_ID_REQUIRED FENCED_MEMBER_EPOCH STALE_MEMBER_EPOCH TOPIC_ALREADY_EXISTS DUPLICATE_SEQUENCE_NUMBER
        OPERATION_NOT_ATTEMPTED FETCH_SESSION_ID_NOT_FOUND INVALID_FETCH_SESSION_EPOCH FETCH_SESSION_TOPIC_ID_ERROR
        REBOOTSTRAP_REQUIRED UNKNOWN_SUBSCRIPTION_ID TELEMETRY_TOO_LARGE STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED
        SHARE_SESSION_NOT_FOUND INVALID_SHARE_SESSION_EPOCH
        """;

    /** Only for admin tools, and brokers among themselves. */
    private static final String FOR_OTHERS = """
        STALE_CONTROLLER_EPOCH SECURITY_DISABLED LOG_DIR_NOT_FOUND REASSIGNMENT_IN_PROGRESS DELEGATION_TOKEN_AUTH_DISABLED
        DELEGATION_TOKEN_NOT_FOUND DELEGATION_TOKEN_OWNER_MISMATCH DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
        DELEGATION_TOKEN_AUTHORIZATION_FAILED DELEGATION_TOKEN_EXPIRED INVALID_PRINCIPAL_TYPE NON_EMPTY_GROUP
        TOPIC_DELETION_DISABLED STALE_BROKER_EPOCH PREFERRED_LEADER_NOT_AVAILABLE ELIGIBLE_LEADERS_NOT_AVAILABLE
        ELECTION_NOT_NEEDED NO_REASSIGNMENT_IN_PROGRESS GROUP_SUBSCRIBED_TO_TOPIC RESOURCE_NOT_FOUND DUPLICATE_RESOURCE
        UNACCEPTABLE_CREDENTIAL INCONSISTENT_VOTER_SET INVALID_UPDATE_VERSION FEATURE_UPDATE_FAILED SNAPSHOT_NOT_FOUND
        POSITION_OUT_OF_RANGE DUPLICATE_BROKER_REGISTRATION BROKER_ID_NOT_REGISTERED INCONSISTENT_CLUSTER_ID
        TRANSACTIONAL_ID_NOT_FOUND INELIGIBLE_REPLICA NEW_LEADER_ELECTED OFFSET_MOVED_TO_TIERED_STORAGE
        MISMATCHED_ENDPOINT_TYPE UNSUPPORTED_ENDPOINT_TYPE UNKNOWN_CONTROLLER_ID INVALID_REGISTRATION
        FENCED_STATE_EPOCH INVALID_VOTER_KEY DUPLICATE_VOTER VOTER_NOT_FOUND GROUP_DELETION_FAILED CONTROLLER_ID_NOT_REGISTERED
        """;

    private static final Set<String> HARMLESS =
            Set.of((NORMAL + FOR_OTHERS).strip().split("\\s+"));
    private static final String CHANGELOG = "shop-totals-changelog";

    private final TrafficScene scene = new TrafficScene();
    private final Instance shop = scene.start("shop");

    private Membership membership = Membership.NONE;
    private GroupOffsets offsets = GroupOffsets.NONE;

    private List<Problem> problems(GroupErrors errors) {
        Application application = Application.builder("shop", scene.instant())
                .membership(membership.equals(Membership.NONE) ? TrafficScene.membership(errors) : membership)
                .offsets(offsets)
                .topicUse(scene.topicUse("shop"))
                .errors(errors)
                .build();
        return Stream.concat(ErrorDiagnosis.of(application).stream(), TransactionDiagnosis.of(application).stream())
                .toList();
    }

    private List<Problem> problems() {
        return problems(scene.errors("shop"));
    }

    private void assertProblem(String title) {
        assertThat(problems()).map(Problem::title).containsExactly(title);
    }

    private void assertQuiet() {
        assertThat(problems()).isEmpty();
    }

    @Test
    void each_error_of_kafka_clients_is_either_harmless_or_explained() {
        Failure.Target target = new Failure.Target(Operation.WRITE, "{user}$1", OptionalInt.of(3), "id");
        Failure.Source source = new Failure.Source(ClientRole.PRODUCER, "alice", "shop-1", HOST);
        for (Errors error : Errors.values()) {
            Optional<ErrorCatalog.Entry> entry = ErrorCatalog.find(error.name());
            assertThat(entry.isPresent())
                    .as("%s must be either in ErrorCatalog or harmless", error)
                    .isNotEqualTo(HARMLESS.contains(error.name()));
            if (entry.isPresent()) {
                Failure failure = Failure.of(target, error.name(), "", source, scene.instant());
                Problem problem =
                        new ErrorText("shop", failure).problem(entry.get().kind(), "shop-1");
                assertThat((problem.title() + problem.text()).replace("{user}$1", ""))
                        .contains(error.name(), "shop-1")
                        .doesNotContain("{")
                        .endsWith(".");
            }
        }
    }

    @Test
    void both_errors_for_a_changed_topology_get_advice_that_holds_whether_or_not_changes_are_allowed() {
        assertThat(List.of(
                        rejectedJoin(Errors.INVALID_REQUEST, "Topology updates are not supported yet."),
                        rejectedJoin(Errors.STREAMS_INVALID_TOPOLOGY_EPOCH, "")))
                .allSatisfy(problem -> {
                    assertThat(problem.title()).contains("another version of the topology");
                    assertThat(problem.text())
                            .contains("application.id", "topology.changes", "log")
                            .doesNotContain("turn on");
                });
        assertThat(rejectedJoin(Errors.INVALID_REQUEST, "RackId can't be empty.")
                        .title())
                .doesNotContain("topology");
        assertThat(rejectedJoin(Errors.STREAMS_TOPOLOGY_FENCED, "").text()).doesNotContain("topology.changes");
    }

    private Problem rejectedJoin(Errors error, String message) {
        Failure.Target target = new Failure.Target(Operation.JOIN, "", OptionalInt.empty(), "shop");
        Failure.Source source = new Failure.Source(ClientRole.CONSUMER, "alice", "shop-1", HOST);
        return new ErrorText("shop", Failure.of(target, error.name(), message, source, scene.instant()))
                .problem(Problem.Kind.REQUEST_REJECTED, "shop-1");
    }

    @Test
    void a_right_that_was_granted_gives_way_to_all_that_are_still_missing() {
        shop.join().write("totals", Errors.TOPIC_AUTHORIZATION_FAILED);
        scene.pass(540);
        Instance restarted = scene.start("shop").join();
        restarted.write("totals", NONE);
        describe(restarted.admin, CHANGELOG, Errors.TOPIC_AUTHORIZATION_FAILED);
        scene.pass(20);

        assertProblem("User alice may not describe changelog " + CHANGELOG);
        assertThat(problems().get(0).command())
                .isEqualTo(ShellCommand.granting(
                        Stream.empty(), Stream.of(ShellCommand.ALLOW_INTERNAL_TOPICS.with("User:alice", "shop-"))));
        assertThat(problems().get(0).text()).contains("nobody else has names that start with `shop-`");
    }

    @Test
    void a_fatal_error_stays_while_the_application_is_dead_and_ends_when_it_has_run_again() {
        shop.join().run(60);
        shop.write(CHANGELOG, 1, MESSAGE_TOO_LARGE);
        shop.run(1, () -> shop.write(CHANGELOG, NONE));
        scene.pass(20);
        assertProblem("A record is too large for changelog " + CHANGELOG);
        scene.pass(7200);
        Instance restarted = scene.start("shop").join();
        restarted.run(5);
        assertProblem("A record is too large for changelog " + CHANGELOG);
        restarted.run(55);
        assertQuiet();
        scene.start("shop").join();
        assertQuiet();
    }

    @Test
    void an_instance_has_the_same_name_as_in_the_list_of_members() {
        Instance dying = scene.start("shop", "shop-70f4616f-1111-2222-3333-0123456789ab", "alice", "127.0.0.1");
        dying.join().write(CHANGELOG, MESSAGE_TOO_LARGE);
        scene.pass(12);

        assertThat(problems().get(0).text()).startsWith("The producer of localhost (70f4616f) got");
    }

    @Test
    void a_fatal_error_stays_through_a_restart_loop_with_successes_in_between() {
        for (int restart = 0; restart < 5; restart++) {
            Instance next = scene.start("shop").join();
            next.run(4, () -> next.write(CHANGELOG, NONE));
            if (restart > 1) {
                assertThat(problems()).hasSize(1);
            }
            next.write(CHANGELOG, 1, MESSAGE_TOO_LARGE);
        }
    }

    @Test
    void a_batch_that_the_producer_splits_and_sends_again_is_no_problem() {
        shop.join().run(60, () -> {
            shop.write("totals", MESSAGE_TOO_LARGE);
            shop.write("totals", NONE);
            assertQuiet();
        });
    }

    @Test
    void a_split_batch_is_not_blamed_for_an_instance_that_stops() {
        shop.join().run(60);

        splitBatch(shop);
        scene.pass(20);

        assertThat(problems()).extracting(Problem::kind).doesNotContain(Problem.Kind.RECORD_TOO_LARGE);
    }

    @Test
    void split_batches_are_not_blamed_for_an_instance_that_joins() {
        shop.join().run(5, () -> splitBatch(shop));

        shop.join().run(5, () -> splitBatch(shop));

        assertQuiet();
    }

    @Test
    void a_batch_that_is_still_rejected_after_its_splits_is_a_problem() {
        shop.join().run(30, () -> shop.write("totals", 2, MESSAGE_TOO_LARGE));

        assertThat(problems()).extracting(Problem::kind).containsExactly(Problem.Kind.RECORD_TOO_LARGE);
    }

    private static void splitBatch(Instance instance) {
        instance.write("totals", 2, MESSAGE_TOO_LARGE);
        instance.write("totals", 1, NONE);
    }

    @Test
    void the_error_that_has_killed_one_instance_is_over_when_the_others_have_taken_over() {
        TrafficScene sidecar = new TrafficScene();
        Instance other = sidecar.start("shop").join();
        shop.join().run(20);
        shop.write("totals", Errors.TOPIC_AUTHORIZATION_FAILED);
        other.run(50);
        scene.pass(30);

        assertThat(problems(GroupErrors.of(List.of(sidecar.errors("shop"), scene.errors("shop")))))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.title()).isEqualTo("User alice may not write to output topic totals");
                    assertThat(problem.command().orElseThrow()).endsWith("User:alice --operation Write --topic totals");
                });
        other.run(70);
        scene.pass(70);
        assertThat(problems(GroupErrors.of(List.of(sidecar.errors("shop"), scene.errors("shop")))))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER_OR_FOLLOWER", "LEADER_NOT_AVAILABLE", "REQUEST_TIMED_OUT", "KAFKA_STORAGE_ERROR"})
    void a_broker_restart_is_quiet_and_an_outage_is_not(Errors error) {
        shop.join();
        for (int restart = 0; restart < 3; restart++) {
            shop.run(40, () -> {
                shop.write("totals", NONE, error);
                assertQuiet();
            });
            shop.write("totals", NONE, NONE);
        }

        shop.run(62, () -> shop.write("totals", NONE, error));
        assertThat(problems()).map(Problem::kind).containsExactly(Problem.Kind.BROKER_UNAVAILABLE);
        shop.write("totals", NONE, NONE);
        assertQuiet();
    }

    @Test
    void a_first_start_with_missing_internal_topics_is_quiet() {
        shop.join().assigned(new Status(Status.Kind.MISSING_INTERNAL_TOPICS, "Internal topics are missing: x"));
        shop.run(30, () -> {
            describe(shop.consumer, "shop-a-repartition", UNKNOWN_TOPIC_OR_PARTITION);
            describe(shop.admin, CHANGELOG, UNKNOWN_TOPIC_OR_PARTITION);
            assertQuiet();
        });
        scene.pass(600);
        assertQuiet();
    }

    @Test
    void a_changelog_that_cannot_be_created_keeps_its_cause_while_the_broker_tries_again() {
        String missing = "Internal topics are missing: " + CHANGELOG;
        Status retrying = new Status(Status.Kind.MISSING_INTERNAL_TOPICS, missing);
        Status failed = new Status(
                Status.Kind.MISSING_INTERNAL_TOPICS,
                missing + "; Creation failed: " + CHANGELOG + " (Unknown topic config name: retension.ms).");
        shop.join().assigned(failed).run(20);

        for (int attempt = 0; attempt < 10; attempt++) {
            shop.assigned(attempt % 3 == 2 ? failed : retrying).run(10);
            assertThat(problems())
                    .singleElement()
                    .extracting(Problem::text)
                    .asString()
                    .contains("retension.ms");
        }

        shop.assigned();
        assertQuiet();
    }

    @Test
    void the_statuses_of_the_streams_protocol_name_their_topics_until_they_end() {
        shop.join().assigned(new Status(Status.Kind.MISSING_SOURCE_TOPICS, "Source topics returns are missing."));
        shop.run(30);
        assertProblem("Input topic returns does not exist");

        shop.assigned(new Status(
                Status.Kind.MISSING_INTERNAL_TOPICS,
                "Internal topics are missing: a.b; Unauthorized to CREATE on topics " + CHANGELOG + "."));
        assertProblem("User alice may not create topic " + CHANGELOG);

        shop.assigned(new Status(
                Status.Kind.INCORRECTLY_PARTITIONED_TOPICS,
                "Existing topic " + CHANGELOG + " has different number of partitions: expected 4, found 2"));
        assertProblem("Changelog " + CHANGELOG + " has 2 partitions and needs 4");

        shop.assigned();
        assertQuiet();
    }

    @Test
    void a_classic_application_names_the_input_that_was_missing_before_its_join() {
        describe(shop.consumer, "returns", UNKNOWN_TOPIC_OR_PARTITION);
        describe(shop.consumer, "shop-a-repartition", UNKNOWN_TOPIC_OR_PARTITION);
        shop.join("orders", "returns").assigned(new Status(Status.Kind.MISSING_SOURCE_TOPICS, ""));

        assertProblem("Input topic returns does not exist");
    }

    @Test
    void a_classic_leader_that_dies_after_its_input_has_grown_is_explained_by_the_partition_counts() {
        describe(shop.consumer, "orders", 2);
        describe(shop.consumer, "prices", 2);
        shop.join("orders", "prices");
        describe(shop.admin, CHANGELOG, 2);
        shop.assigned().run(60);

        shop.join("orders", "prices");
        describe(shop.admin, CHANGELOG, 2);
        scene.pass(30);
        assertQuiet();

        describe(shop.consumer, "orders", 4);
        assertProblem("Changelog " + CHANGELOG + " has 2 partitions and needs 4");
        shop.join("orders", "prices").assigned();
        assertQuiet();
    }

    @Test
    void failed_logins_in_the_name_of_an_application_only_count_while_it_does_not_run() {
        Instance twin = scene.start("shop");
        shop.join().run(60, () -> {
            twin.admin.failLogin("alice");
            assertQuiet();
        });

        scene.pass(12);
        assertProblem("User alice cannot log in");
        scene.pass(300);
        twin.admin.failLogin("alice");
        assertProblem("User alice cannot log in");
        twin.join();
        assertQuiet();
    }

    private void timeOut(int seconds) {
        shop.producer.exchange(produce("t"), produced("totals", 0, NONE), 11).run();
        shop.run(seconds);
        shop.producer
                .exchange(produce("t"), produced("totals", 0, Errors.INVALID_PRODUCER_EPOCH), 11)
                .run();
        shop.producer.pass(new EndTxnRequestData().setTransactionalId("t"), new EndTxnResponseData());
    }

    private void commit() {
        shop.producer.pass(
                new EndTxnRequestData().setTransactionalId("t").setCommitted(true), new EndTxnResponseData());
    }

    @Test
    void transactions_that_keep_timing_out_are_a_problem_and_a_single_one_is_not() {
        shop.join();
        timeOut(25);
        shop.run(5, this::assertQuiet);
        commit();
        shop.run(400, this::assertQuiet);

        timeOut(25);
        timeOut(25);
        assertProblem("1 transaction timed out");
        shop.run(15);
        assertProblem("2 transactions timed out");
        assertThat(scene.errors("shop").transactions().aborts()).hasSize(3);
        commit();
        assertQuiet();
    }

    /** As seen when a sidecar restarted four minutes after a rolling restart. */
    @Test
    void a_timeout_of_a_closed_producer_is_over_when_all_partitions_have_moved_on() {
        Instant now = scene.instant();
        List<Transactions.Abort> aborts = List.of(
                new Transactions.Abort("closed", "shop-1", now.minusSeconds(250), 10_000, false),
                new Transactions.Abort("running", "shop-2", now.minusSeconds(16), 10_000, false));
        GroupErrors errors = new GroupErrors(
                List.of(),
                List.of(),
                new Transactions(0, Optional.empty(), aborts, Map.of(), List.of()),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of());

        offsets = Offsets.group(Offsets.partition("payments", 0, 939, 2_000, now.minusSeconds(40), now));
        assertThat(problems(errors)).map(Problem::title).containsExactly("1 transaction timed out");

        offsets = Offsets.group(Offsets.partition("payments", 0, 939, 2_000, now.minusSeconds(270), now));
        assertThat(problems(errors)).map(Problem::title).containsExactly("2 transactions timed out");
    }

    @Test
    void transactions_may_time_out_while_a_classic_group_waits_for_a_closed_instance() {
        shop.join();
        Instant closed = scene.instant();
        timeOut(12);
        shop.run(33);
        assertProblem("1 transaction timed out");

        Interruption stopped = new Interruption(List.of("0_1"), closed, Optional.empty(), Rebalance.Reason.MOVED);
        Rebalance removal = new Rebalance(
                2, scene.instant(), Rebalance.Cause.TIMED_OUT, List.of("m2"), List.of("shop-2"), List.of(stopped));
        membership = new Membership(
                List.of(),
                List.of(removal),
                OptionalInt.empty(),
                Optional.of(Protocol.CLASSIC),
                Optional.empty(),
                Optional.empty());
        assertQuiet();

        // The list of members names an instance by its address, and its errors name it by its client id.
        membership = new Membership(
                List.of(),
                List.of(new Rebalance(
                        2,
                        scene.instant(),
                        Rebalance.Cause.TIMED_OUT,
                        List.of("m1"),
                        List.of(TrafficScene.HOST),
                        List.of(stopped))),
                OptionalInt.empty(),
                Optional.of(Protocol.CLASSIC),
                Optional.empty(),
                Optional.empty());
        assertProblem("1 transaction timed out");
    }

    @Test
    void aborts_of_a_plain_producer_belong_to_the_group_whose_offsets_it_commits() {
        shop.join();
        RelayedConnection producer = scene.connect("producer-tx", "alice", TrafficScene.HOST);
        Runnable abort =
                () -> producer.pass(new EndTxnRequestData().setTransactionalId("tx"), new EndTxnResponseData());
        for (Errors result : List.of(Errors.GROUP_AUTHORIZATION_FAILED, NONE)) {
            assertThat(scene.errors("shop").transactions().aborts()).isEmpty();
            var partition = new TxnOffsetCommitResponsePartition().setErrorCode(result.code());
            producer.pass(
                    new TxnOffsetCommitRequestData().setTransactionalId("tx").setGroupId("shop"),
                    new TxnOffsetCommitResponseData()
                            .setTopics(List.of(new TxnOffsetCommitResponseTopic().setPartitions(List.of(partition)))));
            abort.run();
        }
        assertThat(scene.errors("shop").transactions().aborts()).hasSize(1);
    }

    @Test
    void a_failed_write_lasts_while_the_restarted_application_may_not_have_got_as_far() {
        shop.join().run(5);

        shop.write(CHANGELOG, Errors.MESSAGE_TOO_LARGE);
        scene.pass(20);
        Instance restarted = scene.start("shop").join();
        restarted.run(40);

        assertThat(problems()).extracting(Problem::kind).containsExactly(Problem.Kind.RECORD_TOO_LARGE);

        restarted.run(20, () -> restarted.write(CHANGELOG, NONE));
        assertQuiet();
    }

    @Test
    void a_producer_that_is_fenced_before_its_timeout_has_a_twin() {
        shop.join();
        timeOut(2);
        assertQuiet();
        timeOut(2);
        timeOut(2);

        assertProblem("The producer keeps being fenced");
    }

    @Test
    void a_quota_is_a_problem_while_it_takes_much_of_the_time() {
        Runnable barely =
                shop.producer.exchange(produce(), produced("totals", 0, NONE).setThrottleTimeMs(20), 11);
        Runnable mostly =
                shop.producer.exchange(produce(), produced("totals", 0, NONE).setThrottleTimeMs(900), 11);
        shop.join().run(30, barely);
        assertQuiet();

        shop.run(20, mostly);
        assertProblem("A quota slows down writing");
        shop.run(16);
        assertQuiet();
    }
}
