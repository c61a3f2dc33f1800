/**
 * What the monitor expects of an application. {@link DiagnosisTimeouts} lists how long each thing may last before it counts, and
 * {@link DeclaredLimitsByPattern} has what an operator has declared normal.
 */
@NullMarked
package dev.topoxy.monitor.model.expectation;

import org.jspecify.annotations.NullMarked;
