package dev.topoxy.testkit.topics;

import java.util.List;

/**
 * How far a user has got with Topoxy's steps.
 *
 * @param hadExitCode0 whether Topoxy has said that the change can be made
 * @param where the name of the step at which the user has stopped, {@code obstacle}, or what has gone wrong
 * @param steps the names of the steps that were taken, and of the waivers that were confirmed, in their order
 * @param transcript what Topoxy has printed for those steps, and its last answer if the plan has ended early
 */
public record Ending(Kind kind, boolean hadExitCode0, String where, List<String> steps, String transcript) {

    public enum Kind {
        /** All steps are done. */
        COMPLETE,
        /** Before the change, an obstacle, a false condition or {@code check-copy} has ended the plan. */
        REFUSED,
        /** A step has stopped the application, has failed, or was never done. */
        BROKEN
    }

    @Override
    public String toString() {
        return kind + (where.isEmpty() ? "" : " at " + where) + " after " + steps;
    }
}
