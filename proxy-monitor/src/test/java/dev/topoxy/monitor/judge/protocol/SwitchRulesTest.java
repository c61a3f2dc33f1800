package dev.topoxy.monitor.judge.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.testkit.ClientTopology;
import dev.topoxy.filters.topology.layout.Forecast;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.monitor.judge.protocol.SwitchFinding.Subject;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.ClusterFeatures;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.streams.Topology;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwitchRulesTest {

    private static final SwitchRules NEWEST = rules(1, 33, 33);

    @ParameterizedTest
    @CsvSource({
        "0, 0, 0, STOPS",
        "0, 27, 27, STOPS",
        "0, 27, 30, STOPS",
        "1, 29, 29, UNKNOWN",
        "1, 29, 30, UNKNOWN",
        "1, 30, 30, none"
    })
    void the_brokers_need_the_feature_and_a_release_that_survives_the_switch(
            int streams, int level, int supported, String effect) {
        assertThat(effect(rules(streams, level, supported).common(), Subject.BROKERS))
                .isEqualTo(effect);
    }

    @ParameterizedTest
    @CsvSource({"30, 30, 4.4.0, STOPS", "30, 33, 4.4.0, UNKNOWN", "33, 33, 4.3.1, STOPS", "31, 33, 4.4.0, none"})
    void a_static_member_needs_kafka_4_4_everywhere(int level, int supported, String client, String effect) {
        Member member = member(client).instanceId(Optional.of("pod-0")).build();

        assertThat(effect(of(rules(1, level, supported), member), Subject.STATIC_MEMBERS))
                .isEqualTo(effect);
    }

    @ParameterizedTest
    @CsvSource({"3.9.1, STOPS", "4.1.2, STOPS", "4.2.0, CHANGES", "4.4.0, none", "7.9.0-ccs, UNKNOWN"})
    void the_oldest_client_decides(String version, String effect) {
        assertThat(effect(of(NEWEST, member("4.4.0").build(), member(version).build()), Subject.CLIENT_VERSION))
                .isEqualTo(effect);
    }

    @Test
    void without_an_answer_from_the_brokers_nothing_that_depends_on_them_passes() {
        SwitchRules rules = new SwitchRules(Optional.empty());
        Member member = member("4.4.0").instanceId(Optional.of("pod-0")).build();

        assertThat(rules.common()).anyMatch(SwitchFinding::mayStop);
        assertThat(effect(of(rules, member), Subject.STATIC_MEMBERS)).isEqualTo("UNKNOWN");
    }

    @Test
    void standbys_disappear_and_their_absence_proves_nothing() {
        Tasks tasks = Tasks.ofIds(List.of("0_0"), List.of("0_1"));

        assertThat(effect(of(NEWEST, member("4.4.0").tasks(Optional.of(tasks)).build()), Subject.STANDBYS))
                .isEqualTo("CHANGES");
        assertThat(effect(of(NEWEST, member("4.4.0").build()), Subject.STANDBYS))
                .isEqualTo("UNKNOWN");
    }

    @ParameterizedTest
    @CsvSource({"true, none", "false, STOPS", ", UNKNOWN"})
    void the_coordinator_needs_the_protocol_in_its_own_settings(@Nullable Boolean hasProtocol, String effect) {
        assertThat(effect(of(reading("in"), Optional.empty(), Optional.ofNullable(hasProtocol)), Subject.BROKERS))
                .isEqualTo(effect);
    }

    @ParameterizedTest
    @CsvSource({"__consumer_offsets, STOPS", "__mine, none"})
    void a_topic_of_the_brokers_cannot_be_an_input(String topic, String effect) {
        assertThat(effect(of(reading(topic), Optional.empty(), Optional.of(true)), Subject.INTERNAL_INPUTS))
                .isEqualTo(effect);
    }

    @Test
    void a_forecast_that_is_not_certain_does_not_pass() {
        for (Forecast forecast :
                List.of(new Forecast.Unknown("Why."), new Forecast.MayFail(new Obstacle.MissingInput("in")))) {
            assertThat(of(reading("in"), Optional.of(forecast), Optional.of(true)))
                    .anyMatch(SwitchFinding::mayStop);
        }
        assertThat(of(reading("in"), Optional.of(new Forecast.Runs()), Optional.of(true)))
                .noneMatch(SwitchFinding::mayStop);
    }

    @ParameterizedTest
    @CsvSource({
        "4.4.1, false, [true]",
        "4.5.0, true, [false]",
        "4.5.0-SNAPSHOT, true, [false]",
        "4.5.0, false, '[true, false]'",
        "8.1.0-ccs, true, '[true, false]'"
    })
    void the_releases_of_all_members_decide_whether_tasks_would_stall(String version, boolean isComplete, String idle) {
        List<Member> members = List.of(member("4.5.1").build(), member(version).build());

        assertThat(SwitchRules.wouldTasksIdle(members, isComplete)).hasToString(idle);
    }

    @Test
    void only_an_application_with_an_endpoint_is_warned_of_wrong_lookups() {
        Member server = member("4.4.0").endpoint(Optional.of("host:80")).build();

        assertThat(effect(of(NEWEST, server), Subject.INTERACTIVE_QUERIES)).isEqualTo("CHANGES");
        assertThat(effect(of(NEWEST, member("4.4.0").build()), Subject.INTERACTIVE_QUERIES))
                .isEqualTo("none");
    }

    private static SwitchRules rules(int streams, int level, int supported) {
        return new SwitchRules(Optional.of(new ClusterFeatures(streams, level, supported)));
    }

    private static Member.Builder member(String version) {
        return Member.builder(version, "client", "10.0.0.1", Instant.EPOCH).clientVersion(Optional.of(version));
    }

    private static List<SwitchFinding> of(SwitchRules rules, Member... members) {
        var membership = new Membership(List.of(members), List.of(), OptionalInt.empty());
        return rules.of(new SwitchRules.Candidate(
                membership,
                Optional.empty(),
                Optional.empty(),
                true,
                TopologyChanges.REJECT,
                Optional.empty(),
                Optional.of(true)));
    }

    private static List<SwitchFinding> of(
            Topology topology, Optional<Forecast> forecast, Optional<Boolean> hasProtocol) {
        var description = ClientTopology.of("shop", topology).description();
        return NEWEST.of(new SwitchRules.Candidate(
                Membership.NONE,
                Optional.empty(),
                Optional.of(description),
                true,
                TopologyChanges.REJECT,
                forecast,
                hasProtocol));
    }

    private static Topology reading(String topic) {
        return new Topology().addSource("source", topic);
    }

    private static String effect(List<SwitchFinding> findings, Subject subject) {
        return findings.stream()
                .filter(finding -> finding.subject() == subject)
                .map(finding -> finding.effect().name())
                .findFirst()
                .orElse("none");
    }
}
