/**
 * Who is in a group, and what happens to it. {@code GroupRegistry} is the one model of groups: it knows their members,
 * instances, rebalances and topologies. Observers turn the messages of each group protocol into {@code MemberEvent}s for
 * it, so nothing else depends on the protocol. An observer of another API, such as the errors of Produce, belongs here
 * too. {@code GroupQueries} asks the broker over a client's connection.
 */
@NullMarked
package dev.topoxy.filters.group;

import org.jspecify.annotations.NullMarked;
