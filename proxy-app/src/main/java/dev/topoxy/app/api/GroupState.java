package dev.topoxy.app.api;

import dev.topoxy.app.json.Records;
import dev.topoxy.filters.application.Group;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.application.NotAvailableException;
import dev.topoxy.filters.application.TopologySummary;
import dev.topoxy.filters.topology.PartialTopology;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group and the state of its description. Lists omit the names in the description, and the last two components.
 *
 * @param problem reason why a stored description cannot be read
 */
public record GroupState(
        String group,
        String state,
        String reason,
        @Nullable String topologyDescriptionId,
        @Nullable Integer topologyEpoch,
        @Nullable Instant firstSeen,
        @Nullable Instant lastSeen,
        int members,
        @Nullable Description description,
        @Nullable String problem,
        @Nullable String topologyChanges,
        @Nullable PartialTopology partialTopology) {

    record Description(
            int bytes,
            Instant storedAt,
            int versions,
            int subtopologies,
            int nodes,
            @Nullable List<String> reads,
            @Nullable List<String> writes,
            @Nullable List<String> internalTopics,
            @Nullable List<String> stores) {

        static Description of(TopologySummary summary, boolean details) {
            return new Description(
                    summary.bytes(),
                    summary.storedAt(),
                    summary.versions(),
                    summary.subtopologies(),
                    summary.nodes(),
                    details ? summary.reads() : null,
                    details ? summary.writes() : null,
                    details ? summary.internal() : null,
                    details ? summary.stores() : null);
        }
    }

    static GroupState of(GroupCatalog cluster, Group group, boolean details) {
        Description description = null;
        String problem = null;
        try {
            description = cluster.topology(group.id())
                    .map(summary -> Description.of(summary, details))
                    .orElse(null);
        } catch (NotAvailableException e) {
            problem = e.getMessage();
        }
        return new GroupState(
                group.id(),
                Records.word(group.state()),
                group.reason(),
                group.topologyDescriptionId().orElse(null),
                group.topologyEpoch().orElse(null),
                group.firstSeen().orElse(null),
                group.lastSeen().orElse(null),
                group.members(),
                description,
                problem,
                details ? Records.word(cluster.allowedChanges(group.id())).replace('_', '-') : null,
                details ? group.partialTopology().orElse(null) : null);
    }
}
