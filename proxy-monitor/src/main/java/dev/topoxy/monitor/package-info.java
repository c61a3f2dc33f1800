/**
 * The monitor of applications. {@link Monitor} assembles it, and all that is shown comes from {@link Applications}.
 * {@link ClusterModel} joins it to the coordinator.
 *
 * <p>Data passes the subpackages in this order: {@code observe} collects facts, {@code share} exchanges and keeps them,
 * {@code model} turns them into states, {@code judge} finds problems and risks, and {@code report} tells people.
 */
@NullMarked
package dev.topoxy.monitor;

import org.jspecify.annotations.NullMarked;
