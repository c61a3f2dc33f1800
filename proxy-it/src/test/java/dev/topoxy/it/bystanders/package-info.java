/** A failure of one application, one broker or the monitor does not reach the other applications. */
@NullMarked
package dev.topoxy.it.bystanders;

import org.jspecify.annotations.NullMarked;
