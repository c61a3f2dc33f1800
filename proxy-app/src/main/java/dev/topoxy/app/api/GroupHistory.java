package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.description.store.DeploymentKind;
import dev.topoxy.filters.description.store.DeploymentLog;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The API response with the versions of a group's topology, in three lists. {@code versions} has the versions that have
 * run, newest first. {@code rejected} has the versions that Topoxy has refused to deploy. {@code published} has the
 * versions that a user has uploaded, but that have not run yet. {@code deployments} says when the versions
 * replaced each other, newest first.
 */
public record GroupHistory(
        String group,
        List<NumberedVersion> versions,
        List<Rejected> rejected,
        @Nullable List<Version> published,
        @Nullable List<Deployed> deployments) {

    /** A topology version and its sender: the group member that pushed it (KIP-1331), or the user who uploaded it. */
    public record Version(
            String topologyDescriptionId,
            int topologyEpoch,
            Instant storedAt,
            String memberId,
            String clientId,
            String principal,
            String digest,
            @Nullable String origin) {

        static Version of(DescriptionVersion version) {
            return new Version(
                    version.id().toString(),
                    version.topologyEpoch(),
                    version.storedAt(),
                    version.origin() == Origin.PUSHED ? version.memberId() : "",
                    version.clientId(),
                    version.principal(),
                    version.digest(),
                    word(version.origin()));
        }
    }

    /**
     * A version that has run.
     *
     * @param previous the number of the version that ran before it
     * @param firstStoredAt null unless the version has returned
     */
    public record NumberedVersion(
            @JsonUnwrapped Version version,
            int number,
            @Nullable Integer previous,
            @Nullable Instant firstStoredAt) {

        private static NumberedVersion of(GroupDocument document, DescriptionVersion version) {
            return new NumberedVersion(
                    Version.of(version),
                    version.number(),
                    document.previous(version).map(DescriptionVersion::number).orElse(null),
                    version.hasReturned() ? version.firstStoredAt() : null);
        }
    }

    /**
     * A deployment.
     *
     * @param from the number of the version that was replaced; null if there was none, or if that is unknown
     * @param to the number of the version that was deployed
     */
    public record Deployed(Instant time, @Nullable Integer from, int to, DeploymentKind kind) {

        static Deployed of(DeploymentLog.Entry entry) {
            return new Deployed(
                    entry.time(), entry.from().orElse(null), entry.version().number(), entry.kind());
        }
    }

    /** Returns the API's word for the origin of a version, or null for a version that a member has pushed. */
    static @Nullable String word(Origin origin) {
        return origin == Origin.PUSHED ? null : JsonRecords.word(origin);
    }

    record Rejected(
            Version version, String reason, @Nullable Integer running) {}

    static GroupHistory of(GroupDocument document) {
        return new GroupHistory(
                document.groupId(),
                document.allVersions().stream()
                        .map(each -> NumberedVersion.of(document, each))
                        .toList(),
                document.rejected().stream()
                        .map(each -> new Rejected(
                                Version.of(each.version()),
                                each.reason(),
                                document.runningAt(each)
                                        .map(DescriptionVersion::number)
                                        .orElse(null)))
                        .toList(),
                document.observed().published().stream().map(Version::of).toList(),
                document.deployments().entries().stream().map(Deployed::of).toList());
    }
}
