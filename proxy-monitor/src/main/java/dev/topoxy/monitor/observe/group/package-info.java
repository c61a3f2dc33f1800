/**
 * Who is in a group, and what happens to it. Observers turn the messages of each group protocol into {@code
 * MemberEvent}s for {@code GroupRegistry}. {@code GroupMembers} follows one group, and {@code Membership} is its
 * snapshot.
 */
@NullMarked
package dev.topoxy.monitor.observe.group;

import org.jspecify.annotations.NullMarked;
