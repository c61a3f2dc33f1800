/** The limits of the monitor's memory. */
@NullMarked
package dev.topoxy.monitor.limit;

import org.jspecify.annotations.NullMarked;
