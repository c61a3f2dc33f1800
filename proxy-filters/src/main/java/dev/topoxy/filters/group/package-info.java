/**
 * What the coordinator and the monitor both need to know about groups. {@code StreamsGroups} has their topologies. A
 * {@code MemberEvent} is what a broker has said about a member. It names its {@code Protocol}, because the rules for
 * joining and leaving differ. {@code GroupQueries} asks the broker over a client's connection.
 */
@NullMarked
package dev.topoxy.filters.group;

import org.jspecify.annotations.NullMarked;
