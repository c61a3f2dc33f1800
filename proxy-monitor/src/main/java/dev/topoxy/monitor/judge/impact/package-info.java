/**
 * What more partitions or the deletion of a topic would do to the applications that use it.
 *
 * <p>For more partitions, a {@link Growth} lists the {@link Requirement}s of each application. {@link GrowthPlan}
 * derives both the steps and the verdict from them. A deletion only has a verdict: see {@link Deletion}.
 */
@NullMarked
package dev.topoxy.monitor.judge.impact;

import org.jspecify.annotations.NullMarked;
