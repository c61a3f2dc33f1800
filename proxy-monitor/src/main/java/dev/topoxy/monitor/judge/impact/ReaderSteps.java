package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;

import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.List;
import org.apache.kafka.common.GroupType;

/** The steps of a reader that are listed both before and after the change, with another status. */
final class ReaderSteps {

    private ReaderSteps() {}

    static Requirement resetPolicy(TopicUser user) {
        Impact skips = UNKNOWN.because("If it starts new partitions at their end, it skips their first records.");
        Requirement check = user.isShareGroup()
                ? Requirement.checking(Step.RESET_POLICY, user, Condition.earliest(user), "If the check fails, set it.")
                        .withCommand(StepCommands.startShareGroupAtEarliest(user.name()))
                : Requirement.checking(
                                Step.RESET_POLICY,
                                user,
                                Condition.earliest(user),
                                "If the check fails, change that, once it has committed offsets in all its present partitions.")
                        .withCode(List.of("auto.offset.reset=earliest"));
        return check.otherwise(skips);
    }

    static Requirement findPartitions(TopicUser user, Status status) {
        String text = "Wait until it reads the new partitions. That takes up to " + user.timeToFindPartitions() + "."
                + (user.mayUse(GroupType.CLASSIC) ? " Restarting all its instances shortens the wait." : "");
        return Requirement.of(Step.FIND_PARTITIONS, user, status, text)
                .orConfirmedAs(Name.FIND_PARTITIONS)
                .otherwise(UNKNOWN.because("Topoxy has not seen it read the new partitions yet."));
    }

    static Requirement restart(TopicUser user, Status status, String why) {
        return Requirement.of(Step.RESTART, user, status, "Restart all its instances, with their local state. " + why)
                .orConfirmedAs(Name.RESTART)
                .otherwise(UNKNOWN.because(why));
    }

    static Requirement startProducers(Status status) {
        String text =
                "Once no reader has a lag, start the producers as new processes. One that has only paused keeps using"
                        + " the old partitions for up to `metadata.max.age.ms`.";
        return Requirement.ofTopic(Step.START_PRODUCERS, status, text).orConfirmedAs(Name.START_PRODUCERS);
    }

    static Requirement checkSkipped(TopicUser user, Status status, String evidence) {
        return Requirement.of(
                Step.CHECK_SKIPPED, user, status, "It must read the new partitions from their start." + evidence);
    }

    /** A share group's policy is changed by a printed command, so another one takes it back. */
    static List<Requirement> restoreResetPolicy(TopicUser user, Status status) {
        String text = "If you have set `share.auto.offset.reset` in step " + Step.RESET_POLICY.number()
                + ", remove it, or give it its earlier value.";
        return user.isShareGroup()
                ? List.of(Requirement.of(Step.RESTORE_RESET_POLICY, user, status, text)
                        .withCommand(StepCommands.startShareGroupAtDefault(user.name()))
                        .orConfirmedAs(Name.RESTORE_RESET_POLICY))
                : List.of();
    }
}
