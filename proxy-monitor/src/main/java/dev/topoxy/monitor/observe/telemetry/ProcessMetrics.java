package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The state of one Kafka Streams process, and its numbers of live and failed threads. These values come from the latest
 * client metrics (KIP-714) of the process's admin client.
 *
 * @param failedThreads threads that have failed while a proxy knew the process
 * @param failedBefore the client's own count of failed threads minus {@code failedThreads}. The client counts from its
 *     start, so this is negative if the process has restarted with the same id.
 * @param failedNanos time of the last report in which the number of failed threads had grown
 */
public record ProcessMetrics(
        Uuid proxy,
        long reportedNanos,
        State state,
        OptionalLong aliveThreads,
        OptionalLong failedThreads,
        long failedBefore,
        OptionalLong failedNanos)
        implements MetricsReport {

    /**
     * Returns the state of a process after a report, or empty if the report does not contain the process state.
     *
     * @param known state before the report, or null if the process was unknown
     * @param isNew whether an unknown process has just started
     */
    static Optional<ProcessMetrics> of(PushedMetrics report, @Nullable ProcessMetrics known, boolean isNew, long now) {
        Double ordinal = report.values().get(SeriesKey.of(ClientMetric.PROCESS_STATE));
        if (ordinal == null) {
            return Optional.empty();
        }
        State state = state(ordinal.intValue());
        OptionalLong failed = number(report, ClientMetric.FAILED_THREADS);
        long failedBefore = failedBefore(known, state, failed.orElse(0), isNew);
        OptionalLong alive = number(report, ClientMetric.ALIVE_THREADS);
        OptionalLong failedSince = failed.isPresent() ? OptionalLong.of(failed.getAsLong() - failedBefore) : failed;
        OptionalLong failedAt = failed.orElse(0) > failedBefore ? OptionalLong.of(now) : OptionalLong.empty();
        return Optional.of(
                new ProcessMetrics(HERE, now, state, alive, failedSince, failedBefore, failedAt).after(known));
    }

    /** Returns this report with the time of the last thread failure, which is derived from the previous report. */
    ProcessMetrics after(@Nullable ProcessMetrics previous) {
        if (previous == null) {
            return this;
        }
        boolean hasGrown = failedThreads.orElse(0) > previous.failedThreads.orElse(0);
        OptionalLong failedAt = hasGrown ? OptionalLong.of(reportedNanos) : previous.failedNanos;
        return new ProcessMetrics(proxy, reportedNanos, state, aliveThreads, failedThreads, failedBefore, failedAt);
    }

    /** Returns the number of failed threads as the client counts them. */
    long failedSinceStart() {
        return failedThreads.orElse(0) + failedBefore;
    }

    /** Returns the id of the admin client in the process of a stream thread, or empty for other consumers. */
    static Optional<String> adminClientId(String consumerClientId) {
        int thread = consumerClientId.lastIndexOf("-StreamThread-");
        return thread < 0 ? Optional.empty() : Optional.of(consumerClientId.substring(0, thread) + "-admin");
    }

    /** Converts the ordinal of {@code KafkaStreams.State}. */
    private static State state(int ordinal) {
        return switch (ordinal) {
            case 0 -> State.STARTING;
            case 1 -> State.REBALANCING;
            case 2 -> State.RUNNING;
            case 3, 4 -> State.STOPPING;
            default -> State.FAILED;
        };
    }

    private static OptionalLong number(PushedMetrics report, ClientMetric metric) {
        Double value = report.values().get(SeriesKey.of(metric));
        return value == null ? OptionalLong.empty() : OptionalLong.of(value.longValue());
    }

    /** Returns {@link #failedBefore} for the number of failed threads that the client reports. */
    private static long failedBefore(@Nullable ProcessMetrics known, State state, long failed, boolean isNew) {
        if (known == null) {
            return isNew ? 0 : failed;
        }
        if (known.state() == State.FAILED && state != State.FAILED) {
            // The process has restarted after an error, which replaces all failed threads.
            return 0;
        }
        long failedThreads = known.failedThreads().orElse(0);
        long before = known.isFrom(HERE) ? known.failedBefore() : failed - failedThreads;
        boolean hasRestarted = failed < before + failedThreads;
        return hasRestarted ? -failedThreads : before;
    }
}
