/**
 * The classic group protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup, with the subscriptions and assignments of
 * consumers and of Kafka Streams inside them. The observers read fields while frames stream through the proxy, because
 * those of a group's leader can have megabytes.
 *
 * <ol>
 *   <li>{@code JoinGroupObserver} and {@code SyncGroupObserver} read one member's subscription or assignment at a time, and
 *       produce {@code MemberEvent}s. The subscriptions and assignments in the leader's frames are summed up as a
 *       {@code ClassicLayout}.
 *   <li>After a restart of the proxy, or if the leader uses another one, {@code RosterQuery} sends DescribeGroups on a
 *       member's connection.
 * </ol>
 */
@NullMarked
package dev.topoxy.monitor.observe.group.classic;

import org.jspecify.annotations.NullMarked;
