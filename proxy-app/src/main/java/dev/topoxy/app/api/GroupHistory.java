package dev.topoxy.app.api;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The versions of a group that have run, newest first, and those that were rejected. */
public record GroupHistory(String group, List<Version> versions, List<Rejected> rejected) {

    /** A description, and the member that pushed it. */
    public record Version(
            String topologyDescriptionId,
            int topologyEpoch,
            Instant storedAt,
            String memberId,
            String clientId,
            String principal,
            String digest) {

        static Version of(DescriptionVersion version) {
            return new Version(
                    version.id().toString(),
                    version.topologyEpoch(),
                    version.storedAt(),
                    version.memberId(),
                    version.clientId(),
                    version.principal(),
                    version.digest());
        }
    }

    record Rejected(
            Version version, String reason, @Nullable Integer running) {}

    static GroupHistory of(GroupDocument document) {
        return new GroupHistory(
                document.groupId(),
                document.versions().stream().map(Version::of).toList(),
                document.rejected().stream()
                        .map(each -> new Rejected(
                                Version.of(each.version()),
                                each.reason(),
                                document.runningAt(each)
                                        .map(running -> Clusters.number(document, running))
                                        .orElse(null)))
                        .toList());
    }
}
