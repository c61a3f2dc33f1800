package dev.topoxy.filters.group;

import dev.topoxy.core.limit.MeasuredMap;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The current members of one group. Not thread-safe. */
final class Seats {

    private static final int MAX_MEMBERS = 1_000;

    /** A member. The time of its last heartbeat is that of its presence. */
    record Seat(Member member, Presence presence) {
        String id() {
            return member.id();
        }

        Member view() {
            return presence.addTo(member);
        }
    }

    private final MeasuredMap<String, Seat> seats = new MeasuredMap<>();

    @Nullable
    Seat get(String memberId) {
        return seats.get(memberId);
    }

    Seat add(Member member) {
        return replace(new Seat(member, new Presence()), member);
    }

    /** Changes the member of a seat, and returns the new seat. */
    Seat replace(Seat seat, Member changed) {
        Seat replacement = new Seat(changed, seat.presence);
        if (!replacement.equals(seats.get(changed.id()))) {
            seats.replace(changed.id(), replacement);
        }
        return replacement;
    }

    void remove(Seat seat) {
        seats.remove(seat.id());
    }

    /** Returns a copy of the matching seats, in the order of their last heartbeats. */
    List<Seat> matching(Predicate<Seat> condition) {
        return seats.values().stream()
                .filter(condition)
                .sorted(Comparator.comparingLong(seat -> seat.presence.order()))
                .toList();
    }

    int size() {
        return seats.size();
    }

    boolean isFull() {
        return seats.size() == MAX_MEMBERS;
    }

    /** Returns the name under which the instance of a member is shown. */
    String instanceOf(Seat seat) {
        List<Member> namesakes = seats.values().stream()
                .map(Seat::member)
                .filter(other -> other.instance().equals(seat.member.instance()))
                .toList();
        return InstanceNames.among(namesakes).apply(seat.member);
    }

    /** Returns the members in the order of their last heartbeats. */
    List<Member> view() {
        return matching(any -> true).stream().map(Seat::view).toList();
    }
}
