/** Compares what a build offers to programs with the lists in {@code docs/surface}. */
@NullMarked
package dev.topoxy.app.surface;

import org.jspecify.annotations.NullMarked;
