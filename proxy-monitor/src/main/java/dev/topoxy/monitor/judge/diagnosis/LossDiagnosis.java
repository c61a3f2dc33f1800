package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.OffsetBreak.Effect;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports records that an application has skipped or processed twice, and records that are missing from its changelogs.
 * Each such range of offsets is an {@link OffsetBreak}. This class combines the harmful breaks into one problem for
 * each topic and effect.
 */
final class LossDiagnosis {

    private final Application application;
    private final List<OffsetBreak> breaks;
    private final OffsetBreak first;
    private final OffsetBreak latest;

    private LossDiagnosis(Application application, List<OffsetBreak> breaks) {
        this.application = application;
        this.breaks = breaks;
        latest = Collections.max(breaks, Comparator.comparing(OffsetBreak::at));
        first = breaks.stream()
                .filter(each -> each.cause() == latest.cause())
                .findFirst()
                .orElse(latest);
    }

    static List<Problem> of(Application application) {
        return problems(application, each -> each.isHarmful() && !isShorterChangelog(each));
    }

    static List<Problem> ofShorterChangelogs(Application application, Predicate<OffsetBreak> isLoss) {
        return problems(application, each -> isShorterChangelog(each) && isLoss.test(each));
    }

    private static boolean isShorterChangelog(OffsetBreak gap) {
        return gap.effect() == Effect.MISSING && (gap.cause() == Cause.TRIMMED || gap.cause() == Cause.TRUNCATED);
    }

    private static List<Problem> problems(Application application, Predicate<OffsetBreak> counts) {
        Stream<OffsetBreak> all = application.positionHistory().settledBreaks(application.time());
        var byTopicAndEffect = all.filter(counts)
                .collect(Collectors.groupingBy(
                        each -> List.of(each.topic(), each.effect()), LinkedHashMap::new, Collectors.toList()));
        return byTopicAndEffect.values().stream()
                .map(breaks -> new LossDiagnosis(application, breaks))
                .filter(diagnosis -> !diagnosis.isOver() && diagnosis.hasReader())
                .map(LossDiagnosis::problem)
                .toList();
    }

    /**
     * Returns whether a consumer still needed the records. A plain consumer that has left the group may have been done
     * with a topic that was deleted afterwards.
     */
    private boolean hasReader() {
        ApplicationAssessment evidence = new ApplicationAssessment(application);
        boolean mayBeDone = !application.hasLiveReaders() && !application.hasTracesOfStreams() && !evidence.wasKilled();
        return evidence.state().needsRecords()
                && !(mayBeDone && latest.cause() == Cause.RECREATED && latest.effect() == Effect.SKIPPED);
    }

    /**
     * Returns whether the problem no longer needs to be shown. Skipped or repeated records are shown until the
     * application has caught up. That does not apply to records that are missing from a changelog, because catching up
     * does not bring them back.
     */
    private boolean isOver() {
        Instant shownFrom =
                latest.isSettled(latest.at()) ? latest.at() : latest.at().plus(DiagnosisTimeouts.TRANSIENT.duration());
        return first.effect() != Effect.MISSING
                && DiagnosisTimeouts.EVENT_SHOWN.hasPassed(shownFrom, application.time())
                && Diagnosis.isWorking(application)
                && application.offsets().partitions().stream()
                        .filter(each -> each.topic().equals(first.topic()))
                        .allMatch(each -> each.backlog()
                                .filter(backlog -> backlog.overdue() == 0)
                                .isPresent());
    }

    private Problem problem() {
        String records = "About "
                + HumanReadable.plural(
                        breaks.stream().mapToLong(OffsetBreak::records).sum(), "record");
        String topic = first.topic();
        if (first.effect() == Effect.MISSING) {
            return problem(
                    Kind.CHANGELOG_LOST,
                    records + " are missing from the store " + InternalTopics.store(application.name(), topic),
                    "of " + topic + " lost",
                    reason().detail("A store that is restored from it lacks their keys.")
                            .caution(Caution.LOCAL_STATE)
                            .caution(Caution.REBUILD));
        } else if (first.effect() == Effect.REPEATED) {
            String title = records + " of " + topic + " are processed a second time";
            FindingText stores = FindingText.of("Its stores may now count these records twice.")
                    .caution(Caution.REBUILD);
            return problem(
                    Kind.RECORDS_REPEATED,
                    title,
                    "repeats",
                    TaskTime.hasStores(application) ? reason().then(stores) : reason());
        } else if (first.cause() == Cause.TRUNCATED) {
            return problem(
                    Kind.RECORDS_LOST,
                    records + " were cut off from " + topic,
                    "lost",
                    FindingText.of("The application may have processed some of them.")
                            .then(reason()));
        }
        OptionalLong kept = firstKept();
        return problem(
                Kind.RECORDS_LOST,
                records + " of " + topic + (kept.isPresent() ? " were skipped" : " were deleted before they were read"),
                kept.isPresent() ? "skipped" : "lost",
                kept.isPresent()
                        ? reason().evidence("The records from offset " + kept.getAsLong() + " on still exist.")
                                .then(recoveryOfSkipped())
                        : reason().nextStep("Produce them again if you need them."));
    }

    private FindingText recoveryOfSkipped() {
        return TaskTime.hasStores(application)
                ? FindingText.EMPTY.caution(Caution.KEEP_OFFSETS).caution(Caution.REBUILD)
                : FindingText.EMPTY.caution(Caution.MOVE_OFFSETS);
    }

    private FindingText reason() {
        if (first.cause() == Cause.COMMIT_LOST && isAtStartOfAddedPartition()) {
            return FindingText.of("The partition was added to the topic, and the application began at its end.")
                    .nextStep("Set auto.offset.reset to earliest.");
        }
        return switch (first.cause()) {
            case COMMIT_LOST ->
                FindingText.of("The committed offsets had expired or were deleted, so the application began where"
                                + " auto.offset.reset says.")
                        .evidence(
                                "Topoxy cannot tell whether somebody deleted them on purpose, directly on the brokers.")
                        .nextStep("If they expired, raise offsets.retention.minutes.");
            case RECREATED -> FindingText.of("The topic was deleted, and created again.");
            case TRUNCATED ->
                FindingText.of("The log has become shorter, as after an unclean leader election or the loss of its only"
                                + " replica.")
                        .nextStep("Check the replication of the topic.");
            case TRIMMED ->
                FindingText.EMPTY.nextStep("The topic keeps less than its store needs, so fix its settings first.");
            default ->
                FindingText.of("Retention or a tool has removed records.")
                        .nextStep("Check the topic's retention.ms and retention.bytes.");
        };
    }

    private boolean isAtStartOfAddedPartition() {
        return first.effect() == Effect.SKIPPED
                && application.positionHistory().bookmarks().stream()
                        .anyMatch(each -> each.name().equals(first.name())
                                && first.from() < each.skippedAtStart().orElse(0));
    }

    /**
     * Returns the first skipped offset that the log still has. Returns empty if the topic was recreated at or after the
     * break, because the offsets then belong to the deleted topic.
     */
    private OptionalLong firstKept() {
        boolean isOfOldTopic = application.positionHistory().bookmarks().stream()
                .anyMatch(each ->
                        each.name().equals(first.name()) && !each.recreatedAt().isBefore(first.at()));
        Optional<PartitionOffsets> partition = isOfOldTopic ? Optional.empty() : partition();
        return partition.flatMap(PartitionOffsets::log).stream()
                .flatMapToLong(log -> log.start().stream())
                .filter(start -> start < first.to())
                .map(start -> Math.max(start, first.from()))
                .findFirst();
    }

    private Problem problem(Kind kind, String title, String verb, FindingText advice) {
        String evidence = "Partition " + first.partition() + " " + verb + " the offsets " + first.from() + " to "
                + (first.to() - 1)
                + LagDiagnosis.others(
                        breaks.stream().map(OffsetBreak::partition).distinct().toList())
                + ".";
        FindingText text = FindingText.of(evidence).then(advice);
        String side = first.cause() == Cause.TRIMMED ? "start of " : "end of ";
        return Problem.of(kind, (isShorterChangelog(first) ? side : "") + first.topic(), title, text, latest.at())
                .in(first)
                .atOffset(first.from())
                .inTask(partition().flatMap(application::taskOf))
                .atMember(partition().flatMap(PartitionOffsets::member));
    }

    private Optional<PartitionOffsets> partition() {
        return application.offsets().partitions().stream()
                .filter(each -> each.name().equals(first.name()))
                .findFirst();
    }
}
