package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import java.time.Instant;
import java.util.Optional;

/**
 * Identifies the entry of a group's stored topology history that is running, or that ran last. The entry's origin says
 * whether a client pushed it, a user published it, or a proxy observed it in the traffic.
 *
 * @param number the number of versions in the history
 */
public record CurrentVersion(int number, Instant storedAt, Origin origin) {

    /**
     * Returns the newest of the pushed and the observed versions, unless it is retired.
     *
     * @param runsPushed whether the newest pushed version is known to run
     */
    static Optional<CurrentVersion> of(GroupSummary summary, boolean runsPushed) {
        Optional<GroupSummary.Observed> observed =
                summary.observed().filter(each -> !runsPushed && each.storedAt().isAfter(summary.storedAt()));
        if (observed.isPresent()) {
            Origin origin = observed.get().published() ? Origin.PUBLISHED : Origin.OBSERVED;
            return Optional.of(
                    new CurrentVersion(summary.allVersions(), observed.get().storedAt(), origin));
        }
        return summary.hasCurrent()
                ? Optional.of(new CurrentVersion(summary.allVersions(), summary.storedAt(), Origin.PUSHED))
                : Optional.empty();
    }

    /** Returns this version in the document that it was found in. */
    DescriptionVersion in(GroupDocument document) {
        return origin == Origin.PUSHED
                ? document.current()
                : document.observed().newest().orElseThrow();
    }
}
