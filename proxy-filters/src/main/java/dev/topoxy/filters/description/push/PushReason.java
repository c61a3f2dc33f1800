package dev.topoxy.filters.description.push;

import dev.topoxy.filters.description.push.StoredDescription.Status;
import java.util.Optional;

/**
 * Why a member is asked to send ("push") its topology description. {@link #of} decides that at each heartbeat
 * of a member that has joined.
 *
 * <p>Example: version 1 runs in A and B. The canary C joins with version 2, and is asked as a {@link #NEW_INSTANCE}.
 * The proxies of A and B read version 2, and leave it alone because C has joined last. When C has left, B is the
 * instance that joined last, and is asked because the description is {@link #OUTDATED}.
 */
public enum PushReason {
    NEW_INSTANCE("the instance is new, and may run a new version"),
    MISSING("no description is stored"),
    UNREADABLE("the stored description cannot be read"),
    OUTDATED("the stored description may be that of a version that has stopped"),
    NOT_IN_HISTORY("the history lacks its version, with which new versions must be compared"),
    PLUGIN_REQUEST("the plugin asks for it"),
    /** Only for an instance that waits to join, so {@link #of} never returns it. The description is not stored. */
    REVIEW("the instance waits to join, and its version must be compared with the running one");

    /**
     * Whether an instance has to replace what is stored. Only the instance that has joined the group last does that, so
     * one proxy repairs a description, and not all of them.
     */
    enum Repair {
        /**
         * The instance is not known to have joined last, its description was rejected, or the store has yet to be read.
         * Or what is stored must stay: its version runs, or it is unreadable and may be the only record of one that does.
         */
        NOT_NEEDED,
        /** The stored version may still run. The broker only reports the versions of members that were reviewed. */
        SUSPECTED,
        /** No other instance runs the stored version. */
        NEEDED
    }

    /**
     * What a proxy knows of the member that has sent a heartbeat.
     *
     * @param isNew whether the member's instance is the newest at this proxy, and its version has yet to be stored
     * @param isVersionKnown whether that instance has sent its description before, for example for its review
     * @param canFillGap whether the member's version is one of the {@link HistoryGaps}, and has not been rejected
     */
    record MemberFacts(boolean isNew, boolean isVersionKnown, Repair repair, boolean canFillGap) {}

    /**
     * What a proxy knows of the member's group.
     *
     * @param isRejected whether the last description was too large or invalid
     * @param mayReplaceOnSuspicion whether the group has not changed for half a minute, and this proxy has not replaced
     *     a description on suspicion since the last change. After a restart, two proxies may each believe that their
     *     instance has joined last, and they must not take turns.
     * @param pluginAsks whether {@code requiresTopologyPush} has returned true, and no push is on its way
     */
    record GroupFacts(Status stored, boolean isRejected, boolean mayReplaceOnSuspicion, boolean pluginAsks) {}

    private final String text;

    PushReason(String text) {
        this.text = text;
    }

    /** Returns the reason as a part of a sentence for the log. */
    public String text() {
        return text;
    }

    /**
     * Returns why a member must be asked, or empty if it must not.
     *
     * @param isBackingOff whether the proxy has asked the group too recently. A plugin has its own backoff.
     */
    static Optional<PushReason> of(MemberFacts member, GroupFacts group, boolean isBackingOff) {
        if (!isBackingOff) {
            // A known version may be stored already, so it waits for the read.
            if (member.isNew && !(member.isVersionKnown && group.stored == Status.UNKNOWN)) {
                return Optional.of(NEW_INSTANCE);
            }
            if (group.stored == Status.MISSING && !group.isRejected) {
                return Optional.of(MISSING);
            }
            if (group.stored == Status.UNREADABLE && member.repair != Repair.NOT_NEEDED) {
                return Optional.of(UNREADABLE);
            }
            if (member.repair == Repair.NEEDED || (member.repair == Repair.SUSPECTED && group.mayReplaceOnSuspicion)) {
                return Optional.of(OUTDATED);
            }
            if (member.canFillGap) {
                return Optional.of(NOT_IN_HISTORY);
            }
        }
        return group.pluginAsks && !group.isRejected ? Optional.of(PLUGIN_REQUEST) : Optional.empty();
    }
}
