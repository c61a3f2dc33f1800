/**
 * The periodic diagnosis of a cluster. In each round, {@link Diagnostician} takes a snapshot of each application from
 * {@link ApplicationSnapshots}, applies the rules of {@code judge}, and keeps the resulting {@link Verdict} in
 * {@link Verdicts}. {@link GroupLifecycle} decides when an application is stopped, deleted or forgotten.
 */
@NullMarked
package dev.topoxy.monitor.round;

import org.jspecify.annotations.NullMarked;
