/**
 * Limits on the connections, buffers and heap that clients can use. Shared by all connections, and thread-safe.
 *
 * <p>The heap is bounded at its entrances, each with a {@code HeapShare}: connections by {@code ConnectionMemory}, work on
 * a request by {@code DecodeBudget}, and state that outlives a request by a {@code BoundedMap}. That map measures its
 * keys and values itself, so other classes need no byte estimates.
 */
@NullMarked
package dev.topoxy.core.limit;

import org.jspecify.annotations.NullMarked;
