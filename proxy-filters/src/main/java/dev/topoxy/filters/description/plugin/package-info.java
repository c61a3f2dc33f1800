/** Loads plugins, isolates the proxy from their failures and delays, and classifies their errors. */
@NullMarked
package dev.topoxy.filters.description.plugin;

import org.jspecify.annotations.NullMarked;
