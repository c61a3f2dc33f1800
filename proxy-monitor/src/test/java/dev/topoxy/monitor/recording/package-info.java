/** Recorded traffic of real applications and brokers, and its files. {@code scripts/run record} writes them. */
@NullMarked
package dev.topoxy.monitor.recording;

import org.jspecify.annotations.NullMarked;
