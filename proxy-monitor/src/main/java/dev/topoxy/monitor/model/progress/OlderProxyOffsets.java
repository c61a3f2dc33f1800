package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Log;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Request;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Converts the offsets that proxies of older releases send. Those proxies share the computed lag and state of each
 * partition ({@link GroupOffsets}), while newer ones share the commits and fetches that they have observed
 * ({@link ObservedOffsets}).
 */
final class OlderProxyOffsets {

    private OlderProxyOffsets() {}

    /** Returns the commits and fetches that an older proxy's results imply. */
    static ObservedOffsets factsOf(GroupOffsets shared) {
        return new ObservedOffsets(
                // An older proxy does not know that another proxy may export its partitions. So it gets the highest id,
                // which makes it the exporter.
                Long.MAX_VALUE,
                shared.partitions().stream()
                        .filter(each -> !each.readElsewhere())
                        .map(OlderProxyOffsets::factsOf)
                        .toList(),
                shared.outputs(),
                List.of(),
                shared.partitions().stream()
                        .flatMap(each -> each.log().stream())
                        .anyMatch(log -> log.lastStable().isPresent()),
                shared.partitions().stream().anyMatch(each -> each.member().isPresent()),
                false,
                Optional.empty(),
                shared.incomplete(),
                shared.whyUnknown());
    }

    private static ObservedPartition factsOf(PartitionOffsets shared) {
        Instant knownAt =
                shared.unknownSince().or(() -> shared.log().map(Log::knownAt)).orElse(shared.readAt());
        var commit =
                shared.commit().map(last -> new ObservedPartition.Commit(last.offset(), -1, last.since(), knownAt));
        Instant committedAt = commit.map(ObservedPartition.Commit::since).orElse(Instant.EPOCH);
        Optional<Long> position =
                shared.backlog().map(Backlog::offset).or(() -> commit.map(ObservedPartition.Commit::offset));
        return new ObservedPartition(
                shared.topic(),
                shared.partition(),
                commit,
                shared.member().map(member -> new Request(member, committedAt)),
                Optional.empty(),
                Optional.of(new Request("", shared.readAt())),
                position.map(offset -> fetchFrom(offset, shared)),
                shared.log(),
                shared.loss(),
                shared.openTransaction()
                        .map(open -> new ObservedPartition.Transaction(open.offset(), open.transactionalId())));
    }

    /**
     * Makes up a fetch for an older proxy. Such a proxy always queries the brokers for the partitions of its members,
     * whichever proxy relays their fetches. So the fetch gets the highest order, which leaves the queries to that
     * proxy.
     */
    private static ObservedPartition.Fetch fetchFrom(long offset, PartitionOffsets shared) {
        long order =
                shared.member().isPresent() ? Long.MAX_VALUE : shared.readAt().toEpochMilli();
        var seek = new ObservedPartition.Seek(offset, shared.readAt(), false);
        return new ObservedPartition.Fetch("", offset, shared.readAt(), order, seek, -1, 1, false, 0);
    }
}
