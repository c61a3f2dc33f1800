/**
 * Takes the recorded traffic from the event loops to the monitor's observers, and notes which groups were not observed
 * because the backlog was full.
 */
@NullMarked
package dev.topoxy.monitor.observe.backlog;

import org.jspecify.annotations.NullMarked;
