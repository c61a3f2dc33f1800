/**
 * What the monitor expects of an application. {@link Patience} lists how long each thing may last before it counts, and
 * {@link Norms} has what an operator has declared normal.
 */
@NullMarked
package dev.topoxy.monitor.model.expectation;

import org.jspecify.annotations.NullMarked;
