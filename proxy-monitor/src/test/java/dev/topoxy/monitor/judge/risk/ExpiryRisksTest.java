package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity.Span;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for unread records and committed offsets that are going to expire. */
class ExpiryRisksTest extends RiskFixture {

    @ParameterizedTest
    @CsvSource({"83,", "85, within 4 days", "150, within 21 h", "169, at any moment"})
    void unread_records_are_at_risk_after_half_of_their_retention(int hours, @Nullable String when) {
        assertThat(report(behind("shop", Duration.ofHours(hours), 1)).risks())
                .extracting(Risk::title)
                .isEqualTo(when == null ? List.of() : List.of("Unread records of in-shop can be deleted " + when));
    }

    private List<Problem> lossesAhead(Application.Builder builder) {
        diagnose(builder.build(), 2);
        return inspect(builder.build());
    }

    @ParameterizedTest
    @CsvSource({"PT10M, PT4M, 1", "P7D, P2D, 0", "P7D, PT7H, 0", "P7D, PT5H50M, 1", "P90D, PT5H50M, 1"})
    void only_a_near_deadline_is_a_problem(Duration retention, Duration left, int problems) {
        brokers.configs.put("in-shop", config("retention.ms=" + retention.toMillis()));
        Application.Builder shop = behind("shop", retention.minus(left), 1);

        assertThat(kinds(shop)).containsExactly(Kind.UNREAD_RECORDS_EXPIRE);
        assertThat(lossesAhead(shop)).hasSize(problems);
        assertThat(lossesAhead(shop.declaredLimits(
                        new DeclaredLimits(Optional.empty(), Optional.empty(), Set.of("unread_records_expire")))))
                .isEmpty();
    }

    @Test
    void a_replay_from_the_oldest_record_pages_nobody() {
        Application.Builder shop = behind("shop", Duration.ofDays(8), 1)
                .offsets(Offsets.group(Offsets.partition("in", 0, 100, 864_000, NOW.minusSeconds(31), NOW)));

        assertThat(kinds(shop)).containsExactly(Kind.UNREAD_RECORDS_EXPIRE);
        assertThat(lossesAhead(shop)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CLASSIC, 7 days, 0", "STREAMS, 2 h, 1"})
    void the_offsets_of_a_streams_group_expire_by_their_own_commits(Protocol protocol, String left, int problems) {
        Application.Builder shop = classic("shop")
                .membership(members(protocol, List.of()).withoutMembers())
                .offsets(Offsets.group(
                        Offsets.partition("in", 0, 1, 1, NOW.minusSeconds(90), NOW),
                        Offsets.partition("in", 1, 1, 1, NOW.minus(Duration.ofHours(166)), NOW)));

        assertThat(report(shop).risks())
                .extracting(Risk::title)
                .containsExactly("The committed offsets expire within " + left);
        assertThat(lossesAhead(shop)).hasSize(problems);
    }

    @ParameterizedTest
    @CsvSource({"STREAMS, in, true", "STREAMS, shop-keyed-repartition, false", "CLASSIC, shop-keyed-repartition, true"})
    void a_command_to_save_the_offsets_is_only_offered_if_it_prints_all(
            Protocol protocol, String topic, boolean isOffered) {
        brokers.configs.put(topic, config("retention.ms=-1"));
        Application.Builder shop = classic("shop")
                .membership(members(protocol, List.of()).withoutMembers())
                .offsets(Offsets.group(Offsets.partition(topic, 0, 1, 1, NOW.minusSeconds(90), NOW)));

        assertThat(report(shop).risks())
                .singleElement()
                .satisfies(risk -> assertThat(risk.command().isPresent()).isEqualTo(isOffered));
    }

    @Test
    void the_size_of_a_tiered_topic_is_not_taken_from_its_local_part() {
        brokers.configs.put("in-shop", config("retention.bytes=1000000000 remote.storage.enable=true"));

        assertThat(report(behind("shop", Duration.ofMinutes(1), 1)).notChecked())
                .singleElement()
                .matches(UncheckedRisks::leavesDoubt)
                .extracting(UncheckedRisks::topics)
                .isEqualTo(List.of("in-shop"));
    }

    @ParameterizedTest
    @CsvSource({"268435456000, false", "1000000, true"})
    void the_default_size_limit_of_a_managed_service_is_no_risk_for_a_short_backlog(long limit, boolean atRisk) {
        String topic = "shop-keyed-repartition";
        brokers.configs.put(topic, config("retention.ms=-1 retention.bytes=" + limit));
        brokers.requested.put("shop", new RequestedTopics(Map.of(), Set.of(topic)));
        brokers.errors.put("sizes", new UnsupportedVersionException(""));

        RiskReport report = report(Application.builder("shop", NOW)
                .membership(members(Protocol.STREAMS, List.of()))
                .offsets(Offsets.group(Offsets.partition(topic, 0, 0, 1_000, NOW.minusSeconds(60), NOW))));

        assertThat(report.risks().stream().map(Risk::kind).anyMatch(Risk.Kind::losesData))
                .isEqualTo(atRisk);
        assertThat(report.notChecked().isEmpty()).isNotEqualTo(atRisk);
    }

    @Test
    void unread_records_of_a_compacted_topic_do_not_expire() {
        brokers.configs.put("in-shop", config("cleanup.policy=compact"));

        assertThat(kinds(behind("shop", Duration.ofDays(9), 1))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.5, true", "1, true", "2, false"})
    void an_application_that_catches_up_in_time_loses_nothing(double consumedPerSecond, boolean atRisk) {
        Application.Builder shop = behind("shop", Duration.ofDays(5), 1);
        PartitionOffsets known = shop.build().offsets().partitions().get(0);
        shop.offsets(Offsets.group(new PartitionBuilder(known.name(), PartitionState.BEHIND)
                .commit(known.commit())
                .log(known.log())
                .backlog(known.backlog())
                .trend(Optional.of(new PartitionOffsets.Trend(Duration.ofHours(1), 1, consumedPerSecond)))
                .build()));

        assertThat(kinds(shop).contains(Kind.UNREAD_RECORDS_EXPIRE)).isEqualTo(atRisk);
    }

    @Test
    void the_name_of_a_group_stays_text() {
        String name = "x'; rm -rf $HOME\n";
        Membership empty = members(Protocol.CLASSIC, List.of()).withoutMembers();

        assertThat(report(behind(name, Duration.ZERO, 0)
                                .membership(empty)
                                .offsets(Offsets.group(Offsets.partition("in", 0, 1, 1, NOW.minusSeconds(90), NOW))))
                        .risks())
                .singleElement()
                .satisfies(risk -> {
                    assertThat(risk.title()).isEqualTo("The committed offsets expire within 7 days");
                    assertThat(risk.command().orElseThrow()).endsWith("--group 'x'\\''; rm -rf $HOME?'");
                });
    }

    @Test
    void a_group_whose_members_cannot_reach_their_broker_is_not_told_to_start() {
        Application.Builder shop = behind("shop", Duration.ZERO, 0)
                .membership(members(Protocol.CLASSIC, List.of()).withoutMembers())
                .offsets(Offsets.group(Offsets.partition("in", 0, 1, 1, NOW.minusSeconds(90), NOW)));
        assertThat(kinds(shop)).containsExactly(Kind.OFFSETS_EXPIRE);

        var outage = new Span(NOW.minusSeconds(80), NOW, Activity.WAITING_FOR_BROKER, OptionalInt.of(1));
        assertThat(kinds(shop.activity(new GroupActivity(List.of(), List.of(), Optional.of(outage), Optional.empty()))))
                .isEmpty();
    }
}
