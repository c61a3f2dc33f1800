package dev.topoxy.monitor.model.application;

import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Lag;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Computes an application's lag and its records per second for a selection of its topics. Each number comes from the
 * best source that has it: the offsets, the metrics that clients report, or the growth of the output topics.
 */
public final class LagAndRates {

    private final Application application;
    private final Predicate<String> topics;
    private final GroupOffsets offsets;

    LagAndRates(Application application, Predicate<String> topics) {
        this.application = application;
        this.topics = topics;
        this.offsets = application.offsets().only(each -> topics.test(each.topic()));
    }

    public GroupOffsets offsets() {
        return offsets;
    }

    /**
     * Returns the number of waiting records. The lag that clients report is only used if no partitions are known from
     * the offsets. It never replaces an unknown lag, because it stops changing when the clients hang.
     */
    public OptionalLong lag() {
        if (!offsets.partitions().isEmpty()) {
            return offsets.lag();
        }
        return application.metrics().lags().stream()
                .filter(lag -> topics.test(lag.topic()))
                .mapToLong(Lag::records)
                .reduce(Long::sum);
    }

    /**
     * Returns whether the lag comes from the clients' metrics, which leave out the records that the clients have
     * buffered.
     */
    public boolean isLagReported() {
        return offsets.partitions().isEmpty() && lag().isPresent();
    }

    /** Returns whether the lag can differ from Kafka's, because it is reported or its offsets are in doubt. */
    public boolean isLagEstimated() {
        return isLagReported() || offsets.isLagEstimated();
    }

    /** Returns the records per second that the application reads or writes. */
    public OptionalDouble rate(Direction direction) {
        OptionalDouble exact = exactRate(direction);
        if (exact.isPresent()) {
            return exact;
        }
        OptionalDouble growth = direction == Direction.PRODUCED ? growth() : OptionalDouble.empty();
        return growth.isPresent() ? growth : reportedRate(direction);
    }

    /**
     * Returns whether a rate is an estimate. That is the case if an input rate only comes from the clients' metrics, or
     * an output rate from the growth of the output topics or from only some of the sinks.
     */
    public boolean isRateEstimated(Direction direction) {
        return exactRate(direction).isEmpty() && rate(direction).isPresent();
    }

    private OptionalDouble exactRate(Direction direction) {
        if (direction == Direction.CONSUMED) {
            return offsets.consumedPerSecond();
        }
        // Only the application writes to its internal topics, so their growth is its write rate. The growth is averaged
        // in the same way as the read rate, so the two rates can be compared.
        boolean isInternal = offsets.partitions().stream().allMatch(each -> application.isInternal(each.topic()));
        if (isInternal && offsets.arrivingPerSecond().isPresent()) {
            return offsets.arrivingPerSecond();
        }
        return reportsAllWrites() ? reportedRate(direction) : OptionalDouble.empty();
    }

    /**
     * Returns whether the metrics have a rate for each sink, and for each topic that grows by the application's writes.
     * Clients report no topic that their topology does not name, such as one that a sink chooses for each record.
     */
    private boolean reportsAllWrites() {
        List<Flow> sinks = application.metrics().flows().stream()
                .filter(flow -> isSelected(flow, Direction.PRODUCED))
                .toList();
        Set<String> reported = sinks.stream().map(Flow::topic).collect(Collectors.toSet());
        return sinks.stream().allMatch(flow -> flow.records().isPresent())
                && offsets.outputs().stream()
                        .filter(output -> topics.test(output.topic()) && output.perSecond() > 0)
                        .allMatch(output -> reported.contains(output.topic()));
    }

    private OptionalDouble reportedRate(Direction direction) {
        return application.rate(flow -> isSelected(flow, direction));
    }

    private boolean isSelected(Flow flow, Direction direction) {
        return flow.direction() == direction && topics.test(flow.topic());
    }

    private OptionalDouble growth() {
        OptionalDouble average = offsets.outputs().stream()
                .filter(output -> topics.test(output.topic()))
                .mapToDouble(ObservedOffsets.Output::perSecond)
                .reduce(Double::sum);
        if (average.isEmpty() || application.showsSignsOfLife()) {
            return average;
        }
        // Only the brokers can confirm that a silent application has stopped.
        return application.offsets().consumedPerSecond().stream()
                .filter(consumed -> consumed == 0)
                .findAny();
    }
}
