/**
 * Provides topology descriptions (KIP-1331) for brokers that do not support them. Start at {@code PushDispatcher},
 * which runs the group coordinator's flow for a pushed description: the ACL check, the size check, the plugin's call
 * and the error mapping.
 *
 * <p>{@code TopologyDescriptionFilters} attaches the filters to each connection. {@code PushRequestFilter} asks a
 * member to send ("push") its description, and {@code DescriptionUpdateFilter} receives the push. The response to a
 * push keeps its place in the order of requests, but later requests do not wait for the description to be stored.
 *
 * <p>{@code NativeSupport} finds out whether a broker has a plugin of its own. The subpackages store the descriptions.
 */
@NullMarked
package dev.topoxy.filters.description;

import org.jspecify.annotations.NullMarked;
