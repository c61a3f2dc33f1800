package dev.topoxy.filters.monitor;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.MemberHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains why the clients of an application report no metrics. Their settings are the last suspect. */
final class MissingMetrics {

    /** Time until the first metrics of a new client arrive. */
    private static final Duration FIRST_METRICS = Duration.ofSeconds(30);

    /** Part of a heap share above which it may have no room for another application. */
    private static final double NEARLY_FULL = 0.9;

    private MissingMetrics() {}

    /**
     * Returns the reason, for a cluster whose clients are asked for metrics.
     *
     * @param firstSeen time when this proxy first saw the group
     */
    static String reason(Application application, Optional<Instant> firstSeen, HeapShare telemetryShare) {
        if (!application.hasLiveMembers()) {
            return "The instances have stopped sending heartbeats and metrics.";
        }
        // A share only counts as full for a minute after it has rejected something.
        if (telemetryShare.rejections() > 0 && telemetryShare.used() > NEARLY_FULL * telemetryShare.capacity()) {
            return "The heap share for " + telemetryShare.name() + " has no room for them. Raise -Xmx.";
        }
        Stream<Instant> joined = Stream.concat(
                application.membership().rebalances().stream()
                        .filter(rebalance -> rebalance.cause() == Cause.JOINED)
                        .map(Rebalance::time),
                application.memberHistory().runs().stream().map(MemberHistory.Run::start));
        if (Stream.concat(joined, firstSeen.stream())
                .anyMatch(application.time().minus(FIRST_METRICS)::isBefore)) {
            return "The first metrics arrive about 20 s after the start.";
        }
        return "Only Java clients from 3.7 report metrics, unless they have `enable.metrics.push=false` or the brokers"
                + " collect the metrics. Clients that started before Topoxy offered metrics need a restart.";
    }
}
