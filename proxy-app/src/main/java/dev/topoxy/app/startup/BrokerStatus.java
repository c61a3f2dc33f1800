package dev.topoxy.app.startup;

import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.BrokerProblem;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reports the brokers of one cluster that clients cannot use through the proxy, for example because a broker is
 * unreachable or has no port at the proxy. The problems appear in {@code /readyz} and in Prometheus. They mark the
 * proxy as degraded, but leave it ready: it still serves the other brokers, and all other proxies would have the same
 * problem.
 *
 * @param relay given a cluster's name, returns the broker addresses that the proxy knows; empty until the proxy listens
 *     for clients
 */
record BrokerStatus(String cluster, Function<String, Optional<AddressBook>> relay) implements MetricSource {

    /** Returns the name under which {@code /readyz} lists this check. */
    String condition() {
        return "broker addresses of " + cluster;
    }

    /** Returns all problems with their fixes, or empty if there are none. */
    Optional<String> failure() {
        return problems().stream().map(BrokerProblem::message).reduce((one, other) -> one + " " + other);
    }

    @Override
    public void collect(Samples out) {
        List<BrokerProblem> problems = problems();
        for (BrokerProblem.Kind kind : BrokerProblem.Kind.values()) {
            long count = problems.stream().filter(each -> each.kind() == kind).count();
            out.add(Metric.BROKER_PROBLEMS, count, cluster, kind);
        }
    }

    private List<BrokerProblem> problems() {
        return relay.apply(cluster).map(AddressBook::problems).orElse(List.of());
    }
}
