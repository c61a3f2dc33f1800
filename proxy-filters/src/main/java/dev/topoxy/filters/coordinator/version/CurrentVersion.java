package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.description.store.DeploymentKind;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.GroupSummary.Numbering;
import java.time.Instant;
import java.util.Optional;

/**
 * Identifies the version in a group's stored topology history that is running, or that ran last. The version's origin
 * says how Topoxy learned of it: a client sent its description (pushed), a user uploaded the description through the
 * admin API (published), or a proxy saw its topics in the traffic (observed).
 *
 * @param from the number of the version that it replaced; empty if there was none, or if that is unknown
 * @param storedAt when the version last became current
 * @param firstStoredAt when it entered the history
 */
public record CurrentVersion(
        int number, Optional<Integer> from, Instant storedAt, Instant firstStoredAt, Origin origin) {

    /** Returns the kind of the deployment that made the version current. */
    public DeploymentKind kind() {
        return DeploymentKind.of(from, number, firstStoredAt.isBefore(storedAt));
    }

    /**
     * Returns the newest pushed version or the newest observed version, whichever was stored later. A pushed version
     * that is known to run always wins. Returns empty if the pushed version wins, but the description store no longer
     * counts it as current.
     *
     * @param runsPushed whether the newest pushed version is known to run
     */
    static Optional<CurrentVersion> of(GroupSummary summary, boolean runsPushed) {
        Optional<GroupSummary.Observed> observed =
                summary.observed().filter(each -> !runsPushed && each.storedAt().isAfter(summary.storedAt()));
        if (observed.isPresent()) {
            Origin origin = observed.get().published() ? Origin.PUBLISHED : Origin.OBSERVED;
            return Optional.of(of(observed.get().numbering(), observed.get().storedAt(), origin));
        }
        return summary.hasCurrent()
                ? Optional.of(of(summary.numbering(), summary.storedAt(), Origin.PUSHED))
                : Optional.empty();
    }

    private static CurrentVersion of(Numbering numbering, Instant storedAt, Origin origin) {
        Optional<Integer> from = Optional.of(numbering.from()).filter(number -> number > 0);
        return new CurrentVersion(numbering.number(), from, storedAt, numbering.firstStoredAt(), origin);
    }

    /** Returns this version with its contents, from the group's stored history in which the version was found. */
    DescriptionVersion in(GroupDocument document) {
        return origin == Origin.PUSHED
                ? document.current()
                : document.observed().newest().orElseThrow();
    }
}
