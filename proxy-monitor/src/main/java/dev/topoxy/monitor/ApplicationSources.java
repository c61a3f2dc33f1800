package dev.topoxy.monitor;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopologyVersions;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.model.expectation.DeclaredLimitsByPattern;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;

/**
 * The sources of data about a cluster's applications that the monitor replaces when its settings change. They cover all
 * applications, whatever a user is allowed to see.
 *
 * @param catalog groups and stored descriptions
 * @param metrics what clients report
 * @param discovered the applications that use no proxy
 * @param exportsDiscovered whether this process exports the lag of the discovered applications
 */
record ApplicationSources(
        GroupCatalog catalog,
        TopologyVersions versions,
        LiveMetrics metrics,
        DiscoveredGroups discovered,
        boolean exportsDiscovered,
        DeclaredLimitsByPattern declaredLimits) {}
