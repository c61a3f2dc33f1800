package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.testkit.Offsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which topics are reported as left behind by an application. */
class UnusedTopicsTest extends RiskFixture {

    private static final String REMOVED = "shop-per-key-count-changelog";

    @Test
    void topics_that_may_belong_to_others_are_never_called_unused() {
        String generated = "shop-KSTREAM-AGGREGATE-STATE-STORE-0000000003-repartition";
        List.of(
                        COUNTS,
                        generated,
                        "shop-old-changelog",
                        "shop-eu-old-changelog",
                        "shop-eu-KSTREAM-REDUCE-STATE-STORE-0000000001-changelog",
                        "shops-old-changelog",
                        "shop-out")
                .forEach(topic -> brokers.configs.put(topic, config("cleanup.policy=compact")));
        brokers.groups.addAll(List.of("shop", "shop-eu"));

        RiskReport report = report(classic("shop", COUNTS));

        assertThat(report.risks()).singleElement().satisfies(risk -> {
            assertThat(risk.topics()).containsExactly(generated);
            assertThat(risk.text()).contains("goes by the name", "only copy");
            assertThat(risk.command()).isEqualTo(ShellCommand.SHOW_END_OFFSETS.with(generated));
        });
        assertThat(report.notChecked()).flatExtracting(UncheckedRisks::topics).containsExactly("shop-old-changelog");
    }

    @Test
    void the_changelog_of_a_removed_store_is_reported_whatever_its_name_and_protocol() {
        createAsStreams(COUNTS, REMOVED, "shop-eu-totals-changelog");
        brokers.groups.addAll(List.of("shop", "shop-eu"));
        brokers.requested.put(
                "shop",
                new RequestedTopics(Map.of(COUNTS, CleanupPolicy.of(config("cleanup.policy=compact"))), Set.of()));
        var earlier = new TopicUse.Use(REMOVED, TopicUse.Kind.WRITTEN, NOW.minusSeconds(60));
        Application.Builder pushing = Application.builder("shop", NOW)
                .membership(members(Protocol.STREAMS, List.of()))
                .topicUse(new TopicUse(List.of(earlier), List.of(), Optional.empty(), Optional.empty()));

        for (Application.Builder shop : List.of(pushing, classic("shop", COUNTS))) {
            diagnose(shop.build(), 2);
            RiskReport audited =
                    RiskChecks.checkOnce(brokers, List.of(shop.build()), clock).get("shop");

            assertThat(List.of(report(shop), audited)).allSatisfy(report -> {
                assertThat(report.risks()).flatExtracting(Risk::topics).containsExactly(REMOVED);
                assertThat(report.notChecked()).isEmpty();
            });
        }
    }

    @Test
    void a_chosen_name_is_not_checked_while_the_brokers_may_hide_a_group() {
        createAsStreams(COUNTS, REMOVED);
        brokers.hidesGroups = true;

        RiskReport report = report(classic("shop", COUNTS));

        assertThat(report.risks()).isEmpty();
        assertThat(report.notChecked()).flatExtracting(UncheckedRisks::topics).containsExactly(REMOVED);
    }

    private void createAsStreams(String... topics) {
        for (String topic : topics) {
            brokers.configs.put(topic, config("cleanup.policy=compact message.timestamp.type=CreateTime"));
        }
    }

    @Test
    void a_topic_that_another_application_reads_is_not_unused() {
        String old = "shop-KSTREAM-REDUCE-STATE-STORE-0000000001-changelog";
        brokers.configs.put(old, config("cleanup.policy=compact"));
        Application shop = classic("shop").build();
        assertThat(kinds(classic("shop"))).containsExactly(Kind.UNUSED_TOPICS);

        inspect(classic("reader")
                .offsets(Offsets.group(Offsets.partition(old, 0, 1, 1, NOW, NOW)))
                .build());
        diagnose(shop, 1);

        assertThat(reportNow(shop).risks()).isEmpty();
    }
}
