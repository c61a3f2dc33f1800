package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.group.ClassicLayout.Subscription;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The current and the previous topology of an application whose clients send no topology description, as far as proxies
 * have observed them in the traffic. Users can publish a description for such an application through the admin API. If
 * the published description does not match the running topology, this record says why.
 *
 * @param topology the version that runs, or that ran last
 * @param since when that version was first seen
 * @param replaced the previous version; empty if the application was rolled back to a version that ran earlier
 * @param mismatch a clause that says how the published description differs from the running topology
 * @param subscriptions the members' subscriptions, if the members of a classic group subscribe to different topics;
 *     otherwise empty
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
