/**
 * What Topoxy knows about Kafka groups, for use by both its coordinator features and its monitoring.
 * {@code StreamsGroups} holds the topologies of the groups with the streams protocol. A {@code MemberEvent} records
 * what a broker has said about a member. Each event names its {@code Protocol}, because the protocols have different
 * rules for joining and leaving. {@code GroupQueries} sends requests to the broker over a client's connection.
 */
@NullMarked
package dev.topoxy.filters.group;

import org.jspecify.annotations.NullMarked;
