package dev.topoxy.monitor.observe.offset;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The topics in the topology of a group with the streams protocol that hold state, or pass records on.
 *
 * @param changelogs with the settings that the application has asked for. A source topic may serve as a changelog.
 */
@NullMarked
public record RequestedTopics(Map<String, CleanupPolicy> changelogs, Set<String> repartitionTopics) {

    public RequestedTopics {
        changelogs = Map.copyOf(changelogs);
        repartitionTopics = Set.copyOf(repartitionTopics);
    }
}
