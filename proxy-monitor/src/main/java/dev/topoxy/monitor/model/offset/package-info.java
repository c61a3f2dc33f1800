/**
 * Immutable results about the offsets of a group: its lag and state in each partition ({@link GroupOffsets}), and where
 * it has skipped or repeated records ({@link PositionHistory}). The package {@code progress} computes them.
 */
@NullMarked
package dev.topoxy.monitor.model.offset;

import org.jspecify.annotations.NullMarked;
