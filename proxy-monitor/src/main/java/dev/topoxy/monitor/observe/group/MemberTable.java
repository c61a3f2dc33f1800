package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.limit.MeasuredMap;
import dev.topoxy.filters.group.InstanceNames;
import dev.topoxy.filters.group.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The current members of one group by member id, each with its {@link MemberSession}. Only {@link #peek} is
 * thread-safe.
 */
final class MemberTable {

    private static final int MAX_MEMBERS = 1_000;

    /** As many members as one rebalance lists. */
    private static final int MAX_DISPLACED = RebalanceLog.MAX_MEMBERS;

    private static final Comparator<TrackedMember> BY_LAST_HEARTBEAT =
            Comparator.comparingLong(tracked -> tracked.session.order());

    /** A member and its session. The session, not the member, has the current time of the last heartbeat. */
    record TrackedMember(Member member, MemberSession session) {
        String id() {
            return member.id();
        }

        Member view() {
            return session.addTo(member);
        }
    }

    private final MeasuredMap<String, TrackedMember> table = new MeasuredMap<>();
    private final transient Map<String, Member> published = new ConcurrentHashMap<>();

    /** The instance names of displaced members by member id, oldest first. */
    private final MeasuredMap<String, String> displaced = new MeasuredMap<>();

    @Nullable
    TrackedMember get(String memberId) {
        return table.get(memberId);
    }

    TrackedMember add(Member member) {
        displaced.remove(member.id());
        return replace(new TrackedMember(member, new MemberSession()), member);
    }

    /** Changes a member, and returns its new entry. */
    TrackedMember replace(TrackedMember tracked, Member changed) {
        TrackedMember replacement = new TrackedMember(changed, tracked.session);
        if (!replacement.equals(table.get(changed.id()))) {
            table.replace(changed.id(), replacement);
            published.put(changed.id(), changed);
        }
        return replacement;
    }

    void remove(TrackedMember tracked) {
        table.remove(tracked.id());
        published.remove(tracked.id());
    }

    /** Removes a member whose work has gone to another one, before it is known why. */
    void displace(TrackedMember tracked) {
        displaced.replace(tracked.id(), instanceOf(tracked));
        if (displaced.size() > MAX_DISPLACED) {
            displaced.remove(displaced.asMap().keySet().iterator().next());
        }
        remove(tracked);
    }

    /** Forgets a displaced member, and returns the name of its instance. */
    Optional<String> takeDisplaced(String memberId) {
        return Optional.ofNullable(displaced.remove(memberId));
    }

    List<Member> peek() {
        return List.copyOf(published.values());
    }

    /** Returns a copy of the matching members, in the order of their last heartbeats. */
    List<TrackedMember> matching(Predicate<TrackedMember> condition) {
        List<TrackedMember> matching = new ArrayList<>(table.values());
        matching.removeIf(condition.negate());
        matching.sort(BY_LAST_HEARTBEAT);
        return matching;
    }

    int size() {
        return table.size();
    }

    boolean isFull() {
        return table.size() == MAX_MEMBERS;
    }

    /** Returns the name under which the instance of a member is shown. */
    String instanceOf(TrackedMember tracked) {
        List<Member> namesakes = table.values().stream()
                .map(TrackedMember::member)
                .filter(other -> other.instance().equals(tracked.member.instance()))
                .toList();
        return InstanceNames.among(namesakes).apply(tracked.member);
    }

    /** Returns the members in the order of their last heartbeats. */
    List<Member> view() {
        return matching(any -> true).stream().map(TrackedMember::view).toList();
    }
}
