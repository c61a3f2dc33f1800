package dev.topoxy.monitor;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.offset.OffsetTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import java.util.Optional;

/**
 * Knows the applications whose clients use this proxy, or did so before its restart. A proxy that is set to show only
 * its own applications hides all others. Thread-safe.
 */
final class OwnApplications {

    /** The section in the checkpoint of such an application. */
    private record Own() {}

    private final GroupRegistry groups;
    private final OffsetTracker offsets;
    private final BoundedMap<String, Boolean> earlier;

    OwnApplications(GroupRegistry groups, OffsetTracker offsets, HeapShare share, ModelClock clock) {
        this.groups = groups;
        this.offsets = offsets;
        earlier = new BoundedMap<>(share, RetentionPeriods.GROUP, clock::nanoTime);
    }

    /** Remembers them across a restart, unless other proxies write to the same store. */
    void keepIn(Checkpoints checkpoints) {
        checkpoints.register(
                "own",
                Own.class,
                name -> Optional.of(new Own()).filter(any -> checkpoints.hasOwnStore() && contains(name)),
                (name, saved, savedAt) -> {
                    if (checkpoints.hasOwnStore()) {
                        earlier.tryPutQuietly(name, true);
                    }
                });
    }

    /** Any client can name a group, but the brokers only accept a member or a commit from one that may read it. */
    boolean contains(String groupId) {
        return groups.hasAcceptedMembers(groupId) || offsets.hasCommittedHere(groupId) || earlier.get(groupId) != null;
    }
}
