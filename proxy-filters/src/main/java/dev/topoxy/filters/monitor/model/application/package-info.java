/**
 * A snapshot of what all proxies know about an application. Start at {@link Application}.
 *
 * <p>{@link Application#stateOf} decides the {@link MemberState}, and {@link PartitionAssessment} decides the
 * {@link PartitionState}, for example when a partition is blocked. {@link Patience} lists how long each thing may last.
 */
@NullMarked
package dev.topoxy.filters.monitor.model.application;

import org.jspecify.annotations.NullMarked;
