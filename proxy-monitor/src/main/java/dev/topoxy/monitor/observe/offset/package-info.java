/**
 * Tracks how far each group has read. Commits and partition end offsets are taken from the relayed traffic.
 * A {@link QueryRound} fills in what the traffic does not show, with the queries of {@code observe.query}.
 * {@link OffsetTracker} keeps the result, and returns snapshots as {@link ObservedOffsets}. The snapshots of several
 * proxies can be merged. Lag and problems are derived in other packages.
 *
 * <p>{@code OffsetObservers} records accepted commits, and {@code FetchObserver} the end offsets. {@code BatchHeaders}
 * recognizes transaction markers and aborted batches without reading any record. Groups that need a slow broker have a
 * {@code QueryLane} of their own.
 *
 * <p>If an input topic is deleted, its lag stops counting within about two minutes.
 */
@NullMarked
package dev.topoxy.monitor.observe.offset;

import org.jspecify.annotations.NullMarked;
