/**
 * What the monitor expects of an application. {@link DiagnosisTimeouts} lists how long a condition may last before the
 * monitor draws a conclusion from it. {@link DeclaredLimitsByPattern} holds the limits that an operator has configured.
 */
@NullMarked
package dev.topoxy.monitor.model.expectation;

import org.jspecify.annotations.NullMarked;
