/**
 * Connects the filters for topology descriptions to a built-in description store or a plugin, and protects the proxy
 * from failures and delays of the store or plugin. Start at {@code TopologyDescriptionService}, which the filters call.
 * It calls the {@code PluginAdapter} for the {@code PluginKind}. {@code PluginReloader} starts and replaces plugins.
 */
@NullMarked
package dev.topoxy.filters.description.plugin;

import org.jspecify.annotations.NullMarked;
