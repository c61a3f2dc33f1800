package dev.topoxy.monitor.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.testkit.LogLines;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.ProblemEvent;
import dev.topoxy.monitor.judge.diagnosis.ProblemLog;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.ClientBug;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.Heartbeats;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** An application that sends heartbeats, but no metrics. */
class ApplicationsTest {

    private static final String SHOP = "shop";

    private final HeapShare groupsShare = new HeapShare("groups", 1_000_000, "Members are missing");
    private final HeapShare telemetryShare = new HeapShare("telemetry", 1_000_000, "Metrics are missing");
    private final HeapShare verdictsShare = new HeapShare("verdicts", 1_000_000, "Figures are missing");
    private final ReportedMetrics metrics = new ReportedMetrics("other");
    private Instant now = ReportedMetrics.NOW;
    private final GroupRegistry groups = registry();
    private boolean readsStoreGauges = true;

    /** The steady time of the model, which only passes while it diagnoses. */
    private long modelNanos;

    private GroupRegistry registry() {
        return new GroupRegistry(HeapShare.ofBytes(1_000_000), this::nanoTime, () -> now);
    }

    private long nanoTime() {
        return Duration.between(ReportedMetrics.NOW, now).toNanos();
    }

    @SuppressWarnings("NullAway.Init") // each test starts one
    private StubbedModel.Running model;

    /** Starts a proxy with these groups, and returns the applications as it shows them. */
    private Applications applications(GroupRegistry here) {
        model = new StubbedModel(here, Clocks.of(() -> modelNanos, () -> now))
                .fleet(Fleets.of(groups))
                .metrics(metrics)
                .readsStoreGauges(readsStoreGauges)
                .heap(groupsShare, telemetryShare)
                .verdictsIn(verdictsShare)
                .start();
        return model.applications();
    }

    private void join(String member) {
        Heartbeats.observe(
                groups,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(SHOP)
                        .setMemberId(member)
                        .setMemberEpoch(0),
                new StreamsGroupHeartbeatResponseData().setMemberEpoch(1).setHeartbeatIntervalMs(5_000),
                new RequestContext(
                        "main",
                        SecurityProtocol.PLAINTEXT,
                        KafkaPrincipal.ANONYMOUS,
                        InetAddress.getLoopbackAddress(),
                        ApiKeys.STREAMS_GROUP_HEARTBEAT.id,
                        0,
                        "shop-0-StreamThread-1-consumer",
                        1));
    }

    /** This proxy only knows from another one that the members have left. */
    @Test
    void every_application_that_counts_is_shown() {
        join("a");
        Heartbeats.leave(groups, SHOP, "a");
        Applications applications = applications(registry());
        model.diagnose();
        assertThat(applications.list())
                .extracting(Verdict::name)
                .contains(SHOP)
                .allSatisfy(name -> assertThat(applications.find(name)).isPresent());
    }

    @Test
    void an_application_that_has_just_been_restarted_is_not_to_be_restarted_again() {
        applications(groups);
        join("a");
        now = now.plusSeconds(600);
        join("b");
        assertThat(whyNoMetrics()).contains("The first metrics arrive about 20 s after the start.");

        now = now.plusSeconds(31);
        assertThat(whyNoMetrics()).contains("The instances have stopped sending heartbeats and metrics.");

        heartbeat("b");
        assertThat(whyNoMetrics())
                .hasValueSatisfying(reason -> assertThat(reason).contains("enable.metrics.push=false", "3.7.1"));
    }

    @Test
    void stream_threads_that_are_not_asked_for_metrics_get_the_default_as_the_reason_at_once() {
        readsStoreGauges = false;
        applications(groups);
        join("a");

        assertThat(whyNoMetrics().orElseThrow())
                .contains("by default", "docs/applications.md#metrics-of-stream-threads")
                .doesNotContain("enable.metrics.push");
    }

    @Test
    void a_client_version_that_is_not_asked_for_metrics_is_named_as_the_reason_at_once() {
        applications(groups);
        join("a");
        metrics.clientBugs.put(SHOP, ClientBug.SLOW_CLOSE);

        assertThat(whyNoMetrics().orElseThrow())
                .contains("KAFKA-17731", "Upgrade")
                .doesNotContain("enable.metrics.push");
    }

    @Test
    void clients_are_not_blamed_for_metrics_that_did_not_fit_into_the_heap() {
        applications(groups);
        join("a");
        now = now.plusSeconds(31);

        telemetryShare.reject(1);

        assertThat(whyNoMetrics()).contains("The heap share for telemetry is full. Metrics are missing. Raise -Xmx.");
    }

    @Test
    void an_application_is_not_blamed_for_members_that_did_not_fit_into_the_heap() {
        Applications withRoom = applications(groups);
        join("a");
        Heartbeats.leave(groups, SHOP, "a");
        diagnoseFor(120, model::diagnose);
        assertThat(withRoom.verdictOn(SHOP).problems())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.STOPPED);

        groupsShare.reject(1);
        Applications withoutRoom = applications(groups);
        diagnoseFor(120, () -> {
            groupsShare.lost(SHOP, modelNanos);
            model.diagnose();
        });

        assertThat(withoutRoom.verdictOn(SHOP).problems()).isEmpty();
        assertThat(withoutRoom.verdictOn(SHOP).visibility().whyNoMetrics()).isEqualTo(groupsShare.shortage());
    }

    @Test
    void listeners_and_the_log_learn_when_a_problem_starts_and_ends() {
        applications(groups);
        List<ProblemEvent> events = new ArrayList<>();
        model.subscribe(events::add);
        join("a");
        Heartbeats.leave(groups, SHOP, "a");
        try (LogLines log = new LogLines(ProblemLog.class, Level.INFO)) {
            diagnoseFor(90, model::diagnose);
            join("b");
            diagnoseFor(15, model::diagnose);

            assertThat(events)
                    .extracting(ProblemEvent::type)
                    .containsExactly(ProblemEvent.Type.STARTED, ProblemEvent.Type.ENDED);
            assertThat(log.warnings())
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .contains(
                                            "Problem stopped of application shop in cluster main has started: Stopped"),
                            line -> assertThat(line)
                                    .contains("Problem stopped of application shop in cluster main has ended after"));
        }
    }

    @Test
    void readers_get_the_same_dated_verdict_until_the_next_diagnosis() {
        Applications applications = applications(groups);
        join("a");
        model.diagnose();
        Verdict first = applications.verdictOn(SHOP);

        join("b");
        assertThat(applications.verdictOn(SHOP)).isSameAs(first);

        diagnoseFor(5, model::diagnose);
        assertThat(applications.verdictOn(SHOP).diagnosedAt()).contains(now);
        assertThat(applications.verdictOn(SHOP).application().membership().members())
                .hasSize(2);
        assertThat(first.application().membership().members()).hasSize(1);
    }

    @Test
    void a_failure_in_one_application_leaves_the_verdicts_on_the_others() {
        Applications applications = applications(groups);
        model.subscribe(event -> {
            throw new IllegalStateException("broken");
        });
        join("a");
        Heartbeats.leave(groups, SHOP, "a");

        List<String> reasons = new ArrayList<>();
        diagnoseFor(120, () -> {
            model.diagnose();
            applications.verdictOn(SHOP).whyUnknown().ifPresent(reasons::add);
            assertThat(applications.verdictOn("other").diagnosedAt()).contains(now);
        });

        assertThat(reasons).anyMatch(reason -> reason.contains("diagnosis of this application has failed"));
        assertThat(applications.verdictOn(SHOP).status()).isEqualTo(Status.CRITICAL);
    }

    @Test
    void verdicts_that_do_not_fit_keep_their_problems_and_are_never_healthy() {
        Applications applications = applications(groups);
        assertThat(verdictsShare.tryAcquire(verdictsShare.capacity())).isTrue();
        join("a");
        Heartbeats.leave(groups, SHOP, "a");

        diagnoseFor(120, model::diagnose);

        assertThat(applications.verdictOn(SHOP).status()).isEqualTo(Status.CRITICAL);
        assertThat(applications.verdictOn("other").application().reported()).isEmpty();
        assertThat(applications.verdictOn("other").whyUnknown())
                .contains("The heap share for verdicts is full. Figures are missing. Raise -Xmx.");
    }

    private Optional<String> whyNoMetrics() {
        model.diagnose();
        return model.applications().verdictOn(SHOP).visibility().whyNoMetrics();
    }

    private void diagnoseFor(int seconds, Runnable diagnosis) {
        for (int passed = 0; passed < seconds; passed += 5) {
            now = now.plusSeconds(5);
            modelNanos += Duration.ofSeconds(5).toNanos();
            diagnosis.run();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 7_200, -7_200})
    void a_pause_or_a_jump_of_the_clock_is_no_problem_of_the_application(int seconds) {
        Applications applications = applications(groups);
        List<ProblemEvent> events = new ArrayList<>();
        model.subscribe(events::add);

        join("a");
        diagnoseFor(5, model::tick);

        now = now.plusSeconds(seconds);
        diagnoseFor(20, model::tick);
        diagnoseFor(120, () -> {
            heartbeat("a");
            model.tick();
        });
        assertThat(events).isEmpty();

        Heartbeats.leave(groups, SHOP, "a");
        diagnoseFor(75, model::tick);
        assertThat(applications.verdictOn(SHOP).problems())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.STOPPED);
    }

    private void heartbeat(String member) {
        groups.record(MemberEvent.Accepted.alive(
                new MemberEvent.Origin(
                        SHOP, member, Protocol.STREAMS, new ConnectionId("c1"), Client.of(TestClient.ALICE)),
                1));
    }
}
