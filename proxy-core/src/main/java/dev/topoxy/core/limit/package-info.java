/**
 * Limits on the connections, buffers and heap that clients can use. Shared by all connections, and thread-safe.
 *
 * <p>Clients can make the proxy use heap in three ways, and each way is limited by a {@code HeapShare}, which is a
 * bounded part of the heap. {@code ConnectionMemory} limits connections. {@code DecodeBudget} limits the work on
 * requests. A {@code BoundedMap} limits the state that outlives a request. That map measures its keys and values
 * itself, so other classes need not estimate sizes.
 */
@NullMarked
package dev.topoxy.core.limit;

import org.jspecify.annotations.NullMarked;
