package dev.topoxy.monitor.round;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopologyVersions;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The sources of data about a cluster's applications. The monitor replaces these sources when its settings change. They
 * cover all applications, including those that a user is not allowed to see.
 *
 * @param catalog the groups and their stored topology descriptions
 * @param lineage returns the export to the data catalog, if there is one
 * @param metrics the metrics that clients report
 * @param readsStoreGauges whether Topoxy requests metrics from clients that may have the gauges of RocksDB stores
 * @param discovered the applications that use no proxy, and were found by querying the brokers
 * @param exportsDiscovered whether this process exports the lag of the discovered applications
 */
public record ApplicationSources(
        GroupCatalog catalog,
        TopologyVersions versions,
        Supplier<Optional<LineageExporter>> lineage,
        LiveMetrics metrics,
        boolean readsStoreGauges,
        DiscoveredGroups discovered,
        boolean exportsDiscovered,
        DeclaredLimitsByPattern declaredLimits) {}
