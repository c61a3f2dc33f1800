package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Merges the offsets that all proxies have observed for one group, and divides the work among the proxies. For each
 * partition, one proxy queries the brokers and one proxy exports the metrics. There is no election: every proxy applies
 * the same rules to the same data, and so gets the same result.
 *
 * <p>The proxy that has relayed the partition's last fetch queries the brokers, if it can. Among the proxies that have
 * relayed requests for the partition, the proxy with the highest id exports the metrics. For example, a consumer moves
 * from proxy 7 to proxy 3. Proxy 3 takes over the queries at once, while proxy 7 keeps exporting until it drops its
 * data about the partition.
 */
public final class OffsetSources {

    /**
     * How close a proxy is to the consumer of a partition. The closest proxy is the one that has relayed the last
     * fetch, or else the commits.
     */
    private record Rank(long fetchOrder, boolean seesCommits, long proxy) {
        static final Comparator<Rank> ORDER = Comparator.comparingLong(Rank::fetchOrder)
                .thenComparing(Rank::seesCommits)
                .thenComparingLong(Rank::proxy);

        static Rank of(ObservedPartition partition, ObservedOffsets proxy) {
            return new Rank(
                    partition.fetch().map(ObservedPartition.Fetch::order).orElse(0L),
                    partition.committer().isPresent(),
                    proxy.proxy());
        }
    }

    private final ObservedOffsets own;

    private final ObservedOffsets merged;
    private final boolean hasOthers;

    /** Whether this proxy exports the partitions that no proxy has observed. */
    private final boolean exportsUnseen;

    /**
     * The partitions to which another proxy is closer. The next field holds those for which that proxy can query the
     * brokers.
     */
    private final Map<TopicPartition, ObservedPartition> ofOthers = new HashMap<>();

    private final Set<TopicPartition> askedByOthers = new HashSet<>();

    private final Set<TopicPartition> exportedByOthers = new HashSet<>();
    private final Map<TopicPartition, ObservedPartition> ownPartitions = new HashMap<>();

    /**
     * Merges the observations.
     *
     * @param others the observations of the other proxies that still send updates
     * @param gone the last observations of the proxies that have stopped sending updates
     */
    OffsetSources(ObservedOffsets own, List<ObservedOffsets> others, List<ObservedOffsets> gone) {
        this.own = own;
        hasOthers = !others.isEmpty() || !gone.isEmpty();

        exportsUnseen = others.stream()
                .filter(other -> !other.partitions().isEmpty())
                .allMatch(other -> !own.partitions().isEmpty() && own.proxy() > other.proxy());
        merged = ObservedOffsets.merge(
                Stream.of(Stream.of(own), others.stream(), gone.stream().map(ObservedOffsets::withoutProxy))
                        .flatMap(parts -> parts)
                        .toList());
        own.partitions().forEach(each -> ownPartitions.put(each.name(), each));
        for (ObservedOffsets other : others) {
            other.partitions().forEach(each -> divideWork(each, other));
        }
    }

    /** Notes which work on a partition this proxy leaves to another proxy. */
    private void divideWork(ObservedPartition there, ObservedOffsets other) {
        TopicPartition name = there.name();
        ObservedPartition here = ownPartitions.get(name);
        // The proxy id decides who exports, and not the closeness. The closest proxy would change with each new
        // connection of a restarting client, faster than the other proxies notice.
        if (here == null || (there.isCarried() == here.isCarried() ? other.proxy() > own.proxy() : there.isCarried())) {
            exportedByOthers.add(name);
        }
        if (here == null || Rank.ORDER.compare(Rank.of(there, other), Rank.of(here, own)) > 0) {
            ofOthers.put(name, there);
            if (other.whyUnknown().isEmpty()) {
                askedByOthers.add(name);
            }
        }
    }

    public ObservedOffsets merged() {
        return merged;
    }

    /** Returns whether any other proxy has sent observations of the group. */
    boolean hasOthers() {
        return hasOthers;
    }

    /** Returns whether no other proxy is closer to a partition. */
    boolean isClosestTo(TopicPartition partition) {
        return !ofOthers.containsKey(partition);
    }

    /** Returns whether this proxy exports the metrics of a partition. */
    boolean exports(TopicPartition partition) {
        return !exportedByOthers.contains(partition) && (exportsUnseen || ownPartitions.containsKey(partition));
    }

    /** Returns whether this proxy must query the brokers for a partition, because no closer proxy can. */
    boolean asksFor(TopicPartition partition) {
        return !askedByOthers.contains(partition);
    }

    /** Returns whether the group has read a partition through this proxy. */
    boolean hasCarried(TopicPartition partition) {
        return Optional.ofNullable(ownPartitions.get(partition))
                .filter(ObservedPartition::isCarried)
                .isPresent();
    }

    /** Returns what this proxy itself has seen. */
    List<ObservedPartition> own() {
        return own.partitions();
    }

    /**
     * Returns whether another running proxy has taken over a partition, and knows everything about it that this proxy
     * knows.
     */
    boolean isSuperseded(ObservedPartition here) {
        ObservedPartition closer = ofOthers.get(here.name());
        Instant confirmedHere =
                here.commit().map(ObservedPartition.Commit::confirmedAt).orElse(Instant.MIN);
        return closer != null
                && closer.commit()
                        .filter(commit -> commit.confirmedAt().isAfter(confirmedHere))
                        // If only the other proxy's data were left, the same offset would look newly committed, as
                        // after progress or a reset.
                        .filter(commit -> here.committer().isEmpty() || commit.offset() != here.committed())
                        .isPresent()
                && closer.fetch().isPresent()
                && DiagnosisTimeouts.RESTART.hasPassed(here.lastSeen(), closer.lastSeen());
    }
}
