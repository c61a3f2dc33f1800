/** A gateway serves the documented numbers of applications and connections, and keeps up with slow brokers. */
@NullMarked
package dev.topoxy.it.capacity;

import org.jspecify.annotations.NullMarked;
