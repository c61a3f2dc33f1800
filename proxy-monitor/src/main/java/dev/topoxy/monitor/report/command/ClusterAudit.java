package dev.topoxy.monitor.report.command;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.judge.risk.RiskChecks;
import dev.topoxy.monitor.judge.risk.RiskReport;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.discovery.ClusterInventory;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.Brokers;
import dev.topoxy.monitor.observe.query.IsolatedQueries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The result of {@code topoxy audit}: the Streams applications of a cluster with their lag and risks. An audit queries
 * the brokers once, applies the monitor's rules without starting a monitor, and changes nothing in the cluster.
 *
 * @param applications sorted by name
 * @param gaps why applications or their topics may be missing, each with its fix
 */
public record ClusterAudit(List<Audited> applications, List<String> gaps) {

    /** An application and its risks. */
    public record Audited(Application application, RiskReport risks) {}

    /**
     * Audits a cluster. Blocks.
     *
     * @param wanted the ids of the applications to audit; empty for all
     * @param progress receives a line for the user at each step
     * @throws IOException if the brokers do not answer
     * @throws org.apache.kafka.common.KafkaException if the brokers reject the login
     */
    public static ClusterAudit run(
            Brokers brokers, BrokerQueries direct, Set<String> wanted, ModelClock clock, Consumer<String> progress)
            throws IOException {
        BrokerQueries queries = IsolatedQueries.forCommand(direct);
        progress.accept("Looking for applications ...");
        ClusterInventory inventory = new ClusterInventory(brokers, queries, wanted, clock);
        String all = HumanReadable.plural(inventory.ids().size(), "application");
        List<Application> applications = new ArrayList<>();
        inventory.forEachBatch(batch -> {
            batch.forEach(item -> applications.add(snapshot(item.id(), item.group(), item.offsets(), clock)));
            progress.accept("Read the lag of " + applications.size() + " of " + all + " ...");
        });
        progress.accept("Checking " + all + " for risks ...");
        Map<String, RiskReport> risks = RiskChecks.checkOnce(queries, applications, clock);

        List<String> gaps = new ArrayList<>(inventory.gaps());
        Set<String> missing = new TreeSet<>(wanted);
        missing.removeAll(risks.keySet());
        if (!missing.isEmpty()) {
            gaps.add("The brokers show no Streams application " + HumanReadable.names(List.copyOf(missing))
                    + ". Check the id, and allow Topoxy's user to DESCRIBE the group and its topics.");
        }
        return new ClusterAudit(
                applications.stream()
                        .map(each -> new Audited(each, Objects.requireNonNull(risks.get(each.name()))))
                        .toList(),
                List.copyOf(gaps));
    }

    private static Application snapshot(String name, DiscoveredGroup group, ObservedOffsets offsets, ModelClock clock) {
        Application.Builder builder = Application.builder(name, clock.instant())
                .membership(group.membership())
                .discovered(Optional.of(group));
        return builder.offsets(ClusterOffsets.withoutHistory(builder.build(), offsets))
                .build();
    }
}
