/** A gateway serves the documented number of applications and connections with its memory. */
@NullMarked
package dev.topoxy.it.capacity;

import org.jspecify.annotations.NullMarked;
