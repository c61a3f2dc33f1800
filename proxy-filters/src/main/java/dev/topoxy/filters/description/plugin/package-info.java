/**
 * Connects the filters for topology descriptions to a built-in description store or a plugin, and protects the proxy
 * from failures and delays of the store or plugin. The filters only see {@code TopologyDescriptionService}. Start at
 * {@code ReloadableService}, which chooses the implementation.
 */
@NullMarked
package dev.topoxy.filters.description.plugin;

import org.jspecify.annotations.NullMarked;
