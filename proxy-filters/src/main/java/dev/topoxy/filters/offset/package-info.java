/**
 * How far each group has read, and what waits for it. Observers take commits and the ends of partitions from the
 * traffic, and {@code BrokerQueries} asks for what no client asks. {@code OffsetTracker} keeps all groups in a {@code
 * BoundedMap}, and {@code GroupOffsets} is the result for one of them.
 */
@NullMarked
package dev.topoxy.filters.offset;

import org.jspecify.annotations.NullMarked;
