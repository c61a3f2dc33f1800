/**
 * Who is in a group, and what happens to it. {@code GroupRegistry} is the one model of groups: it knows their members,
 * instances, rebalances and topologies. Observers turn the messages of each group protocol into {@code MemberEvent}s for
 * it. An event names its {@code Protocol}, because the rules for joining and leaving differ, here and in the diagnosis.
 * {@code GroupMembers} follows one group, and {@code Membership} is its snapshot. {@code GroupQueries} asks the broker
 * over a client's connection.
 */
@NullMarked
package dev.topoxy.filters.group;

import org.jspecify.annotations.NullMarked;
