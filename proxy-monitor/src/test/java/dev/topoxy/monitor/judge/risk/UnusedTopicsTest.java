package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.testkit.Offsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which topics are reported as left behind by an application. */
class UnusedTopicsTest extends RiskFixture {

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

        RiskReport report = report(classic("shop", COUNTS));

        assertThat(report.risks()).singleElement().satisfies(risk -> {
            assertThat(risk.topics()).containsExactly(generated);
            assertThat(risk.text()).contains("goes by the name", "only copy");
            assertThat(risk.command()).isEqualTo(ShellCommand.SHOW_END_OFFSETS.with(generated));
        });
        assertThat(report.notChecked()).flatExtracting(UncheckedRisks::topics).containsExactly("shop-old-changelog");
    }

    @Test
    void a_topic_that_another_application_reads_is_not_unused() {
        String old = "shop-KSTREAM-REDUCE-STATE-STORE-0000000001-changelog";
        brokers.configs.put(old, config("cleanup.policy=compact"));
        Application shop = classic("shop").build();
        assertThat(kinds(classic("shop"))).containsExactly(Kind.UNUSED_TOPICS);

        checks.inspect(
                classic("reader")
                        .offsets(Offsets.group(Offsets.partition(old, 0, 1, 1, NOW, NOW)))
                        .build(),
                List.of());
        diagnose(shop, 1);

        assertThat(checks.report(shop).risks()).isEmpty();
    }
}
