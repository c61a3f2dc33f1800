/**
 * Takes the recorded traffic from the event loops to the monitor's observers, and notes which groups were not observed
 * because the backlog was full.
 *
 * <p>Observers, queries, summaries and the diagnosis each have their own task queue, so that a slow task cannot
 * overflow the backlog. The monitor's locks guard their shared state.
 */
@NullMarked
package dev.topoxy.monitor.observe.backlog;

import org.jspecify.annotations.NullMarked;
