/**
 * Tracks how far each group has read. Commits and partition end offsets are taken from the relayed traffic.
 * A {@link QueryRound} fills in what the traffic does not show, with the queries of {@code observe.query}.
 * {@link OffsetTracker} keeps the result, and returns snapshots as {@link ObservedOffsets}. The snapshots of several
 * proxies can be merged. Lag and problems are derived in other packages.
 */
@NullMarked
package dev.topoxy.monitor.observe.offset;

import org.jspecify.annotations.NullMarked;
