/**
 * Provides topology descriptions (KIP-1331) for brokers that do not support them. {@code TopologyDescriptionFilters}
 * attaches the filters to each connection. {@code PushRequests} decides whether a member is asked to send ("push") its
 * description. The subpackages store the descriptions.
 *
 * <p>A pushed description takes these steps:
 *
 * <ol>
 *   <li>The proxy collects the whole request, and reserves a place for the response in the connection's response queue.
 *       The proxy decodes the request when there is enough heap.
 *   <li>{@code DescriptionUpdateFilter} runs {@code PushChecks}, the same checks as a broker's group coordinator:
 *       {@code PushAclCheck}, {@code PushSizeCheck} and {@code PushMemberCheck}.
 *   <li>{@code PushRequests} passes the description to the description store or plugin.
 *   <li>{@code PushErrorMapping} turns a failure into Kafka's error, and {@code PushOutcomes} records the result for
 *       the group's status and for metrics.
 *   <li>The response is sent in request order. Later requests have not waited for the description to be stored.
 * </ol>
 *
 * <p>{@code NativeSupport} finds out whether a broker has a plugin of its own.
 */
@NullMarked
package dev.topoxy.filters.description;

import org.jspecify.annotations.NullMarked;
