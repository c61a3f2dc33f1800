package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionState;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains to the user why the status of an application is unknown: no problem was found, but there is no evidence that
 * the application is healthy.
 */
public final class UnknownStatusReason {
    private UnknownStatusReason() {}

    /** Returns the reason, as sentences for the user. */
    public static String reason(Application application) {
        GroupOffsets offsets = application.offsets();
        return obstacle(application, offsets)
                .or(() -> notCurrent(offsets))
                .or(offsets::whyUnknown)
                .or(() -> GlobalTableDiagnosis.whyUnconfirmed(application))
                .orElse(
                        offsets.partitions().isEmpty()
                                ? "Topoxy does not know yet which partitions the application reads."
                                : "Topoxy has not confirmed yet that all partitions are current.");
    }

    /**
     * Returns an evident reason why the application does not read some partitions, or why Topoxy cannot see it read
     * them.
     */
    static Optional<String> obstacle(Application application, GroupOffsets partitions) {
        if (application.hasRecentGap()) {
            return application
                    .observed()
                    .whyIncomplete()
                    .or(() -> Optional.of("A proxy was paused, and Topoxy is catching up."));
        } else if (!partitions.in(PartitionState.RESTORING).isEmpty()
                || application.restores().isStarting()) {
            return Optional.of("Restoring state.");
        }
        return noMember(application)
                .or(() -> Stream.of(rebalance(application), silence(application))
                        .flatMap(Optional::stream)
                        .reduce((one, next) -> one + " " + next))
                .or(() -> absentStaticMember(application, partitions));
    }

    /** Names a static member that was the last to read a partition before it left. */
    private static Optional<String> absentStaticMember(Application application, GroupOffsets partitions) {
        return application.membership().rebalances().stream()
                .filter(leave -> leave.trigger() == RebalanceTrigger.TEMPORARY)
                .filter(leave -> partitions.partitions().stream()
                        .anyMatch(each -> !each.isKeepingUp()
                                && !DiagnosisTimeouts.SIMULTANEOUS.hasPassed(leave.time(), each.readAt())
                                && !DiagnosisTimeouts.RESTART.hasPassed(each.readAt(), leave.time())))
                .findFirst()
                .map(leave -> HumanReadable.names(leave.instances()) + " left "
                        + HumanReadable.duration(leave.time(), application.time())
                        + " ago as a static member. The broker keeps its assignment until it returns, or until the"
                        + " group's session timeout is over.");
    }

    private static Optional<String> rebalance(Application application) {
        return members(application, MemberState.JOINING)
                .flatMap(member -> member.joiningSince().stream())
                .min(Comparator.naturalOrder())
                .map(since -> "Rebalancing for " + HumanReadable.duration(since, application.time()) + ".");
    }

    private static Optional<String> silence(Application application) {
        return members(application, MemberState.SILENT)
                .min(Comparator.comparing(Member::lastSeen))
                .map(member -> member.instance() + " has sent no heartbeat for "
                        + HumanReadable.duration(member.lastSeen(), application.time())
                        + ", and the group waits for it until its session.timeout.ms is over.");
    }

    private static Stream<Member> members(Application application, MemberState state) {
        return application.membership().members().stream().filter(member -> application.stateOf(member) == state);
    }

    private static Optional<String> noMember(Application application) {
        if (application.hasLiveReaders()) {
            return Optional.empty();
        } else if (application.offsets().runsElsewhere()
                && application.membership().members().isEmpty()) {
            return Optional.of("The group is active at the brokers, but not here. Its instances may bypass Topoxy.");
        } else if (ApplicationState.of(application) == ApplicationState.OFFSETS_ONLY) {
            return Optional.of(
                    "Topoxy has seen commits, but no consumer. A tool such as MirrorMaker may set the offsets,"
                            + " or a job may commit from a second consumer.");
        }
        String silence =
                application.membership().members().isEmpty() ? "No member is known to run." : "All members are silent.";
        return Optional.of(silence
                + new ApplicationAssessment(application)
                        .brokerWait()
                        .map(wait -> " " + wait.advice().whole())
                        .orElse(""));
    }

    private static Optional<String> notCurrent(GroupOffsets offsets) {
        String states = offsets.only(each -> !each.isKeepingUp()).byState().entrySet().stream()
                .map(each -> clause(each.getValue(), each.getKey()))
                .collect(Collectors.joining("; "));
        String why = offsets.in(PartitionState.UNKNOWN).stream()
                .flatMap(each -> each.whyUnknown().stream())
                .findFirst()
                .or(() -> Optional.of("Topoxy cannot tell yet whether the application catches up.")
                        .filter(any -> offsets.in(PartitionState.BEHIND).stream()
                                .anyMatch(each -> each.timeliness() == PartitionOffsets.Timeliness.UNKNOWN)))
                .map(reason -> " " + reason)
                .orElse("");
        return states.isEmpty()
                ? Optional.empty()
                : Optional.of("Not all partitions are current: " + states + "." + why);
    }

    private static String clause(List<PartitionOffsets> partitions, PartitionState state) {
        return HumanReadable.names(
                        partitions.stream().map(each -> each.name().toString()).toList())
                + (partitions.size() == 1 ? " is " : " are ")
                + state.name().toLowerCase(Locale.ROOT);
    }
}
