package dev.topoxy.monitor.round;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.member.MemberHistory;
import dev.topoxy.monitor.observe.telemetry.ClientBug;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.telemetry.StoreGauges;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains to the user why the members of an application report no metrics (KIP-714). The explanation only blames the
 * settings of the clients after all other causes have been ruled out.
 */
final class MissingMetrics {

    /** Time until the first metrics of a new client arrive. */
    private static final Duration FIRST_METRICS = Duration.ofSeconds(30);

    /** When this fraction of the memory for client metrics is used, there may be no room for another application. */
    private static final double NEARLY_FULL = 0.9;

    private static final String NOT_REQUESTED = "Dropped records, latency and busy threads are unknown by default:"
            + " see docs/applications.md#metrics-of-stream-threads.";

    private MissingMetrics() {}

    /**
     * Returns why the members report no metrics, or empty if they do. The admin client of a Streams process is no member.
     *
     * @param start time when this proxy started
     */
    static Optional<String> reason(
            Application application,
            ApplicationSources sources,
            Instant start,
            HeapShare groupsShare,
            HeapShare telemetryShare) {
        LiveMetrics metrics = sources.metrics();
        if (!application.metrics().threads().isEmpty()) {
            return Optional.empty();
        }
        if (application.discovered().isPresent()) {
            return Optional.of("The application does not connect through Topoxy.");
        }
        Optional<String> shortage = telemetryShare.shortage().or(groupsShare::shortage);
        if (shortage.isPresent() && metrics != LiveMetrics.NONE) {
            return shortage;
        }
        if (application.membership().members().isEmpty()) {
            return groupsShare.shortage().or(() -> Optional.of("No instance sends heartbeats through this proxy."));
        }
        if (metrics == LiveMetrics.NONE) {
            return Optional.of("Topoxy does not request metrics from the clients of this cluster.");
        }
        Optional<ClientBug> bug = metrics.clientBug(application.name());
        if (bug.isPresent()) {
            return Optional.of(bug.get().explanation() + " This application uses one of them. "
                    + bug.get().fix());
        }
        if (!sources.readsStoreGauges() && mayHaveStoreGauges(application)) {
            return Optional.of(NOT_REQUESTED);
        }
        if (application.reported().isEmpty()
                && metrics.history(application.name()).isPresent()) {
            return Optional.of("The clients have stopped reporting metrics.");
        }
        return Optional.of(whyNeverReported(application, start, telemetryShare));
    }

    private static boolean mayHaveStoreGauges(Application application) {
        return application.membership().members().stream()
                .anyMatch(member -> StoreGauges.mayBeIn(
                        member.clientId(), member.clientVersion().orElse("")));
    }

    private static String whyNeverReported(Application application, Instant start, HeapShare telemetryShare) {
        if (!application.hasLiveMembers()) {
            return "The instances have stopped sending heartbeats and metrics.";
        }
        // A heap share (a bounded part of the heap) only counts as full for a minute after a rejection, so also check
        // how much of it is used.
        if (telemetryShare.rejections() > 0 && telemetryShare.used() > NEARLY_FULL * telemetryShare.capacity()) {
            return "The heap share for " + telemetryShare.name() + " has no room for them. Raise -Xmx.";
        }
        Stream<Instant> joined = Stream.concat(
                application.membership().rebalances().stream()
                        .filter(rebalance -> rebalance.cause() == Cause.JOINED)
                        .map(Rebalance::time),
                application.memberHistory().runs().stream().map(MemberHistory.Run::start));
        if (Stream.concat(joined, Stream.of(start)).anyMatch(application.time().minus(FIRST_METRICS)::isBefore)) {
            return "The first metrics arrive about 20 s after the start.";
        }
        if (application.reported().isPresent()) {
            return "The stream threads report no metrics. They only do if their proxy had " + StoreGauges.OPT_IN
                    + " when they started, or if the brokers subscribe to their metrics.";
        }
        // Only the proxy that a client connects to knows its version.
        String bugs = Stream.of(ClientBug.values()).map(ClientBug::explanation).collect(Collectors.joining(" "));
        return "Only Java clients from 3.7 report metrics, unless they have `enable.metrics.push=false` or the brokers"
                + " collect the metrics. Clients that started before Topoxy offered metrics need a restart. " + bugs;
    }
}
