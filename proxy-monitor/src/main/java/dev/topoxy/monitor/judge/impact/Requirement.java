package dev.topoxy.monitor.judge.impact;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Something that must be true for a topic to grow without harm. It is a step for the user, and as long as it is open, it
 * is also the reason why the change is not safe.
 *
 * @param application whose team takes the step; empty for the owner of the topic
 * @param condition what the user confirms if Topoxy cannot see that the requirement is met
 * @param waivers the conditions of the application that together make the requirement needless
 * @param impact what happens to the application as long as the requirement is open
 */
public record Requirement(
        Step step,
        Optional<String> application,
        Status status,
        Instruction instruction,
        Optional<Condition> condition,
        List<Condition> waivers,
        Optional<Impact> impact) {

    /** What the live facts say about a requirement. */
    public enum Status {
        DONE,
        NOT_YET,
        NOT_VISIBLE,
        /** No step can meet it. */
        FAILED;

        static Status doneIf(boolean isDone) {
            return isDone ? DONE : NOT_YET;
        }

        /** Returns the status of a requirement that Topoxy can only prove to be met. */
        static Status provedBy(boolean isProved) {
            return isProved ? DONE : NOT_VISIBLE;
        }
    }

    /**
     * What the user does.
     *
     * @param text sentences, which may contain names from clients
     * @param code lines for the application's code or for a file with settings
     * @param command a line for a POSIX shell
     */
    public record Instruction(String text, List<String> code, Optional<String> command) {}

    /** Returns a requirement for the owner of the topic. */
    static Requirement ofTopic(Step step, Status status, String text) {
        return of(step, Optional.empty(), status, text);
    }

    static Requirement of(Step step, TopicUser user, Status status, String text) {
        return of(step, Optional.of(user.name()), status, text);
    }

    static Requirement of(Step step, Optional<String> application, Status status, String text) {
        var instruction = new Instruction(text, List.of(), Optional.empty());
        return new Requirement(step, application, status, instruction, Optional.empty(), List.of(), Optional.empty());
    }

    /** Returns the requirement that a condition holds. {@code otherwise} says what to do if it does not. */
    static Requirement checking(Step step, Optional<String> application, Condition condition, String otherwise) {
        return of(step, application, Status.NOT_VISIBLE, "Check: " + condition.statement() + " " + otherwise)
                .confirmedBy(condition);
    }

    static Requirement checking(Step step, TopicUser user, Condition condition, String otherwise) {
        return checking(step, Optional.of(user.name()), condition, otherwise);
    }

    /** Returns the requirement that an application keeps its state, which no step can meet. */
    static Requirement obstacle(TopicUser user, Impact impact, String why) {
        return of(Step.DEPLOY, user, Status.FAILED, (impact.reason() + " " + why).strip())
                .otherwise(impact);
    }

    Requirement withCode(List<String> lines) {
        return with(status, new Instruction(instruction.text, lines, instruction.command));
    }

    Requirement withCommand(Optional<String> line) {
        return with(status, new Instruction(instruction.text, instruction.code, line));
    }

    private Requirement with(Status otherStatus, Instruction other) {
        return new Requirement(step, application, otherStatus, other, condition, waivers, impact);
    }

    Requirement confirmedBy(Condition other) {
        return new Requirement(step, application, status, instruction, Optional.of(other), waivers, impact);
    }

    /** Lets the user confirm that the step has been taken, if Topoxy cannot see that. */
    Requirement orConfirmedAs(Condition.Name name) {
        return status == Status.NOT_VISIBLE ? confirmedBy(taken(name)) : this;
    }

    /** Returns the condition that this step has been taken. */
    Condition taken(Condition.Name name) {
        return new Condition(name, "You have taken step " + step.number() + ": " + step.title() + ".");
    }

    /** Makes the requirement needless if all of some conditions are confirmed. Without any, nothing changes. */
    Requirement unless(List<Condition> conditions) {
        if (conditions.isEmpty()) {
            return this;
        }
        List<String> names =
                conditions.stream().map(each -> "`" + each.name().word() + "`").toList();
        String text = instruction.text + " This does not apply if you can confirm " + String.join(" and ", names) + ".";
        var waivable = new Instruction(text, instruction.code, instruction.command);
        return new Requirement(step, application, status, waivable, condition, conditions, impact);
    }

    Requirement otherwise(Impact other) {
        return new Requirement(step, application, status, instruction, condition, waivers, Optional.of(other));
    }

    public boolean isOpen() {
        return status != Status.DONE;
    }

    boolean isWaivedBy(Set<Condition.Name> confirmed) {
        return !waivers.isEmpty() && waivers.stream().map(Condition::name).allMatch(confirmed::contains);
    }

    /** Returns the conditions that an application can confirm to meet or to waive this requirement. */
    Stream<Condition> conditionsOfApplication() {
        return isOpen()
                ? Stream.concat(condition.filter(any -> application.isPresent()).stream(), waivers.stream())
                : Stream.empty();
    }

    /** Applies what the team of this step has confirmed. A confirmation never overrules what Topoxy sees. */
    Requirement given(Set<Condition.Name> confirmed) {
        boolean isConfirmed = status == Status.NOT_VISIBLE
                && condition.map(Condition::name).filter(confirmed::contains).isPresent();
        return isConfirmed || status == Status.DONE
                ? with(Status.DONE, new Instruction(instruction.text, List.of(), Optional.empty()))
                : this;
    }
}
