/**
 * Tracks how far each group has read. Observers take commits and the ends of partitions from the relayed traffic, and
 * {@link BrokerQueries} asks the brokers for the values that the traffic does not show. {@link OffsetTracker} keeps the
 * result. Its snapshots are {@link ObservedOffsets}, which can be merged with those of other proxies. Lag and problems are
 * derived in other packages.
 */
@NullMarked
package dev.topoxy.monitor.observe.offset;

import org.jspecify.annotations.NullMarked;
