/**
 * The assembly of the monitor, which finds out how the applications of a cluster are doing. {@link Monitor} creates and
 * connects its parts. {@link ClusterModel} combines the monitor with the coordinator, which handles topology
 * descriptions and deployments.
 *
 * <p>Data flows through the subpackages in this order. {@code observe} collects observations from the traffic and the
 * brokers. {@code share} exchanges them with other proxies and saves them. {@code model} derives the states of members
 * and partitions, and {@code judge} has the rules that find problems and risks. {@code round} applies these rules every
 * few seconds, and {@code view} gives the results to readers. {@code report} turns them into timelines, alerts and the
 * answers of commands.
 */
@NullMarked
package dev.topoxy.monitor;

import org.jspecify.annotations.NullMarked;
