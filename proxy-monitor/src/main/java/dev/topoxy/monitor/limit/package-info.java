/** The limits of the monitor's memory, and the compact form ({@code Packed}) of state that is often replaced. */
@NullMarked
package dev.topoxy.monitor.limit;

import org.jspecify.annotations.NullMarked;
