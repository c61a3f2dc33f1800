/**
 * Topology descriptions (KIP-1331) for brokers that lack them. {@code TopologyDescriptionFilters} attaches the filters.
 * {@code PushRequests} decides whether a member is asked for its description. The subpackages keep the descriptions.
 */
@NullMarked
package dev.topoxy.filters.description;

import org.jspecify.annotations.NullMarked;
