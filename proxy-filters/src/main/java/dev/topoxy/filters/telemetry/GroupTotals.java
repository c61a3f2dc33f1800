package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.filters.telemetry.ApplicationMetrics.Total;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the members of one group have processed since it was first seen, including former members. The tasks of a node
 * are added up. Not thread-safe.
 */
final class GroupTotals {

    private static final int BYTES_PER_FLOW = 120;

    /** Maximum number of flows with separate totals. Further ones share a total without topic and node. */
    private static final int MAX_FLOWS = 500;

    /** The records and bytes of one flow. */
    private record Sum(double records, double bytes) {
        private Sum plus(Sum other) {
            return new Sum(records + other.records, bytes + other.bytes);
        }
    }

    /** Sums by flow. The key is the series with the records of all tasks. */
    private final Map<SeriesKey, Sum> sums = new LinkedHashMap<>();

    private long bytes;

    /** Returns the heap size in bytes. */
    long bytes() {
        return bytes;
    }

    /** Returns how much a report increases the heap size. */
    long bytesOfNew(PushedMetrics report) {
        return report.values().keySet().stream()
                .filter(GroupTotals::isCounted)
                .map(GroupTotals::flowOf)
                .filter(flow -> !sums.containsKey(flow))
                .distinct()
                .limit(Math.max(0, MAX_FLOWS - sums.size()))
                .mapToLong(GroupTotals::bytesOf)
                .sum();
    }

    private static boolean isCounted(SeriesKey series) {
        return !series.topic().isEmpty() && series.metric() != ClientMetric.LAG;
    }

    /** Returns the key of the flow that a series with records or bytes belongs to. */
    private static SeriesKey flowOf(SeriesKey series) {
        ClientMetric records = switch (series.metric()) {
            case BYTES_CONSUMED -> ClientMetric.RECORDS_CONSUMED;
            case BYTES_FETCHED -> ClientMetric.RECORDS_FETCHED;
            case BYTES_PRODUCED -> ClientMetric.RECORDS_PRODUCED;
            default -> series.metric();
        };
        return series.ofAllTasks().withMetric(records);
    }

    private static long bytesOf(SeriesKey flow) {
        return BYTES_PER_FLOW + HeapSize.of(flow.topic()) + HeapSize.of(flow.name());
    }

    void add(SeriesKey series, double increase) {
        if (!isCounted(series)) {
            return;
        }
        SeriesKey flow = flowOf(series);
        boolean isSeparate = sums.size() < MAX_FLOWS || sums.containsKey(flow);
        SeriesKey total = isSeparate ? flow : SeriesKey.of(flow.metric());
        if (!sums.containsKey(total)) {
            bytes += bytesOf(total);
        }
        boolean isRecords = series.metric() == flow.metric();
        sums.merge(total, isRecords ? new Sum(increase, 0) : new Sum(0, increase), Sum::plus);
    }

    List<Total> all() {
        List<Total> result = new ArrayList<>();
        sums.forEach((flow, sum) -> {
            switch (flow.metric()) {
                case RECORDS_CONSUMED, RECORDS_FETCHED -> result.add(total(Direction.CONSUMED, flow, sum));
                case RECORDS_PRODUCED -> result.add(total(Direction.PRODUCED, flow, sum));
                default -> {}
            }
        });
        return result;
    }

    private static Total total(Direction direction, SeriesKey flow, Sum sum) {
        return new Total(direction, flow.topic(), flow.name(), (long) sum.records, (long) sum.bytes);
    }
}
