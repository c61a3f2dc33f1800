package dev.topoxy.filters.deploy;

import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.Rejection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The result of comparing a new version of an application with the running one: the consequences of the change, and
 * whether the settings allow it.
 *
 * @param running the id of the running topology, if it is known
 * @param switchesProtocol whether the running version uses the classic protocol
 * @param refusal why the new version may not be deployed; empty if it may
 * @param consequences the consequences of the change, the most serious first
 * @param description the description of the new version; empty if only topics were compared, or if it is too large
 */
record Review(
        Optional<Uuid> running,
        boolean switchesProtocol,
        Optional<String> refusal,
        List<Consequence> consequences,
        Optional<DescriptionVersion> description) {

    /** The largest description that a review keeps. Most descriptions need less than a tenth of this size. */
    private static final int MAX_DESCRIPTION_BYTES = 64 << 10;

    /**
     * Further consequences are dropped, so that one large review cannot evict the state of other groups from memory.
     */
    private static final int MAX_CONSEQUENCES = 100;

    Review {
        consequences = consequences.stream().limit(MAX_CONSEQUENCES).toList();
    }

    /** Returns the review of a new version, if the running version uses the streams protocol. */
    static Review of(TopologyChanges allowed, String groupId, Optional<Uuid> running, List<Consequence> consequences) {
        return new Review(
                running, false, refusal(allowed, groupId, consequences), bySeverity(consequences), Optional.empty());
    }

    /** Returns the review of a new version, if the running version uses the classic protocol. */
    static Review ofSwitch(TopologyChanges allowed, String groupId, List<Consequence> consequences) {
        return new Review(
                Optional.empty(),
                true,
                refusal(allowed, groupId, consequences),
                bySeverity(consequences),
                Optional.empty());
    }

    private static Optional<String> refusal(TopologyChanges allowed, String groupId, List<Consequence> consequences) {
        List<Consequence> reasons = consequences.stream()
                .filter(each -> each.severity() == Severity.IMPOSSIBLE
                        || (allowed == TopologyChanges.ALLOW_SAFE
                                && !each.severity().isSafe()))
                .toList();
        boolean mayBeAllowed = reasons.stream().noneMatch(each -> each.severity() == Severity.IMPOSSIBLE);
        String anyway =
                mayBeAllowed ? " To deploy it anyway, set " + TopologyChangeSettings.CHANGES_NAME + " to allow." : "";
        return Rejection.of(groupId, reasons).map(rejection -> rejection.message() + anyway);
    }

    private static List<Consequence> bySeverity(List<Consequence> consequences) {
        return consequences.stream()
                .sorted(Comparator.comparing(Consequence::severity))
                .toList();
    }

    /** Returns this review with the description of the new version, unless the description is too large to keep. */
    Review with(DescriptionVersion pushed) {
        return new Review(
                running,
                switchesProtocol,
                refusal,
                consequences,
                Optional.of(pushed).filter(version -> HeapSize.of(version) <= MAX_DESCRIPTION_BYTES));
    }

    /** Returns this review without the consequences and the description, which are only needed for display. */
    Review withoutDetails() {
        return new Review(running, switchesProtocol, refusal, List.of(), Optional.empty());
    }

    boolean isAllowed() {
        return refusal.isEmpty();
    }
}
