package dev.topoxy.filters.deploy;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.diff.Consequence;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The result of comparing a new version with the running one.
 *
 * @param running the id of the running topology, if it is known
 * @param refusal why the new version may not be deployed; empty if it may
 * @param consequences the consequences of the change, the most serious first
 * @param description the description of the new version; empty if only topics were compared, or if it is too large
 */
record Review(
        Optional<Uuid> running,
        Optional<String> refusal,
        List<Consequence> consequences,
        Optional<DescriptionVersion> description) {

    /** Most descriptions need less than a tenth. */
    private static final int MAX_DESCRIPTION_BYTES = 64 << 10;

    /** Any more are dropped, so that a review cannot evict the state of other groups. */
    private static final int MAX_CONSEQUENCES = 100;

    Review {
        consequences = consequences.stream().limit(MAX_CONSEQUENCES).toList();
    }

    Review(Optional<Uuid> running, Optional<String> refusal, List<Consequence> consequences) {
        this(running, refusal, consequences, Optional.empty());
    }

    /** Returns this review with the description of the new version, unless that is too large to keep. */
    Review with(DescriptionVersion pushed) {
        return new Review(
                running,
                refusal,
                consequences,
                Optional.of(pushed).filter(version -> HeapSize.of(version) <= MAX_DESCRIPTION_BYTES));
    }

    /** Returns this review without what is only displayed. */
    Review withoutDetails() {
        return new Review(running, refusal, List.of());
    }

    boolean isAllowed() {
        return refusal.isEmpty();
    }
}
