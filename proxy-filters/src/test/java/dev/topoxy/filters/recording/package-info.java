/** Recorded traffic of real applications and brokers, and its files. {@code proxy-app/record} writes them. */
@NullMarked
package dev.topoxy.filters.recording;

import org.jspecify.annotations.NullMarked;
