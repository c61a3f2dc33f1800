/**
 * Shows relayed traffic to observers, without changing or delaying it. {@code Observers} holds those of one connection,
 * and opens a {@code Tap} for each request that one of them watches.
 *
 * <p>A {@code Recorder} lets the monitor's observers run outside the event loop. They get copies of the frames later,
 * through a queue, the {@code TrafficBacklog}.
 */
@NullMarked
package dev.topoxy.core.tap;

import org.jspecify.annotations.NullMarked;
