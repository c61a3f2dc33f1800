package dev.topoxy.monitor.observe.query;

import java.util.Map;
import java.util.Set;

/**
 * The changelog and repartition topics that the topology of a streams group declares, as StreamsGroupDescribe returns
 * them.
 *
 * @param changelogs the changelog topics, with the settings that the application has asked for. A source topic may
 *     serve as a changelog.
 */
public record RequestedTopics(Map<String, CleanupPolicy> changelogs, Set<String> repartitionTopics) {

    public RequestedTopics {
        changelogs = Map.copyOf(changelogs);
        repartitionTopics = Set.copyOf(repartitionTopics);
    }
}
