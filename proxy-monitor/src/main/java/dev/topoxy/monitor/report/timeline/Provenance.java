package dev.topoxy.monitor.report.timeline;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * When the words of a timeline entry were written, and whether a user may have read them. The component names are the
 * stored format, so do not rename them. A proxy of 0.10.0 drops this record when it stores a timeline.
 *
 * @param writtenAt empty if that is unknown
 * @param facts what the words say apart from their figures, see {@link Facts}
 * @param shown whether any proxy has shown the entry
 * @param endShown whether any proxy has shown the end of the problem
 */
public record Provenance(Optional<Instant> writtenAt, List<Integer> facts, boolean shown, boolean endShown) {

    static final Provenance UNKNOWN = new Provenance(Optional.empty(), List.of(), false, false);

    static Provenance of(Instant writtenAt, List<Integer> facts) {
        return new Provenance(Optional.of(writtenAt), facts, false, false);
    }

    Provenance withShown(boolean words, boolean end) {
        return new Provenance(writtenAt, facts, words, end);
    }
}
