package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;

/**
 * What a version of an application leaves behind for later versions: the stores that it has filled, and the topics in
 * which it has moved the group's offsets.
 *
 * @param stores the stores that are not global
 * @param inputs the topics that tasks read. Global stores commit no offsets, so their topics are not among them.
 * @param globalStores the topics of each global store
 * @param isKnown false for a version that cannot be read, which may have had any stores and inputs
 */
public record StoresAndInputs(
        Set<String> stores, Set<String> inputs, Map<String, Set<String>> globalStores, boolean isKnown) {

    public static final StoresAndInputs UNKNOWN = new StoresAndInputs(Set.of(), Set.of(), Map.of(), false);

    public StoresAndInputs(Set<String> stores, Set<String> inputs, Map<String, Set<String>> globalStores) {
        this(stores, inputs, globalStores, true);
    }

    public static StoresAndInputs of(StreamsGroupTopologyDescription description) {
        Map<String, Set<String>> globalStores = new HashMap<>();
        for (GlobalStore global : description.globalStores()) {
            global.processor()
                    .stores()
                    .forEach(store -> globalStores.put(store, TopologyNames.topicsOf(global.source())));
        }
        return new StoresAndInputs(
                TopologyNames.stores(description.subtopologies()),
                TopologyNames.sourceTopics(description.subtopologies()),
                globalStores);
    }

    /** Returns what is known of an earlier version: from its description, or else from its observed topics. */
    public static StoresAndInputs of(
            String applicationId,
            Optional<StreamsGroupTopologyDescription> description,
            Optional<PartialTopology> topics) {
        return description
                .map(StoresAndInputs::of)
                .or(() -> topics.map(observed -> of(applicationId, observed)))
                .orElse(UNKNOWN);
    }

    /** Returns what is known of a version without a description. */
    public static StoresAndInputs of(String applicationId, PartialTopology topology) {
        return new StoresAndInputs(
                Set.copyOf(topology.loggedStores(applicationId)), Set.copyOf(topology.sourceTopics()), Map.of());
    }
}
