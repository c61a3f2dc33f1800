package dev.topoxy.app.startup;

import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.CheckResult;
import dev.topoxy.core.broker.CheckResult.Failed;
import dev.topoxy.core.server.BrokerCheck;
import dev.topoxy.core.server.UpstreamSettings;
import dev.topoxy.core.tls.TlsFileException;
import dev.topoxy.filters.client.PortCheck;
import dev.topoxy.monitor.share.fleet.Mode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what the result of a {@link BrokerCheck} means for the start and for readiness. That keeps a rollout from
 * replacing working pods with pods whose settings do not fit the brokers. A gateway is not ready then. A sidecar with
 * wrong TLS settings has to exit instead: it has no readiness probe, because that would take the application out of
 * service during an outage of the brokers.
 *
 * <p>Settings that have worked once are not tried again. Handshakes cost the brokers CPU time, and the connections of
 * clients show any later failure. That only degrades the proxy, because its open connections may still work. Thread-safe.
 */
final class BrokerChecks {

    private final ProxyConfig started;
    private final Set<UpstreamSettings> haveWorked = ConcurrentHashMap.newKeySet();

    BrokerChecks(ProxyConfig started) {
        this.started = started;
    }

    /**
     * Waits for the brokers with TLS for up to {@code startup.tls.check.timeout.ms}, which the clusters share.
     *
     * @return the result for each cluster that was checked, by its name
     * @throws IOException if no broker of a cluster responds, and TLS fails with one for a definite reason
     */
    Map<String, CheckResult> beforeStart() throws IOException {
        Map<String, CheckResult> results = new HashMap<>();
        if (started.tlsCheckTimeout().isZero()) {
            return results;
        }
        Duration timeout = Duration.ofNanos(
                started.tlsCheckTimeout().toNanos() / started.clusters().size());
        for (ClusterConfig cluster : started.clusters()) {
            if (cluster.upstream().tls().isEmpty()) {
                continue;
            }
            Optional<CheckResult> result = check(cluster, timeout);
            result.ifPresent(found -> results.put(cluster.name(), found));
            Optional<Failed> failure = result.flatMap(CheckResult::failure)
                    .filter(failed -> failed.cause().isDefinite());
            if (failure.isPresent()) {
                // A warning may name the cause, such as a misspelled setting.
                throw new IOException(describe(cluster, failure.get())
                        + " Correct the settings. To start without Kafka, set startup.tls.check.timeout.ms to 0."
                        + started.warnings().stream()
                                .map(warning -> "\nwarning: " + warning)
                                .collect(Collectors.joining()));
            }
        }
        return results;
    }

    /**
     * Returns why the proxy is not ready for the clients of a cluster. Blocks. A broker must accept connections now, and
     * one must have responded at some time.
     *
     * @param known the brokers that the relay has learned from responses. They count because running clients need no
     *     bootstrap server
     */
    Optional<String> whyNotReady(ClusterConfig cluster, List<HostPort> known) {
        List<HostPort> servers = cluster.upstream().bootstrapServers();
        if (Stream.concat(servers.stream(), known.stream()).noneMatch(PortCheck::isReachable)) {
            return Optional.of("No broker of cluster " + cluster.name() + " accepts connections at "
                    + servers.stream().map(HostPort::toString).collect(Collectors.joining(",")) + ".");
        }
        // A viewer relays nothing, and its own clients may have other TLS settings than the relay.
        if (!known.isEmpty() || started.mode() == Mode.VIEWER) {
            return Optional.empty();
        }
        try {
            return check(cluster, started.relay().handshakeTimeout())
                    .flatMap(CheckResult::failure)
                    .map(failure -> describe(cluster, failure));
        } catch (TlsFileException | RuntimeException e) {
            // An exception, for example for lack of file descriptors, would end the periodic checks.
            return Optional.of("Cannot check the brokers: " + e.getMessage() + ".");
        }
    }

    private Optional<CheckResult> check(ClusterConfig cluster, Duration timeout) throws TlsFileException {
        UpstreamSettings upstream = cluster.upstream();
        // A PROXY header needs the address of a client.
        if (upstream.sendsProxyHeader() || haveWorked.contains(upstream)) {
            return Optional.empty();
        }
        CheckResult result =
                new BrokerCheck("cluster " + cluster.name(), upstream.tls(), timeout).any(upstream.bootstrapServers());
        if (result.failure().isEmpty()) {
            haveWorked.add(upstream);
        }
        return Optional.of(result);
    }

    private static String describe(ClusterConfig cluster, Failed failure) {
        return "No broker of cluster " + cluster.name() + " can be used "
                + (cluster.upstream().tls().isPresent() ? "with" : "without") + " TLS. At " + failure.broker() + ": "
                + failure.reason() + ".";
    }
}
