package dev.topoxy.monitor.observe.activity;

import dev.topoxy.monitor.observe.traffic.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * How one stream thread or consumer has spent the last few seconds, as percentages of time for each {@link WaitCause}
 * on its connections. {@link #judge} derives the thread's main activity from them. Proxies exchange this record, so do
 * not rename its components.
 *
 * @param clientId the client id of the thread's consumer
 * @param instance the name of the thread's process, as in a {@link Failure.Source}
 * @param connected whether the thread's consumer has a connection
 * @param fetches whether the consumer has sent a fetch on any connection. If not, a lack of requests does not show that
 *     the thread is busy.
 */
public record ThreadWaits(
        String clientId, String address, String instance, boolean connected, boolean fetches, List<Share> shares) {

    private static final int HALF = 50;

    /** Orders by percentage. The other criteria only break ties. */
    private static final Comparator<Share> BY_SIZE = Comparator.comparingInt(Share::percent)
            .thenComparing(Share::cause)
            .thenComparingInt(share -> share.broker.orElse(-1));

    /** The percentage of time that was spent on one cause, and the broker that accounts for most of that time. */
    record Share(WaitCause cause, int percent, OptionalInt broker) {

        private Share withSmaller(Share other) {
            return cause.addsUp()
                    ? new Share(cause, (int) Math.min(100, (long) percent + other.percent), broker)
                    : this;
        }
    }

    /** A thread's main activity, and the broker that the thread waits for or is throttled by. */
    public record DominantActivity(Activity activity, OptionalInt broker) {
        public static DominantActivity of(Activity activity) {
            return new DominantActivity(activity, OptionalInt.empty());
        }
    }

    /** Combines the parts that belong to the same thread. Their order does not matter. */
    public static List<ThreadWaits> byThread(Collection<ThreadWaits> parts) {
        return parts.stream()
                .collect(Collectors.groupingBy(part -> List.of(part.clientId, part.address, part.instance)))
                .values()
                .stream()
                .map(ThreadWaits::merge)
                .toList();
    }

    private static ThreadWaits merge(List<ThreadWaits> parts) {
        List<Share> largestFirst = new ArrayList<>();
        parts.forEach(part -> largestFirst.addAll(part.shares));
        largestFirst.sort(BY_SIZE.reversed());
        Map<WaitCause, Share> merged = new EnumMap<>(WaitCause.class);
        largestFirst.forEach(share -> merged.merge(share.cause, share, Share::withSmaller));
        ThreadWaits any = parts.get(0);
        return new ThreadWaits(
                any.clientId,
                any.address,
                any.instance,
                parts.stream().anyMatch(ThreadWaits::connected),
                parts.stream().anyMatch(ThreadWaits::fetches),
                List.copyOf(merged.values()));
    }

    /**
     * Returns the activity that has taken most of the time. Time that no wait explains counts as processing.
     *
     * @param isBehind whether records have waited too long in the thread's partitions. If so, the thread does not count
     *     as idle, even if its client library prefetches and then waits in a long poll.
     */
    public DominantActivity judge(boolean isBehind) {
        int held = percent(WaitCause.FETCH, WaitCause.RETRY, WaitCause.QUOTA, WaitCause.JOIN);
        // A fetch may wait at one broker while the thread processes, or waits for, the records of another broker.
        int idle = isBehind ? 0 : Math.min(percent(WaitCause.POLL), 100 - percent(WaitCause.BETWEEN_FETCHES));
        idle = Math.min(idle, 100 - held);
        // A thread that keeps polling does not wait for its writes and commits.
        int blocked = Math.min(percent(WaitCause.PRODUCE, WaitCause.REQUEST), 100 - idle);
        int own = Math.max(0, 100 - idle - held - blocked);

        int broker = percent(WaitCause.FETCH, WaitCause.RETRY) + blocked;
        int most = Math.max(
                Math.max(idle, own), Math.max(broker, Math.max(percent(WaitCause.QUOTA), percent(WaitCause.JOIN))));
        // A client that is throttled or joins can still use its other connections.
        if (percent(WaitCause.JOIN) >= Math.min(most, HALF)) {
            return DominantActivity.of(Activity.REBALANCING);
        } else if (percent(WaitCause.QUOTA) >= Math.min(most, HALF)) {
            return new DominantActivity(Activity.THROTTLED, brokerOf(WaitCause.QUOTA));
        } else if (broker == most) {
            return new DominantActivity(
                    Activity.WAITING_FOR_BROKER,
                    brokerOf(WaitCause.FETCH, WaitCause.RETRY, WaitCause.PRODUCE, WaitCause.REQUEST));
        } else if (!fetches || percent(WaitCause.REJECTED) >= HALF) {
            return DominantActivity.of(Activity.UNKNOWN);
        } else if (percent(WaitCause.REFETCH) >= HALF) {
            return DominantActivity.of(Activity.REFETCHING);
        }
        return DominantActivity.of(idle == most ? Activity.IDLE : Activity.PROCESSING);
    }

    /** Returns whether the thread has neither asked for records nor received any. */
    public boolean isSilent() {
        return percent(WaitCause.POLL, WaitCause.FETCH, WaitCause.BETWEEN_FETCHES) == 0;
    }

    private int percent(WaitCause... causes) {
        long sum = 0;
        for (WaitCause cause : causes) {
            for (Share share : shares) {
                sum += share.cause == cause ? share.percent : 0;
            }
        }
        return (int) Math.min(100, sum);
    }

    private OptionalInt brokerOf(WaitCause... causes) {
        return shares.stream()
                .filter(share -> List.of(causes).contains(share.cause))
                .max(BY_SIZE)
                .map(Share::broker)
                .orElse(OptionalInt.empty());
    }
}
