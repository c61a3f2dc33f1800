package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for the cleanup and the size of changelogs. */
class ChangelogRisksTest extends RiskFixture {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        counts                                   | cleanup.policy=compact retention.ms=1                    |                         | false
        counts                                   | cleanup.policy=delete retention.ms=-1                    |                         | false
        counts                                   | cleanup.policy=delete retention.ms=9223372036854775807   |                         | false
        counts                                   | cleanup.policy=delete                                    | CHANGELOG_NOT_COMPACTED | false
        counts                                   | cleanup.policy=delete retention.ms=-1 retention.bytes=9  | CHANGELOG_NOT_COMPACTED | false
        KSTREAM-AGGREGATE-STATE-STORE-0000000003 | cleanup.policy=delete retention.ms=604800000             | CHANGELOG_NOT_COMPACTED | false
        KSTREAM-JOINTHIS-0000000004-store        | cleanup.policy=delete retention.ms=86520000              |                         | false
        KSTREAM-OUTEROTHER-0000000005-store      | cleanup.policy=delete retention.ms=86520000              |                         | false
        paid-outer-other-join-store              | cleanup.policy=delete retention.ms=86520000              |                         | false
        duplicates                               | cleanup.policy=delete retention.ms=86520000              |                         | true
        windows                                  | cleanup.policy=compact,delete retention.ms=86520000 message.timestamp.type=CreateTime | | true
        made-by-hand                             | cleanup.policy=compact,delete retention.ms=604800000     |                         | true
        made-by-hand                             | cleanup.policy=delete retention.ms=604800000             |                         | true
        windows                                  | cleanup.policy=compact,delete                            |                         | true
        windows                                  | cleanup.policy=compact,delete retention.bytes=1000       | CHANGELOG_EXPIRES       | false
        """)
    void a_changelog_of_an_unknown_kind_of_store_is_only_a_risk_if_it_fits_none(
            String store, String actual, @Nullable Kind expected, boolean uncertain) {
        String topic = "shop-" + store + "-changelog";
        brokers.configs.put(topic, config(actual));

        RiskReport report = report(classic("shop", topic));

        assertThat(report.risks())
                .extracting(Risk::kind)
                .isEqualTo(Optional.ofNullable(expected).stream().toList());
        assertThat(report.notChecked())
                .extracting(UncheckedRisks::cause)
                .isEqualTo(uncertain ? List.of(Cause.UNCERTAIN) : List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cleanup.policy=compact                              | cleanup.policy=compact,delete retention.ms=604800000 | CHANGELOG_EXPIRES
        cleanup.policy=compact                              | cleanup.policy=delete retention.ms=604800000         | CHANGELOG_NOT_COMPACTED
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=compact,delete retention.ms=90000000  |
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=compact                               |
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=compact,delete retention.ms=86400000  | CHANGELOG_EXPIRES
        cleanup.policy=compact,delete retention.ms=90000000 | cleanup.policy=delete retention.ms=90000000          |
        cleanup.policy=delete retention.ms=90000000         | cleanup.policy=delete retention.ms=90000000          |
        cleanup.policy=delete retention.ms=90000000         | cleanup.policy=delete retention.ms=1000              | CHANGELOG_EXPIRES
        """)
    void a_changelog_is_compared_with_what_its_store_has_asked_for(
            String asked, String actual, @Nullable Kind expected) {
        brokers.configs.put(COUNTS, config(actual));
        brokers.requested.put("shop", new RequestedTopics(Map.of(COUNTS, CleanupPolicy.of(config(asked))), Set.of()));

        RiskReport report = report(Application.builder("shop", NOW).membership(members(Protocol.STREAMS, List.of())));

        assertThat(report.risks())
                .extracting(Risk::kind)
                .isEqualTo(Optional.ofNullable(expected).stream().toList());
        assertThat(report.notChecked()).isEmpty();
    }

    @Test
    void a_large_store_is_a_risk_unless_it_has_standbys() {
        brokers.configs.put(COUNTS, config("cleanup.policy=compact"));
        brokers.bytes.put(new TopicPartition(COUNTS, 0), 60_000_000_000L);

        assertThat(report(classic("shop", COUNTS)).risks())
                .extracting(Risk::title)
                .containsExactly("A failover would take about 20 min");
        assertThat(kinds(classic("shop", COUNTS).membership(members(Protocol.CLASSIC, List.of("0_1")))))
                .isEmpty();
    }

    @Test
    void a_changelog_that_only_has_the_prefix_may_belong_to_somebody_else() {
        Membership members = members(Protocol.CLASSIC, List.of());
        var group = new DiscoveredGroup(
                NOW, members, Optional.of(NOW), Optional.empty(), Optional.empty(), List.of(), List.of(COUNTS));

        assertThat(report(Application.builder("shop", NOW).membership(members).discovered(Optional.of(group)))
                        .risks()
                        .get(0)
                        .text())
                .contains("goes by the name of " + COUNTS);
        assertThat(report(classic("shop", COUNTS)).risks().get(0).text()).doesNotContain("by the name");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cleanup.policy=compact | retention.ms=5                            | retention.ms=-1                           | true
        cleanup.policy=compact | retention.ms=-1 retention.bytes=9         | retention.bytes=-1                        | true
        retention.ms=172800000 | retention.ms=2592000000 retention.bytes=9 | retention.bytes=-1                        | false
        retention.ms=172800000 | retention.ms=5 retention.bytes=9          | retention.bytes=-1,retention.ms=172800000 | true
        """)
    void a_fix_only_raises_the_limits_that_are_too_low(
            String asked, String actual, String fix, boolean losesWhenTrimmed) {
        brokers.configs.put(COUNTS, config(actual));
        brokers.requested.put("shop", new RequestedTopics(Map.of(COUNTS, CleanupPolicy.of(config(asked))), Set.of()));
        Application.Builder shop = Application.builder("shop", NOW).membership(members(Protocol.STREAMS, List.of()));

        Risk risk = report(shop).risks().get(0);

        assertThat(risk.command().orElseThrow()).endsWith("--add-config " + fix);
        assertThat(risk.text()).contains(actual.substring(actual.indexOf(' ') + 1), "disk space");
        assertThat(provesLoss(shop.build(), gap(OffsetBreak.Cause.TRIMMED))).isEqualTo(losesWhenTrimmed);
    }

    private static OffsetBreak gap(OffsetBreak.Cause cause) {
        return new OffsetBreak(COUNTS, 0, cause, OffsetBreak.Effect.MISSING, 0, 9, 9, NOW, NOW);
    }

    @ParameterizedTest
    @CsvSource({"-1, true", "1, false"})
    void a_changelog_may_end_before_writes_that_only_its_leader_has_acknowledged(int acks, boolean isLoss) {
        clients = ClientSettings.wroteWith(new ClientSettings.Acks(acks, NOW));

        assertThat(provesLoss(classic("shop", COUNTS).build(), gap(OffsetBreak.Cause.TRUNCATED)))
                .isEqualTo(isLoss);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        counts                            | cleanup.policy=delete retention.ms=604800000 | false
        counts                            | cleanup.policy=compact,delete retention.ms=86520000 message.timestamp.type=CreateTime | false
        KSTREAM-JOINTHIS-0000000004-store | cleanup.policy=delete retention.ms=86520000  | true
        """)
    void settings_alone_show_no_windows(String store, String actual, boolean hasWindows) {
        String topic = "shop-" + store + "-changelog";
        brokers.configs.put(topic, config(actual));
        Application shop = classic("shop", topic).build();
        diagnose(shop, 2);

        assertThat(reportNow(shop).hasWindows()).isEqualTo(hasWindows);
    }

    private boolean provesLoss(Application application, OffsetBreak gap) {
        return checks.provesLoss(application, topicsOf(application, checks), gap);
    }

    @Test
    void the_input_of_a_table_that_may_have_no_logging_is_not_checked() {
        assertThat(reportOnTableInput(Source.OBSERVED).risks())
                .extracting(Risk::kind)
                .contains(Kind.TABLE_INPUT_EXPIRES);

        RiskReport guessed = reportOnTableInput(Source.GUESSED);
        assertThat(guessed.risks()).extracting(Risk::kind).doesNotContain(Kind.TABLE_INPUT_EXPIRES);
        assertThat(guessed.notChecked())
                .filteredOn(each -> each.kinds().contains(Kind.TABLE_INPUT_EXPIRES))
                .flatExtracting(UncheckedRisks::topics)
                .containsExactly("catalog");
    }

    private RiskReport reportOnTableInput(Source source) {
        Application shop = classic("shop").build();
        var use = new ApplicationTopics.Use("catalog", ApplicationTopics.Role.TABLE_INPUT, source, Optional.empty());
        var topics = new ApplicationTopics("shop", true, true, List.of(use), List.of());
        for (int round = 0; round < 2; round++) {
            var unused = checks.inspect(shop, topics, List.of());
            checks.askBrokers();
            time.advance(Application.INTERVAL.toMillis());
        }
        return checks.report(shop, topics);
    }
}
