package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Timeliness;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The fallback rule for lag. It reports records that have waited too long while their consumer is not catching up,
 * unless another rule has already explained the wait. Other rules may report such records sooner, and name a cause.
 * This rule needs no cause, so that even an unforeseen failure raises an alarm.
 */
final class WaitingDiagnosis {

    private WaitingDiagnosis() {}

    /**
     * Returns a problem for the waiting records, unless one of the given problems already tells the operator that
     * records wait.
     */
    static Optional<Problem> of(Application application, List<Problem> found) {
        GroupOffsets late = application.offsets().only(each -> each.timeliness() == Timeliness.LATE_FOR_LONG);
        if (late.partitions().isEmpty()
                || found.stream().anyMatch(problem -> explains(problem.kind(), application.declaredLimits()))
                || !new ApplicationAssessment(application).expectsReader()) {
            return Optional.empty();
        }
        return late.partitions().stream()
                .max(Comparator.comparing(WaitingDiagnosis::stalled))
                .map(first -> problem(application, late, first));
    }

    /**
     * Returns whether a problem of this kind explains why records wait. An ignored cause does not count, because an
     * operator who ignores a cause still wants to hear about its effects.
     */
    private static boolean explains(Kind kind, DeclaredLimits declaredLimits) {
        return kind.isAboutWaitingRecords()
                || kind == Kind.OPEN_TRANSACTION
                || (kind.delaysOthers() && !declaredLimits.ignores(kind));
    }

    private static Duration stalled(PartitionOffsets partition) {
        return partition.minimumBacklog().map(Backlog::stalled).orElse(DiagnosisTimeouts.WAITING.duration());
    }

    private static boolean hasNoReader(Application application, GroupOffsets topic) {
        return application.hasLiveMembers()
                && application.discovered().isEmpty()
                && topic.partitions().stream().noneMatch(each -> each.member().isPresent() || each.readElsewhere());
    }

    /**
     * Returns whether a member has kept running without a topic, which is therefore not just on its way to a new member.
     * Kafka Streams hands out all of its inputs, so only plain consumers can abandon one.
     */
    private static boolean isAbandoned(Application application, GroupOffsets topic) {
        return !application.membership().kind().equals(Optional.of(GroupKind.STREAMS))
                && DiagnosisTimeouts.RESTART.hasPassed(topic.lastRead(), application.time())
                && application.membership().members().stream()
                        .filter(member -> application.stateOf(member).isAlive())
                        .anyMatch(member -> !hasJustStarted(application, member));
    }

    private static boolean hasJustStarted(Application application, Member member) {
        return application.memberHistory().runs().stream()
                .filter(run -> run.member().equals(member.id()))
                .anyMatch(run -> !DiagnosisTimeouts.RESTART.hasPassed(run.start(), application.time()));
    }

    private static Problem problem(Application application, GroupOffsets late, PartitionOffsets first) {
        // Commits without a known consumer never count as progress, so such a group may only be slow.
        boolean stands = DiagnosisTimeouts.BLOCKED.isOverAfter(stalled(first))
                && ApplicationState.of(application) != ApplicationState.OFFSETS_ONLY;
        String position = first.commit()
                .filter(commit -> DiagnosisTimeouts.BLOCKED.hasPassed(commit.since(), application.time()))
                .map(commit -> "Commits stand at offset " + commit.offset() + ".")
                .orElse("");
        String evidence = first.minimumBacklog()
                .map(backlog -> (first.backlog().isPresent() ? "" : "At least ")
                        + LagDiagnosis.waiting(backlog.records()) + " in partition " + first.partition()
                        + ", the oldest for "
                        + LagDiagnosis.waited(backlog.age(), first.doubts().mayBeOlder()))
                .orElse("Records arrive in partition " + first.partition() + ", which the group has never committed");
        // Use the same subjects as LagDiagnosis, so that the problem continues when the other rule takes over.
        Problem problem = Problem.of(
                        stands ? Kind.NO_PROGRESS : Kind.FALLING_BEHIND,
                        stands ? LagDiagnosis.BLOCKED : "",
                        "Records wait in " + first.topic(),
                        FindingText.of(evidence + LagDiagnosis.others(late.partitions()) + ".")
                                .detail(position),
                        application.time().minus(DiagnosisTimeouts.WAITING.orLonger(stalled(first))))
                .in(first)
                .atMember(first.member());
        return obstacle(application, late, first.topic())
                .map(problem::adding)
                .orElseGet(() -> problem.explainedBy(ProblemCause.unknown(
                        FindingText.of("Topoxy cannot see why.").nextStep("Look at the application's log."))));
    }

    private static Optional<FindingText> obstacle(Application application, GroupOffsets late, String topic) {
        return UnknownStatusReason.obstacle(application, late)
                .map(FindingText::of)
                .or(() -> missingReader(
                        application,
                        application.offsets().only(each -> each.topic().equals(topic))));
    }

    private static Optional<FindingText> missingReader(Application application, GroupOffsets topic) {
        if (!hasNoReader(application, topic)) {
            return Optional.empty();
        }
        return Optional.of(
                isAbandoned(application, topic)
                        ? FindingText.of("No member reads this topic.")
                                .nextStep("If its consumer has ended, start it again. To retire the topic, replace all"
                                        + " instances or delete its offsets: see docs/problems.md#retire-a-topic.")
                        : FindingText.of("Topoxy has not seen a running member read this topic.")
                                .nextStep("Wait if instances are being replaced. Otherwise look at their logs."));
    }
}
