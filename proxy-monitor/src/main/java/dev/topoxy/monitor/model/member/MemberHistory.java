package dev.topoxy.monitor.model.member;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.RebalanceTrigger;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * The recent history of one group's clients: when each client ran, and when a running client had to join again. The
 * diagnosis uses this history to find restart loops and rebalance loops.
 *
 * @param runs oldest first
 * @param rejoins oldest first
 */
public record MemberHistory(List<Run> runs, List<Rejoin> rejoins) {

    public static final MemberHistory NONE = new MemberHistory(List.of(), List.of());

    private static final int MAX_ENTRIES = 100;

    public MemberHistory {
        runs = newest(runs, Run::start);
        rejoins = newest(rejoins, Rejoin::time);
    }

    private static <T> List<T> newest(List<T> entries, Function<T, Instant> time) {
        return entries.stream()
                .sorted(Comparator.comparing(time).thenComparing(Object::toString))
                .skip(Math.max(0, entries.size() - MAX_ENTRIES))
                .toList();
    }

    /**
     * A stream thread or a plain consumer.
     *
     * @param instance name of its application instance
     * @param thread number of the stream thread
     */
    public record Client(String id, String address, String instance, Optional<String> processId, OptionalInt thread) {

        /**
         * Returns the name of the client's instance for use in a message. The name includes the address, because
         * several replicas of an application may have the same name.
         */
        public String located() {
            return Member.locate(instance, address);
        }

        /**
         * Returns a key for the instance that stays the same when the instance restarts. The key omits the part of the
         * process id at the end of a generated name.
         */
        public String replica() {
            return address + " " + instance.replaceFirst(" \\(\\p{XDigit}{8}\\)$", "");
        }

        /**
         * Returns whether both records describe the same client. Behind a load balancer, the address of a client may
         * change.
         */
        boolean isSameAs(Client other) {
            return id.equals(other.id) && (address.equals(other.address) || isInProcessOf(other));
        }

        /** Returns whether this is thread 1 or a plain consumer. Every start of a process creates such a client. */
        public boolean isFirstThread() {
            return thread.orElse(1) == 1;
        }

        public boolean isInProcessOf(Client other) {
            return processId.isPresent() && processId.equals(other.processId);
        }
    }

    /**
     * One run of a client, from its first join until it leaves or was last seen.
     *
     * @param member the client's latest member id
     * @param leavesOnClose whether the client tells the coordinator when it is closed
     * @param start time of the first join; {@link Instant#EPOCH} if that join was long ago
     * @param joined time of the latest join
     * @param end last time at which the client was a member
     * @param left why the client has left, if it has
     */
    public record Run(
            Client client,
            String member,
            boolean leavesOnClose,
            Instant start,
            Instant joined,
            Instant end,
            Optional<RebalanceTrigger> left) {

        /** A replacement thread may join this long before the old thread leaves. */
        private static final Duration OVERLAP = Duration.ofSeconds(2);

        /**
         * Members that join within this time count as having started together, even if each of them ends immediately.
         */
        private static final Duration SIMULTANEOUS_START = Duration.ofSeconds(1);

        /** Returns a run that has just started, for the member that has joined or left. */
        static Run of(MemberChange change, Instant start) {
            return new Run(
                    change.client(), change.member(), change.leavesOnClose(), start, start, start, Optional.empty());
        }

        public Duration length() {
            return Duration.between(start, end);
        }

        /** Returns whether this run began after an earlier run had ended, as opposed to running at the same time. */
        public boolean follows(Run earlier) {
            return start.isAfter(earlier.end.minus(OVERLAP))
                    && start.isAfter(earlier.start.plus(earlier.length().dividedBy(2)))
                    && start.isAfter(earlier.start.plus(SIMULTANEOUS_START));
        }

        Run until(Instant time, Optional<RebalanceTrigger> reason) {
            return new Run(client, member, leavesOnClose, start, joined, time, reason);
        }

        Run rejoined(String memberId, Instant time) {
            return new Run(client, memberId, leavesOnClose, start, time, time, Optional.empty());
        }
    }

    /**
     * A running client has left its group, has lost its membership or its tasks, or has asked for a probing rebalance.
     *
     * @param trigger {@code RETURNED} if the client had lost its membership. If it had left, the reason that it gave.
     */
    public record Rejoin(Client client, RebalanceTrigger trigger, Instant time) {}
}
