/**
 * Repairs faults of Kafka's streams protocol that a broken connection triggers. Start with {@link StreamsRepairs}.
 *
 * <p>A repair only changes responses. A request that the broker has rejected stays rejected, and commits and
 * transactions are never touched.
 */
@NullMarked
package dev.topoxy.filters.coordinator.repair;

import org.jspecify.annotations.NullMarked;
