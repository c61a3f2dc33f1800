package dev.topoxy.filters.description.store;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * One occasion on which a version became the current one. It is stored with that version, and is not changed by what is
 * deployed later.
 *
 * @param from the number of the version that it replaced; empty if there was none, or if that is unknown
 * @param earlierRuns what the versions before {@code from} had left in the stores that this deployment added, as written by
 *     {@link EarlierRunsJson}. With it, the deployment is judged the same after those versions have run again or were
 *     dropped. Empty if the writer did not record it.
 * @param unknown the JSON fields that a later Topoxy release has written, and this release does not know
 */
public record StoredDeployment(
        Instant time, Optional<Integer> from, Optional<PackedJson> earlierRuns, UnknownFields unknown) {

    StoredDeployment(Instant time, Optional<Integer> from) {
        this(time, from, Optional.empty(), UnknownFields.NONE);
    }

    /** @param newNumbers the new number of each version, by its former number */
    StoredDeployment renumbered(Map<Integer, Integer> newNumbers) {
        return new StoredDeployment(
                time, from.map(number -> newNumbers.getOrDefault(number, number)), earlierRuns, unknown);
    }

    StoredDeployment withEarlierRuns(Optional<PackedJson> runs) {
        return new StoredDeployment(time, from, runs, unknown);
    }
}
