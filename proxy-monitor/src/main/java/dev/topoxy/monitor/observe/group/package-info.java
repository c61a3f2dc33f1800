/**
 * Tracks the members and rebalances of groups. The relayed messages of each group protocol are turned into
 * {@code MemberEvent}s for the {@code GroupRegistry}. {@code GroupMembers} holds the live state of one group, and
 * {@code Membership} is a snapshot of that state.
 */
@NullMarked
package dev.topoxy.monitor.observe.group;

import org.jspecify.annotations.NullMarked;
