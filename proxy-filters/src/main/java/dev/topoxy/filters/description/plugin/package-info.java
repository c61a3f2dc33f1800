/**
 * Connects the filters to a built-in store or a plugin, and isolates the proxy from its failures and delays. The filters
 * only see {@code TopologyDescriptionService}. Start at {@code ReloadableService}, which chooses the implementation.
 */
@NullMarked
package dev.topoxy.filters.description.plugin;

import org.jspecify.annotations.NullMarked;
