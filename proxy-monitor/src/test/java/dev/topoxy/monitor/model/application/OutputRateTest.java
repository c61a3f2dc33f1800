package dev.topoxy.monitor.model.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.ObservedOffsets.Output;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The clients report 10 records per second for the topic {@code named}, which grows by 11. */
class OutputRateTest {

    @ParameterizedTest
    @CsvSource({"chosen, 20, 31, true", "chosen, 0, 10, false", "shop-counts-changelog, 20, 10, false"})
    void an_output_that_the_clients_do_not_report_counts_as_an_estimate(
            String topic, double growth, double rate, boolean isEstimated) {
        ReportedMetrics metrics = new ReportedMetrics("shop");
        metrics.flows.clear();
        metrics.flows.add(
                new Flow(Direction.PRODUCED, "named", "sink", "0_0", OptionalDouble.of(10), OptionalDouble.empty()));
        Member member =
                Member.builder("m1", "client", "10.0.0.1", ReportedMetrics.NOW).build();
        Application shop = Application.builder("shop", ReportedMetrics.NOW)
                .membership(new Membership(List.of(member), List.of(), OptionalInt.empty()))
                .reported(Optional.of(metrics.current()))
                .offsets(writing(new Output("named", 0, 11), new Output(topic, 0, growth)))
                .build();

        LagAndRates figures = shop.figures(each -> !shop.isInternal(each));

        assertThat(figures.rate(Direction.PRODUCED)).hasValue(rate);
        assertThat(figures.isRateEstimated(Direction.PRODUCED)).isEqualTo(isEstimated);
    }

    private static GroupOffsets writing(Output... outputs) {
        return new GroupOffsets(
                List.of(),
                List.of(outputs),
                Optional.empty(),
                Optional.empty(),
                false,
                Duration.ofSeconds(30),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                false,
                Optional.empty());
    }
}
