/**
 * The work of a group coordinator that brokers lack: topology descriptions (KIP-1331) with their stores and plugins, and
 * the review of deployments. It is built on the filters of {@code dev.topoxy.core.filter}. Start at the package {@code
 * coordinator}.
 */
@NullMarked
package dev.topoxy.filters;

import org.jspecify.annotations.NullMarked;
