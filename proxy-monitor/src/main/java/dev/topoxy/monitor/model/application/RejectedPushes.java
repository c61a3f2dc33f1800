package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.group.StreamsGroupView;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Optional;

/**
 * Tells the other proxies why the topology description that a running application has sent (KIP-1331) was rejected.
 * They can then show the reason although the application does not connect through them. Thread-safe.
 */
final class RejectedPushes {

    private record Rejected(String reason, Instant time) {}

    private final SharedSection<Rejected> elsewhere;

    RejectedPushes(Fleet fleet, StreamsGroups groups, InstantSource clock) {
        elsewhere = fleet.share(
                "rejectedPush",
                Rejected.class,
                new SharedSection.Source<>(groupId -> groups.view(groupId)
                        .filter(group -> group.members() > 0)
                        .flatMap(group -> rejected(group, clock))));
    }

    private static Optional<Rejected> rejected(StreamsGroupView group, InstantSource clock) {
        return group.rejection()
                .map(reason -> new Rejected(reason, clock.instant().minus(group.sincePush())));
    }

    Optional<String> elsewhere(String groupId, Instant after) {
        return elsewhere.current(groupId).stream()
                .filter(push -> push.time.isAfter(after))
                .max(Comparator.comparing(Rejected::time))
                .map(Rejected::reason);
    }
}
