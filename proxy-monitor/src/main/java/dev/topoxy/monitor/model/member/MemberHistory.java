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
 * The recent past of one group's clients: when each ran, and when a running one had to join again. The diagnosis finds
 * restart loops and rebalance loops in it.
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

        /** Returns the name of its instance for a text. Replicas may have the same name, so it includes the address. */
        public String located() {
            return Member.locate(instance, address);
        }

        /** Returns what a restart of the instance does not change. A generated name ends in a part of the process id. */
        public String replica() {
            return address + " " + instance.replaceFirst(" \\(\\p{XDigit}{8}\\)$", "");
        }

        /** Returns whether both are one client. Behind a load balancer, its address may change. */
        boolean isSameAs(Client other) {
            return id.equals(other.id) && (address.equals(other.address) || isInProcessOf(other));
        }

        /** Returns whether each start of its process starts a thread with its number. */
        public boolean isFirstThread() {
            return thread.orElse(1) == 1;
        }

        public boolean isInProcessOf(Client other) {
            return processId.isPresent() && processId.equals(other.processId);
        }
    }

    /**
     * The life of a client, from its first join on.
     *
     * @param member its latest member id
     * @param leavesOnClose whether it tells the coordinator when it is closed
     * @param start time of its first join; {@link Instant#EPOCH} if that was long ago
     * @param joined time of its latest join
     * @param end last time at which it was a member
     * @param left why it has left, if it has
     */
    public record Run(
            Client client,
            String member,
            boolean leavesOnClose,
            Instant start,
            Instant joined,
            Instant end,
            Optional<RebalanceTrigger> left) {

        /** A thread that replaces another may join shortly before that one leaves. */
        private static final Duration OVERLAP = Duration.ofSeconds(2);

        /** Members that join within this time start together, even if each ends at once. */
        private static final Duration SAME_REBALANCE = Duration.ofSeconds(1);

        /** Returns the run of the member in a change, as far as it is known at its start. */
        static Run of(MemberChange change, Instant start) {
            return new Run(
                    change.client(), change.member(), change.leavesOnClose(), start, start, start, Optional.empty());
        }

        public Duration length() {
            return Duration.between(start, end);
        }

        /** Returns whether this run began when an earlier one was over, rather than beside it. */
        public boolean follows(Run earlier) {
            return start.isAfter(earlier.end.minus(OVERLAP))
                    && start.isAfter(earlier.start.plus(earlier.length().dividedBy(2)))
                    && start.isAfter(earlier.start.plus(SAME_REBALANCE));
        }

        Run until(Instant time, Optional<RebalanceTrigger> reason) {
            return new Run(client, member, leavesOnClose, start, joined, time, reason);
        }

        Run rejoined(String memberId, Instant time) {
            return new Run(client, memberId, leavesOnClose, start, time, time, Optional.empty());
        }
    }

    /** A running client has lost its membership or its tasks, or has asked for a probing rebalance. */
    public record Rejoin(Client client, RebalanceTrigger trigger, Instant time) {}
}
