/**
 * Utilities that several features share: background tasks and clocks, backoff, delivery over HTTP, and the access of
 * Topoxy's own Kafka clients to a cluster.
 */
@NullMarked
package dev.topoxy.filters.support;

import org.jspecify.annotations.NullMarked;
