/**
 * What this proxy sees of how far each group has read. Observers take commits and the ends of partitions from the
 * traffic, and {@link BrokerQueries} asks for what no client asks. {@link OffsetTracker} keeps the result, {@link
 * GroupFacts}, which can be merged with those of other proxies. Nothing here judges them.
 */
@NullMarked
package dev.topoxy.monitor.observe.offset;

import org.jspecify.annotations.NullMarked;
