/**
 * Topology descriptions (KIP-1331) for brokers that lack them. {@code TopologyDescriptionFilters} attaches the filters.
 * {@code PushRequests} decides whether a member is asked for its description. The subpackages keep the descriptions.
 *
 * <p>A pushed description takes these steps:
 *
 * <ol>
 *   <li>The relay collects the whole request, and reserves the place of its response. It decodes the request when there
 *       is enough heap.
 *   <li>{@code DescriptionUpdateFilter} runs the {@code PushChecks} of a group coordinator: {@code PushAclCheck},
 *       {@code PushSizeCheck} and {@code PushMemberCheck}.
 *   <li>{@code PushRequests} passes the description to the store or plugin.
 *   <li>{@code PushErrorMapping} turns a failure into Kafka's error, and {@code PushOutcomes} records it for users.
 *   <li>The response takes its place among the others. Later requests have already been sent to the broker.
 * </ol>
 *
 * <p>{@code NativeSupport} finds out whether a broker has a plugin of its own.
 */
@NullMarked
package dev.topoxy.filters.description;

import org.jspecify.annotations.NullMarked;
