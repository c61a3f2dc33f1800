package dev.topoxy.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.offset.OffsetTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import java.util.Optional;

/**
 * Tells whether the clients of an application use this proxy, or used it before the proxy restarted. A proxy that is
 * configured to show only its own applications hides all other applications. Thread-safe.
 */
public final class OwnApplications {

    /** A marker in the monitor's saved state of an application, which says that the application has used this proxy. */
    private record Own() {}

    private final GroupRegistry groups;
    private final OffsetTracker offsets;
    private final BoundedMap<String, Boolean> earlier;

    public OwnApplications(GroupRegistry groups, OffsetTracker offsets, HeapShare share, ModelClock clock) {
        this.groups = groups;
        this.offsets = offsets;
        earlier = new BoundedMap<>(share, RetentionPeriods.GROUP, clock::nanoTime);
    }

    /**
     * Remembers the applications across a restart of the proxy, unless other proxies save their state in the same
     * description store.
     */
    public void keepIn(Checkpoints checkpoints) {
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

    /**
     * Returns whether a group has used this proxy. Any client can put any group id in a request, so only members and
     * commits that the brokers have accepted count. The brokers only accept them from clients that may read the group.
     */
    public boolean contains(String groupId) {
        return groups.hasAcceptedMembers(groupId) || offsets.hasCommittedHere(groupId) || earlier.get(groupId) != null;
    }
}
