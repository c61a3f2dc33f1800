/**
 * The monitor, which finds out how the applications of a cluster are doing. {@link Monitor} assembles its parts, and
 * {@link Applications} provides its results for display. {@link ClusterModel} combines the monitor with the
 * coordinator, which handles topology descriptions and deployments.
 *
 * <p>Data flows through the subpackages in this order. {@code observe} collects observations from the traffic and the
 * brokers. {@code share} exchanges them with other proxies and saves them. {@code model} derives the states of members
 * and partitions, {@code judge} finds problems and risks, and {@code report} produces alerts and timelines.
 */
@NullMarked
package dev.topoxy.monitor;

import org.jspecify.annotations.NullMarked;
