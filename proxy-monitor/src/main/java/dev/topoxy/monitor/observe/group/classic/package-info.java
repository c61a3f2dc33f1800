/**
 * Reads the messages of the classic group protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup. That includes the
 * subscriptions and assignments that consumers and Kafka Streams embed in these messages. JoinGroup and SyncGroup are
 * read field by field while they stream through the proxy, because the messages of a group's leader can have megabytes.
 *
 * <ol>
 *   <li>{@code JoinGroupObserver} and {@code SyncGroupObserver} read one member's subscription or assignment at a time,
 *       and produce {@code MemberEvent}s. The subscriptions and assignments in the leader's messages are combined into
 *       a {@code ClassicLayout}, which is the part of the topology that they reveal.
 *   <li>After a restart of the proxy, or if the leader uses another proxy, {@code RosterQuery} sends DescribeGroups on
 *       a member's connection.
 * </ol>
 */
@NullMarked
package dev.topoxy.monitor.observe.group.classic;

import org.jspecify.annotations.NullMarked;
