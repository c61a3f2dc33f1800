package dev.topoxy.monitor;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopologyVersions;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.model.expectation.Norms;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;

/**
 * The sources of facts that are replaced when settings change. They know all applications, whoever may see them.
 *
 * @param catalog groups and stored descriptions
 * @param metrics what clients report
 * @param discovered the applications that use no proxy
 * @param exportsDiscovered whether this process answers for their partitions
 */
record ApplicationSources(
        GroupCatalog catalog,
        TopologyVersions versions,
        LiveMetrics metrics,
        DiscoveredGroups discovered,
        boolean exportsDiscovered,
        Norms norms) {}
