package dev.topoxy.monitor.judge.impact;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One step on the way to more partitions.
 *
 * @param application empty if the step concerns the topic or its producers
 * @param text sentences for the user, which may contain names from clients
 * @param condition what the user confirms to complete the step
 * @param code lines for the application's code or settings
 * @param command a line for a POSIX shell
 */
public record Step(
        Kind kind,
        Optional<String> application,
        Status status,
        String text,
        Optional<Condition.Name> condition,
        List<String> code,
        Optional<String> command) {

    /** The kinds of steps, in the order in which they must be taken. */
    public enum Kind {
        FIND_USERS,
        DESCRIBE,
        CONFIRM,
        CREATE_TOPIC,
        ALLOW_DEPLOYMENT,
        DEPLOY,
        PREPARE_MERGED_INPUT,
        STOP_PRODUCERS,
        CATCH_UP,
        ADD_PARTITIONS,
        FIND_PARTITIONS,
        START_PRODUCERS,
        CHECK_SKIPPED
    }

    /** What the live facts say about a step. */
    public enum Status {
        DONE,
        NOT_YET,
        NOT_VISIBLE,
        FAILED;

        static Status doneIf(boolean isDone) {
            return isDone ? DONE : NOT_YET;
        }

        /** Returns the status of a step that Topoxy can only prove to be done. */
        static Status provedBy(boolean isProved) {
            return isProved ? DONE : NOT_VISIBLE;
        }
    }

    static Step of(Kind kind, Status status, String text) {
        return new Step(kind, Optional.empty(), status, text, Optional.empty(), List.of(), Optional.empty());
    }

    /** Returns the step that asks the user to check a condition. */
    static Step confirming(Condition.Name name, Set<Condition.Name> confirmed, String check) {
        boolean isDone = confirmed.contains(name);
        String text =
                isDone ? "You have confirmed `" + name.word() + "`." : check + " Confirm it as `" + name.word() + "`.";
        return new Step(
                Kind.CONFIRM,
                Optional.empty(),
                Status.provedBy(isDone),
                text,
                Optional.of(name),
                List.of(),
                Optional.empty());
    }

    Step forApplication(String name) {
        return new Step(kind, Optional.of(name), status, text, condition, code, command);
    }

    /** Appends sentences to the text. */
    Step and(String more) {
        return new Step(kind, application, status, text + more, condition, code, command);
    }

    /** Adds lines of code, unless the step is done. */
    Step withCode(List<String> lines) {
        return status == Status.DONE ? this : new Step(kind, application, status, text, condition, lines, command);
    }

    /** Adds a command, unless the step is done. */
    Step withCommand(Optional<String> line) {
        return status == Status.DONE ? this : new Step(kind, application, status, text, condition, code, line);
    }
}
