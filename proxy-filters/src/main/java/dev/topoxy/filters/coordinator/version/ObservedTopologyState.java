package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.group.ClassicLayout.Subscription;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The current and the previous topology of an application whose clients push no topology description, as far as proxies
 * have observed them. It also says why no published description matches, if that is the case.
 *
 * @param topology the version that runs, or that ran last
 * @param since when that version was first seen
 * @param replaced the version before it, unless the application has returned to a version that ran earlier
 * @param mismatch a clause that says how the published description that comes closest differs from what runs
 * @param subscriptions the subscriptions of a classic application whose members disagree; otherwise empty
 */
public record ObservedTopologyState(
        Optional<PartialTopology> topology,
        Instant since,
        Optional<PartialTopology> replaced,
        Optional<String> mismatch,
        List<Subscription> subscriptions) {

    public static final ObservedTopologyState NONE =
            new ObservedTopologyState(Optional.empty(), Instant.EPOCH, Optional.empty(), Optional.empty(), List.of());

    public ObservedTopologyState {
        subscriptions = List.copyOf(subscriptions);
    }
}
