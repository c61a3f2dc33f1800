package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyNames;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * The topics that a group has written in the versions of its history, other than the current one. The current version may
 * use them too, and they may have been deleted since.
 *
 * @param sinks the outputs that a description names
 * @param seenOutputs the outputs that the traffic has shown of versions without a push
 * @param internal the repartition topics and changelogs. Each store of a description is assumed to have had a changelog.
 * @param previousSince when the version before the current one started; {@link Instant#MIN} if there is none
 */
public record EarlierTopics(Set<String> sinks, Set<String> seenOutputs, Set<String> internal, Instant previousSince) {

    public static final EarlierTopics NONE = new EarlierTopics(Set.of(), Set.of(), Set.of(), Instant.MIN);

    public boolean contains(String topic) {
        return sinks.contains(topic) || seenOutputs.contains(topic) || internal.contains(topic);
    }

    /** Collects the topics of one version after another. */
    static final class Builder {
        private final String group;
        private final Set<String> sinks = new HashSet<>();
        private final Set<String> seenOutputs = new HashSet<>();
        private final Set<String> internal = new HashSet<>();

        Builder(String group) {
            this.group = group;
        }

        void add(StreamsGroupTopologyDescription description) {
            InternalTopics repartitions = InternalTopics.of(group, description);
            sinks.addAll(repartitions.excludeFrom(TopologyNames.sinkTopics(description.subtopologies())));
            internal.addAll(repartitions.all());
            TopologyNames.stores(description.subtopologies())
                    .forEach(store -> internal.add(InternalTopics.changelog(group, store)));
        }

        void add(PartialTopology seen) {
            seenOutputs.addAll(seen.outputs());
            internal.addAll(seen.repartitionTopics());
            internal.addAll(seen.changelogs());
        }

        EarlierTopics build(Instant previousSince) {
            return new EarlierTopics(Set.copyOf(sinks), Set.copyOf(seenOutputs), Set.copyOf(internal), previousSince);
        }
    }
}
