/**
 * Follows how the offsets of each group change over time. Start at {@link ClusterOffsets}.
 *
 * <p>{@link PartitionAssessment} decides the state of a partition, for example that it is blocked.
 * {@link TimelinessAssessment} decides whether the partition's records wait too long, and {@link OffsetContinuityCheck}
 * finds records that were skipped or repeated.
 */
@NullMarked
package dev.topoxy.monitor.model.progress;

import org.jspecify.annotations.NullMarked;
