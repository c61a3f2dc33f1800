package dev.topoxy.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.testkit.CheckpointHistory;
import dev.topoxy.monitor.testkit.LastingRecords;
import dev.topoxy.monitor.testkit.TestModel;
import dev.topoxy.monitor.view.Applications;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterModelTest {

    private final VirtualTime time = new VirtualTime(Instant.parse("2026-01-05T14:00:00Z"));
    private final HeapShare share = new HeapShare("groups", 2_000_000, "Members are missing");
    private final ClusterModel model =
            TestModel.on(time.newRunner()).heap(share, HeapShare.unlimited()).start();

    private void join(String group) {
        join(model, group);
    }

    static void join(ClusterModel model, String group) {
        new ScriptedConnection(StubBroker.kafka43(), model)
                .relay(
                        new JoinGroupRequestData()
                                .setGroupId(group)
                                .setProtocolType("consumer")
                                .setSessionTimeoutMs(45_000),
                        9)
                .accept(new JoinGroupResponseData()
                        .setGenerationId(1)
                        .setProtocolName("stream")
                        .setMemberId("member"));
    }

    private static void leave(ClusterModel model, String group) {
        new ScriptedConnection(StubBroker.kafka43(), model)
                .relay(new LeaveGroupRequestData().setGroupId(group).setMemberId("member"), 2)
                .accept(new LeaveGroupResponseData());
    }

    private Applications applications() {
        return model.applications().orElseThrow();
    }

    @Test
    void a_join_before_the_start_of_the_monitor_is_observed_with_its_own_time() {
        ClusterModel starting = TestModel.on(time.newRunner()).startRelaying();
        Instant joined = time.newRunner().clock().instant();
        join(starting, "early");
        time.advance(Duration.ofSeconds(8));
        assertThat(starting.applications()).isEmpty();

        starting.settle();
        time.advance(Duration.ofSeconds(6));

        assertThat(starting.applications()
                        .orElseThrow()
                        .verdictOn("early")
                        .application()
                        .membership()
                        .members())
                .singleElement()
                .satisfies(member -> assertThat(member.lastSeen()).isEqualTo(joined));
    }

    @Test
    void a_connection_gets_the_same_filters_before_and_after_the_start_of_the_monitor() {
        ClusterModel starting = TestModel.on(time.newRunner()).startRelaying();
        var connection = new ScriptedConnection(StubBroker.kafka43(), starting);
        List<ApiKeys> before =
                starting.filters(connection).stream().map(Filter::apiKey).toList();

        starting.settle();

        assertThat(starting.filters(connection).stream().map(Filter::apiKey))
                .contains(ApiKeys.PUSH_TELEMETRY)
                .isEqualTo(before);
    }

    @Test
    void a_model_that_closes_before_the_start_of_its_monitor_releases_the_recorded_traffic() {
        HeapShare backlog = HeapShare.unlimited();
        ClusterModel starting = TestModel.on(time.newRunner()).backlog(backlog).startRelaying();
        join(starting, "early");
        assertThat(backlog.used()).isPositive();

        starting.close();

        assertThat(backlog.used()).isZero();
    }

    /** Also covers methods that are added later. */
    @Test
    void no_answer_about_a_hidden_application_reveals_whether_it_exists() throws Exception {
        join("shop");
        leave(model, "shop");
        time.advance(Duration.ofMinutes(5));
        assertThat(applications().verdictOn("shop").problems()).isNotEmpty();
        Applications view = applications().restrictedTo("other"::equals);

        for (Object source : List.of(view, view.groups())) {
            for (Method question : questionsByName(source)) {
                assertThat(String.valueOf(question.invoke(source, "shop")).replace("shop", "absent"))
                        .as("%s", question)
                        .isEqualTo(String.valueOf(question.invoke(source, "absent")));
            }
        }
        assertThat(view.list()).isEmpty();
        assertThat(view.problemCounts()).isEmpty();
        assertThat(view.diagnosed()).isEmpty();
        assertThat(view.restrictedTo(any -> true).find("shop")).isEmpty();
    }

    private static List<Method> questionsByName(Object source) {
        List<Method> questions = Stream.of(source.getClass().getMethods())
                .filter(method -> List.of(method.getParameterTypes()).equals(List.of(String.class)))
                .filter(method -> !method.getName().equals("shows"))
                .toList();
        assertThat(questions).isNotEmpty();
        return questions;
    }

    @Test
    void restarts_that_do_not_fit_into_their_part_are_a_shortage() {
        HeapShare restarts = share.part(MonitorHeapParts.RESTARTS);
        assertThat(restarts.tryAcquire(restarts.capacity())).isTrue();

        join("shop");
        leave(model, "shop");
        time.runDue();

        assertThat(share.shortage())
                .contains("The heap share for groups is full. Restarts may be missing. Raise -Xmx.");
        time.advance(Duration.ofMinutes(5));
        assertThat(applications().verdictOn("shop").problems())
                .as("the members are still known")
                .isNotEmpty();
    }

    @Test
    void after_a_restart_a_sidecar_only_takes_the_applications_of_its_own_store_for_its_own() {
        assertThat(problemsAfterRestart(LastingRecords.likeFiles(time))).isNotEmpty();
        assertThat(problemsAfterRestart(LastingRecords.likeTopic(time))).isEmpty();
    }

    private List<Problem> problemsAfterRestart(LastingRecords records) {
        ScriptedService store = new ScriptedService();
        store.history = Optional.of(new CheckpointHistory(records));
        TestModel sidecar = TestModel.on(time.newRunner())
                .mode(Mode.SIDECAR)
                .ownApplicationsOnly()
                .descriptions(store);
        try (ClusterModel first = sidecar.start()) {
            join(first, "shop");
            leave(first, "shop");
            time.advance(Duration.ofMinutes(5));
            assertThat(first.applications().orElseThrow().verdictOn("shop").problems())
                    .isNotEmpty();
        }
        ClusterModel second = sidecar.start();
        time.advance(Duration.ofSeconds(10));
        return second.applications().orElseThrow().verdictOn("shop").problems();
    }

    @Test
    void a_closed_model_diagnoses_no_more() {
        join("shop");

        model.close();
        time.advance(Duration.ofMinutes(5));

        assertThat(applications().verdictOn("shop").problems()).isEmpty();
    }

    /** A reload that turns monitoring off closes the monitor, and must succeed above all if that is broken. */
    @Test
    void a_monitor_that_cannot_save_its_state_is_closed_all_the_same() {
        GroupRecords broken = (GroupRecords) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupRecords.class}, (self, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return false;
                    }
                    throw new IllegalStateException("broken");
                });
        ScriptedService store = new ScriptedService();
        store.history = Optional.of(new CheckpointHistory(broken));
        ClusterModel failing =
                TestModel.on(time.newRunner()).descriptions(store).start();

        assertThatCode(failing::close).doesNotThrowAnyException();
    }

    /** Without the reports of the stall, the same silence is the broker's fault. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void a_stuck_event_loop_is_not_blamed_on_the_broker(boolean isStuck, boolean isAnsweredLater) {
        join("shop");
        var connection = new ScriptedConnection(StubBroker.kafka43(), model);
        var unanswered = connection.relay(
                new OffsetCommitRequestData().setGroupId("shop").setMemberId("member"), 8);
        Set<Problem.Kind> shown = EnumSet.noneOf(Problem.Kind.class);

        for (int second = 1; second <= 300; second++) {
            time.advance(Duration.ofSeconds(1));
            if (second <= 120 && isStuck) {
                model.relayStalled(Duration.ofSeconds(second));
            } else if (second == 121 && isAnsweredLater) {
                unanswered.accept(new OffsetCommitResponseData());
            } else if (second == 121) {
                connection.disconnect();
            }
            applications().verdictOn("shop").problems().forEach(problem -> shown.add(problem.kind()));
            assertThat(isStuck && second <= 150 && !shown.isEmpty())
                    .as("%s after %d s", shown, second)
                    .isFalse();
        }

        assertThat(shown.contains(Problem.Kind.BROKER_UNAVAILABLE))
                .as("%s", shown)
                .isEqualTo(!isStuck);
    }
}
