/**
 * The states of members, and their recent joins and leaves. Start at {@link MemberState} and {@link MemberLog}.
 */
@NullMarked
package dev.topoxy.monitor.model.member;

import org.jspecify.annotations.NullMarked;
