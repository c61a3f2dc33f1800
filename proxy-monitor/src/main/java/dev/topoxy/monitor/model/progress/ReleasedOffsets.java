package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.observe.offset.GroupFacts;
import dev.topoxy.monitor.observe.offset.PartitionFacts;
import dev.topoxy.monitor.observe.offset.PartitionFacts.Log;
import dev.topoxy.monitor.observe.offset.PartitionFacts.Request;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Converts the offsets that proxies of older releases send. Those proxies share the computed lag and state of each
 * partition ({@link GroupOffsets}), while newer ones share the commits and fetches that they have observed
 * ({@link GroupFacts}).
 */
final class ReleasedOffsets {

    private ReleasedOffsets() {}

    /** Returns the commits and fetches that an older proxy's results imply. */
    static GroupFacts factsOf(GroupOffsets shared) {
        return new GroupFacts(
                // It cannot know that another proxy exports its partitions, so it must win that choice.
                Long.MAX_VALUE,
                shared.partitions().stream()
                        .filter(each -> !each.readElsewhere())
                        .map(ReleasedOffsets::factsOf)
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

    private static PartitionFacts factsOf(PartitionOffsets shared) {
        Instant knownAt =
                shared.unknownSince().or(() -> shared.log().map(Log::knownAt)).orElse(shared.readAt());
        return new PartitionFacts(
                shared.topic(),
                shared.partition(),
                shared.commit().map(commit -> new PartitionFacts.Commit(commit.offset(), -1, commit.since(), knownAt)),
                shared.member()
                        .map(member -> new Request(
                                member,
                                shared.commit()
                                        .map(PartitionOffsets.Commit::since)
                                        .orElse(Instant.EPOCH))),
                Optional.empty(),
                Optional.of(new Request("", shared.readAt())),
                shared.backlog()
                        .map(Backlog::offset)
                        .or(() -> shared.commit().map(PartitionOffsets.Commit::offset))
                        .map(offset -> fetchFrom(offset, shared)),
                shared.log(),
                shared.loss(),
                shared.openTransaction()
                        .map(open -> new PartitionFacts.Transaction(open.offset(), open.transactionalId())));
    }

    /** Such a proxy asks for the partitions of its members, whichever proxy carries their fetches. */
    private static PartitionFacts.Fetch fetchFrom(long offset, PartitionOffsets shared) {
        long order =
                shared.member().isPresent() ? Long.MAX_VALUE : shared.readAt().toEpochMilli();
        return new PartitionFacts.Fetch(
                "",
                offset,
                shared.readAt(),
                order,
                new PartitionFacts.Seek(offset, shared.readAt(), false),
                -1,
                1,
                false,
                0);
    }
}
