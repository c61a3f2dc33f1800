package dev.topoxy.filters.cluster;

import dev.topoxy.filters.application.Norms;
import dev.topoxy.filters.discovery.DiscoveredGroups;
import dev.topoxy.filters.telemetry.LiveMetrics;
import dev.topoxy.filters.version.GroupCatalog;
import dev.topoxy.filters.version.TopologyVersions;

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
