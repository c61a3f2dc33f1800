/** Topoxy names the cause of a real incident, and raises no alarm for normal delays. */
@NullMarked
package dev.topoxy.it.incidents;

import org.jspecify.annotations.NullMarked;
