/**
 * The knowledge about Kafka groups that Topoxy's coordinator and the monitor share. {@code StreamsGroups} has the
 * topologies of the groups with the streams protocol. A {@code MemberEvent} is what a broker has said about a member.
 * It names its {@code Protocol}, because the rules for joining and leaving differ. {@code GroupQueries} asks the broker
 * over a client's connection.
 */
@NullMarked
package dev.topoxy.filters.group;

import org.jspecify.annotations.NullMarked;
