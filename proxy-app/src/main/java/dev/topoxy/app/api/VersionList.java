package dev.topoxy.app.api;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.store.DeploymentKind;
import dev.topoxy.filters.description.store.DeploymentLog;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.group.Protocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The API response that says when each version of the groups' topologies was deployed or rejected.
 *
 * @param keepsEarlierVersions false if the descriptions come from a plugin, which only has the current ones
 */
public record VersionList(List<Entry> versions, boolean keepsEarlierVersions, Page page) {

    /** What happened to a version. */
    public enum Event {
        DEPLOYED,
        /** The version ran again, after another one had replaced it. */
        RETURNED,
        REJECTED
    }

    /**
     * One event of one version.
     *
     * @param time when Topoxy stored the version
     * @param number null for a rejected version
     * @param from the number of the version that was replaced; null if there was none, or if that is unknown
     * @param rollback true if the version has returned, and is older than the one that it replaced; otherwise null
     * @param id the value that selects the version in other requests
     * @param protocol the group protocol of the version's clients; null if its stored topics are damaged
     */
    public record Entry(
            String group,
            Instant time,
            Event event,
            @Nullable Integer number,
            @Nullable Integer from,
            @Nullable Boolean rollback,
            String id,
            Origin origin,
            @Nullable Protocol protocol) {

        private static Entry of(String group, DeploymentLog.Entry deployment) {
            DescriptionVersion version = deployment.version();
            return new Entry(
                    group,
                    deployment.time(),
                    deployment.kind() == DeploymentKind.NEW ? Event.DEPLOYED : Event.RETURNED,
                    version.number(),
                    deployment.from().orElse(null),
                    deployment.kind() == DeploymentKind.ROLLBACK ? true : null,
                    version.id().toString(),
                    version.origin(),
                    protocolOf(version).orElse(null));
        }

        private static Entry ofRejected(String group, DescriptionVersion version) {
            return new Entry(
                    group,
                    version.storedAt(),
                    Event.REJECTED,
                    null,
                    null,
                    null,
                    version.digest(),
                    version.origin(),
                    protocolOf(version).orElse(null));
        }

        private static Optional<Protocol> protocolOf(DescriptionVersion version) {
            return version.origin() == Origin.PUSHED
                    ? Optional.of(Protocol.STREAMS)
                    : version.partialTopology().map(topics -> topics.classic() ? Protocol.CLASSIC : Protocol.STREAMS);
        }
    }

    /** Returns the events of a group from a time on. May block. */
    static List<Entry> entries(GroupCatalog cluster, String group, Instant since) {
        return cluster.document(group).map(VersionList::entries).orElse(List.of()).stream()
                .filter(entry -> !entry.time.isBefore(since))
                .toList();
    }

    private static List<Entry> entries(GroupDocument document) {
        String group = document.groupId();
        List<Entry> entries = new ArrayList<>();
        document.deployments().entries().forEach(each -> entries.add(Entry.of(group, each)));
        Collections.reverse(entries);
        document.rejected().forEach(each -> entries.add(Entry.ofRejected(group, each.version())));
        return entries;
    }
}
