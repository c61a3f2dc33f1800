package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.limit.MeasuredMap;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Join;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The new members of a classic group that wait for the response to their first JoinGroup request. The response can take
 * as long as a session timeout, if the broker is waiting for a former member that has crashed without leaving. Not
 * thread-safe.
 */
final class PendingJoins {

    private static final int MAX_MEMBERS = 1_000;

    private final MeasuredMap<String, Member> members = new MeasuredMap<>();

    void add(Member member, Join join, Instant now) {
        Member.Builder waiting = member.toBuilder()
                .sessionTimeout(join.sessionTimeout())
                .rebalanceTimeout(join.rebalanceTimeout())
                .joiningSince(Optional.of(now));
        if (members.size() < MAX_MEMBERS) {
            members.replace(member.id(), waiting.build());
        }
    }

    void remove(String memberId) {
        members.remove(memberId);
    }

    void removeIf(Predicate<Member> condition) {
        view().stream().filter(condition).forEach(member -> remove(member.id()));
    }

    /** Removes the members whose join the coordinator must have answered by now. They have died while they waited. */
    void removeExpired(Instant now) {
        removeIf(member -> member.sessionEnd().plus(member.longestJoin()).isBefore(now));
    }

    List<Member> view() {
        return List.copyOf(members.values());
    }
}
