package dev.topoxy.monitor.model.progress;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.progress.PartitionProgress.Condition;
import dev.topoxy.monitor.model.progress.PartitionProgress.Move;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetQuestions;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks the offsets of one group from one periodic diagnosis to the next. Each update takes the observations of all
 * proxies, learns the group's usual timing, and returns the lag, the rates and the state of each partition as
 * {@link GroupOffsets}. Thread-safe.
 */
final class GroupProgress {
    private static final String TOPICS_UNKNOWN =
            "Topoxy has restarted, and is asking the brokers in which topics the group has offsets.";

    private final long createdAt;
    private final Map<TopicPartition, PartitionProgress> partitions = new HashMap<>();
    private final Map<String, List<String>> companions = new HashMap<>();
    private final TopicsBeforeStart topicsBeforeStart = new TopicsBeforeStart();
    private CountedTopics topics = CountedTopics.NONE;
    private CountedTopics savedTopics = CountedTopics.NONE;

    private final LearnedBaselines baselines = new LearnedBaselines();
    private final MemberRhythms memberRhythms = new MemberRhythms();
    private JobSchedule schedule = JobSchedule.NONE;

    /**
     * The records that already waited before this proxy started. An entry is kept until the current offsets of its
     * partition are known.
     */
    private final Map<TopicPartition, WaitingRecords> earlier = new HashMap<>();

    private boolean hasHadMembers;
    private boolean isShareGroup;
    private boolean commits;
    private boolean committedBeforeStart;
    private long stalledFrom = ClockReading.NEVER;
    private long stalledTo = ClockReading.NEVER;
    private long resetAt = ClockReading.NEVER;

    /**
     * The result of an update.
     *
     * @param isDeleted whether the brokers have dropped the last committed offset or topic of the group
     * @param hasOtherTopics whether the {@link CountedTopics} have changed
     * @param undated returns the offsets of overdue records whose age must be queried from the brokers. Each partition
     *     is only returned once.
     */
    record Result(
            GroupOffsets offsets,
            Function<OffsetSources, OffsetQuestions> questions,
            boolean isDeleted,
            boolean hasOtherTopics,
            Supplier<Map<TopicPartition, Long>> undated) {}

    /**
     * How long records had waited for a commit, in milliseconds. One time counts while a running member read the
     * partition, and the other while the partition was being fetched.
     */
    private record Wait(long whileReading, long whileFetching, boolean wasBlocked) {

        Wait max(Wait other) {
            return new Wait(
                    Math.max(whileReading, other.whileReading),
                    Math.max(whileFetching, other.whileFetching),
                    wasBlocked || other.wasBlocked);
        }
    }

    GroupProgress(long now) {
        createdAt = now;
    }

    synchronized int size() {
        return partitions.size();
    }

    /** Returns whether the group runs without a topic that still counts. */
    synchronized boolean runsWithout(String topic) {
        return topics.abandoned().contains(topic) || topics.mayBeRetired().contains(topic);
    }

    /** Keeps the backlog of a topic, which is reported as a problem, from being learned as normal. */
    synchronized void fallsBehind(String topic, ClockReading now) {
        baselines.fallsBehind(topic, now.millis());
    }

    /** Adds the topics that an earlier run of this proxy has saved. Unlike the rest, they need no current offsets. */
    synchronized void restoreTopics(SavedProgress saved) {
        if (!topicsBeforeStart.hasCheckpoint()) {
            topicsBeforeStart.restore(saved);
            savedTopics = new CountedTopics(saved.topics(), Set.of(), Set.of());
        }
    }

    /** Adds what an earlier run of this proxy has learned. */
    synchronized void restore(SavedProgress saved, ClockReading now) {
        addPast(saved.waiting());
        saved.companions().forEach(companions::putIfAbsent);
        committedBeforeStart = saved.commits();
        saved.normalDelays()
                .forEach((topic, normal) -> baselines.restore(
                        new LearnedBaseline(LearnedBaseline.Kind.DELAY, topic, normal, now.wall()), now));
        saved.habits().forEach(baseline -> baselines.restore(baseline, now));
        saved.job().ifPresent(job -> schedule = job.schedule(now));
    }

    /** Adds what is known about the records that waited before this proxy started. */
    synchronized void addPast(List<WaitingRecords> waiting) {
        // The monitor's saved state is added first, and takes precedence because it does not depend on record
        // timestamps.
        waiting.forEach(each ->
                earlier.merge(each.name(), each, (first, later) -> first.includes(later.offset()) ? first : later));
    }

    /** Returns the progress to save for a restart of the proxy, or empty if no offset is known. */
    synchronized Optional<SavedProgress> toSave(ClockReading now) {
        Map<TopicPartition, WaitingRecords> waiting = new HashMap<>(earlier);
        partitions.forEach(
                (name, progress) -> WaitingRecords.of(name, progress, now).ifPresent(each -> waiting.put(name, each)));
        if (partitions.values().stream().noneMatch(each -> each.offset() >= 0)) {
            return Optional.empty();
        }
        List<WaitingRecords> records = List.copyOf(waiting.values());
        Map<String, Integer> allTopics = new HashMap<>(topicsBeforeStart.saved());
        allTopics.putAll(topics.partitions());
        return Optional.of(new SavedProgress(
                hasHadMembers,
                isShareGroup,
                commits,
                records,
                allTopics,
                companionsToSave(records),
                Map.of(),
                baselines.list(now),
                SavedProgress.Job.of(schedule, now)));
    }

    /** Leaves out the companions of topics that are read in time, because they change with each restart of a member. */
    private Map<String, List<String>> companionsToSave(List<WaitingRecords> waiting) {
        return Stream.concat(waiting.stream().map(WaitingRecords::topic), topics.abandoned().stream())
                .filter(topic ->
                        companions.containsKey(topic) && !topics.mayBeRetired().contains(topic))
                .distinct()
                .collect(Collectors.toMap(topic -> topic, companions::get));
    }

    /**
     * Adds the latest observations, and assesses each partition.
     *
     * @param hasAllCommits whether the brokers have listed the group's offsets
     */
    synchronized Result update(
            GroupSituation seen,
            Mode mode,
            int maxPartitions,
            boolean hasAllCommits,
            Predicate<ObservedPartition> isOfDeletedTopic) {
        Duration followedFor = Duration.ofMillis(seen.now().millis() - createdAt);
        GroupSituation group = committedBeforeStart && !DiagnosisTimeouts.BEFORE_START.isOverAfter(followedFor)
                ? seen.withCommits()
                : seen;
        commits = group.commits();
        hasHadMembers = group.hasHadMembers();
        isShareGroup = group.isShareGroup();
        topicsBeforeStart.noteMembers(group, followedFor);
        Stream<TopicPartition> recalled = Stream.concat(
                earlier.keySet().stream().filter(name -> companions.containsKey(name.topic())),
                topicsBeforeStart.savedPartitions(maxPartitions));
        PartitionSelection selection =
                new PartitionSelection(group, partitions, companions, topicsBeforeStart, recalled, isOfDeletedTopic);
        boolean lacksTopics = !hasAllCommits && topicsBeforeStart.needList() && selection.countsWholeTopics(mode);
        List<ReadPartition> selected =
                selection.partitions(mode).limit(maxPartitions + 1L).toList();
        List<ReadPartition> read = selected.subList(0, Math.min(selected.size(), maxPartitions));
        partitions.keySet().retainAll(read.stream().map(ReadPartition::name).collect(Collectors.toSet()));
        companions
                .keySet()
                .retainAll(read.stream().map(each -> each.name().topic()).collect(Collectors.toSet()));
        topics = group.hasPlainConsumers() ? CountedTopics.of(read, selection) : CountedTopics.NONE;
        topicsBeforeStart.retain(topics.partitions().keySet(), followedFor);

        baselines.expire(group.now().millis());
        CommitRhythm rhythm = baselines.rhythm();
        Map<String, Wait> waits = new HashMap<>();
        List<PartitionFigures> figures = read.stream()
                .map(each -> update(each, group, rhythm, wait -> waits.merge(each.memberId(), wait, Wait::max)))
                .toList();
        if (group.isStreams()) {
            waits.forEach((member, wait) -> memberRhythms.committed(member, wait.whileReading, group.observedUntil()));
            memberRhythms.retain(read.stream().map(ReadPartition::memberId).collect(Collectors.toSet()));
        }
        waits.values().stream()
                .reduce(Wait::max)
                .ifPresent(wait -> baselines.committed(
                        wait.whileReading, wait.whileFetching, wait.wasBlocked, group.observedUntil()));
        // A Streams application is meant to run all the time, unless its operator says otherwise.
        schedule = group.isStreams()
                ? JobSchedule.NONE
                : schedule.after(
                        read.stream().mapToLong(ReadPartition::readAt).max().orElse(ClockReading.NEVER),
                        group.observedUntil(),
                        // The first run counts as finished if it ended cleanly, because it is unknown which records
                        // waited at its start.
                        start -> group.hasEndedCleanly()
                                && (start <= createdAt
                                        || figures.stream()
                                                .allMatch(each -> each.overdue().isProcessedUntil(start))));

        boolean mayWait = earlier.isEmpty() && !DiagnosisTimeouts.OFFSETS.isOverAfter(followedFor);
        // Without queries, the topics would stay unknown for as long as the members run.
        Optional<String> whyCut = read.size() < selected.size()
                ? Optional.of(ObservedOffsets.TOO_MANY)
                : Optional.of(TOPICS_UNKNOWN)
                        .filter(any -> lacksTopics && group.whyUnknown().isEmpty());
        return new Result(
                snapshot(figures, group, rhythm, whyCut),
                sources -> new OffsetsToQuery(group, rhythm, sources).questions(figures, mayWait, lacksTopics),
                read.isEmpty() && !group.hasMembers() && selection.hasLostPartitions(),
                takeChangeOfTopics(followedFor),
                () -> takeUndated(figures));
    }

    /** Returns true once for each change. While the members reconnect after a restart, the topics only seem to change. */
    private boolean takeChangeOfTopics(Duration followedFor) {
        if (topicsBeforeStart.isSettling(followedFor) || topics.equals(savedTopics)) {
            return false;
        }
        savedTopics = topics;
        return true;
    }

    private synchronized Map<TopicPartition, Long> takeUndated(List<PartitionFigures> figures) {
        Map<TopicPartition, Long> undated = new HashMap<>();
        for (PartitionFigures each : figures) {
            PartitionProgress progress = each.progress();
            // Wait for one commit interval. A group that keeps up has passed its first records by then, so their age is
            // not needed.
            boolean isOverdue = each.minimumBacklog()
                    .filter(backlog -> backlog.overdue() > 0
                            && DiagnosisTimeouts.COMMIT.isOverAfter(
                                    backlog.age().minus(Application.INTERVAL)))
                    .isPresent();
            if (isOverdue && progress.isAmongFirstRecords() && !progress.isDated()) {
                progress.markDated();
                undated.put(each.partition().name(), progress.offset());
            }
        }
        return undated;
    }

    /**
     * Updates one partition. If the partition's member has committed, reports how long the records had waited for that
     * commit.
     */
    private PartitionFigures update(
            ReadPartition partition, GroupSituation group, CommitRhythm rhythm, Consumer<Wait> waits) {
        PartitionProgress progress = partitions.computeIfAbsent(partition.name(), first -> new PartitionProgress());
        ProcessedOffset position = ProcessedOffset.of(partition.facts(), group.commits());
        long waitingSince = progress.since(Condition.WAITING);
        long unprocessedSince = progress.since(Condition.WAITING, Condition.READING);
        long fetchedSince = progress.since(Condition.WAITING, Condition.FETCHED);
        long uncommittedSince = progress.since(Condition.BEFORE_FIRST_COMMIT);
        // The first wait after a restart of the proxy is only seen in part. It must not shorten a long commit interval
        // that was learned before.
        boolean isSeenInPart = DiagnosisTimeouts.BLOCKED.isOverAfter(rhythm.usualWait())
                && progress.advancedAt() == ClockReading.NEVER;
        Move move = progress.move(partition, position, group);
        if (uncommittedSince != ClockReading.NEVER
                && group.lastCommitOfReader(partition.facts()).isPresent()) {
            // This is the group's first commit. Until this commit, its fetches counted as progress.
            waits.accept(new Wait(Math.max(0, group.observedUntil() - uncommittedSince), 0, false));
        }
        if (move == Move.ADVANCED) {
            long timeout =
                    rhythm.blockedAfter(fetchedSince != ClockReading.NEVER).toMillis();
            if (position.isCommit() && group.application().observed().isComplete()) {
                long unprocessed = untilMove(progress, unprocessedSince);
                long fetched = untilMove(progress, fetchedSince);
                if (!isSeenInPart || unprocessed > rhythm.usualWait().toMillis()) {
                    waits.accept(new Wait(unprocessed, fetched, unprocessed >= timeout));
                }
            }
            Duration waited =
                    Duration.ofMillis(waitingSince == ClockReading.NEVER ? 0 : progress.movedAt() - waitingSince);
            if (waited.compareTo(rhythm.interval()) > 0) {
                stalledFrom = waitingSince < stalledTo ? Math.min(stalledFrom, waitingSince) : waitingSince;
                stalledTo = Math.max(stalledTo, progress.movedAt());
            }
            long stood = untilMove(progress, waitingSince);
            if (stood >= timeout) {
                progress.resume(waitingSince, group);
            } else if (stood >= rhythm.blockedAfter(false).toMillis()) {
                // The group may simply commit rarely, so keep the rate of its fetches, and only forget the rate of its
                // commits.
                progress.positions().clear();
            }
        } else if (move == Move.RESET) {
            resetAt = Math.max(resetAt, progress.movedAt());
        }
        // Read the delay first, because the next sample of the log drops the arrival times of the processed records.
        OptionalLong delay =
                move == Move.ADVANCED && position.isCommit() ? progress.waitOfLastRecord() : OptionalLong.empty();
        PartitionFigures figures = new PartitionFigures(
                partition, position, progress, group, memberRhythms.of(partition, progress, group, rhythm), baselines);
        String topic = partition.facts().topic();
        PartitionConditions.note(figures, position, move, group);
        // The delay of a group that falls behind is not intended, even if it is the first one that this proxy has seen.
        if (delay.isPresent()
                && progress.catchUp().filter(CatchUp::hasLostGround).isEmpty()
                && figures.rates().trend().filter(PartitionOffsets.Trend::grows).isEmpty()) {
            baselines.processed(topic, delay.getAsLong(), progress.movedAt());
        }
        partition
                .facts()
                .fetch()
                .flatMap(progress::takeCommittedTransaction)
                .ifPresent(ended -> baselines.transactionCommitted(topic, ended.from(), ended.to()));
        if (figures.freshness().isKnown()) {
            Optional.ofNullable(earlier.remove(partition.name())).ifPresent(waiting -> waiting.extend(progress, group));
        }
        return figures;
    }

    /**
     * Returns how long a condition had held before the position moved. Only the time since the member last made
     * progress in any partition counts.
     */
    private static long untilMove(PartitionProgress progress, long since) {
        return since == ClockReading.NEVER
                ? 0
                : Math.max(0, progress.movedAt() - Math.max(since, progress.memberAdvancedAt()));
    }

    private List<PartitionAssessment> assess(List<PartitionFigures> all, GroupSituation group, boolean runsElsewhere) {
        TimelinessAssessment timeliness = new TimelinessAssessment(group, schedule.usualPause());
        List<PartitionAssessment> judged = new ArrayList<>();

        var byMember = all.stream()
                .collect(Collectors.groupingBy(each -> each.partition().memberId()));
        byMember.forEach((member, own) -> {
            long advancedAt = own.stream()
                    .mapToLong(each -> each.progress().advancedAt())
                    .max()
                    .orElseThrow();
            own.stream()
                    .map(PartitionFigures::progress)
                    .forEach(each -> each.memberAdvanced(member.isEmpty() ? each.advancedAt() : advancedAt));
            timeliness.of(own).forEach((each, present) -> {
                var counted = each.progress().count(present, group);
                judged.add(new PartitionAssessment(each, each.backlog(), group, runsElsewhere, counted));
            });
        });
        return judged;
    }

    private List<String> learned(ClockReading now) {
        Optional<String> job = schedule.usualPause()
                .map(pause -> "It is a job that pauses for about " + HumanReadable.duration(pause) + ".");
        return Stream.concat(job.stream(), baselines.sentences(now)).toList();
    }

    private GroupOffsets snapshot(
            List<PartitionFigures> all, GroupSituation group, CommitRhythm rhythm, Optional<String> whyCut) {

        boolean runsElsewhere = runsElsewhere(all, group, rhythm);
        List<PartitionAssessment> judged = assess(all, group, runsElsewhere);
        ObservedOffsets facts = group.facts();
        ClockReading now = group.now();
        Optional<String> whyIncomplete = whyCut.or(() -> facts.whyUnknown().filter(any -> facts.incomplete()));
        Stream<String> reasons = judged.stream().flatMap(each -> each.whyOffsetsStayUnknown().stream());

        return new GroupOffsets(
                judged.stream().map(PartitionAssessment::snapshot).toList(),
                facts.outputs(),
                all.stream()
                        .flatMap(each ->
                                group.lastCommitOfReader(each.partition().facts()).stream())
                        .max(Comparator.naturalOrder()),
                withoutMembers(all, group, rhythm),
                group.isShareGroup(),
                rhythm.interval(),
                schedule.usualPause(),
                learned(now),
                now.toOptional(stalledTo).map(to -> new GroupOffsets.Stalled(now.toInstant(stalledFrom), to)),
                now.toOptional(resetAt),
                runsElsewhere,
                isEmptyAtBrokers(all, group),
                whyCut.isPresent() || facts.incomplete(),
                whyIncomplete.or(() -> judged.isEmpty() ? group.whyUnknown() : reasons.findFirst()));
    }

    private static Optional<GroupOffsets.WithoutMembers> withoutMembers(
            List<PartitionFigures> all, GroupSituation group, CommitRhythm rhythm) {
        if (group.hasHadMembers() || all.isEmpty()) {
            return Optional.empty();
        }
        Optional<Instant> lastFetch = all.stream()
                .flatMap(each -> each.partition().facts().fetch().stream())
                .map(ObservedPartition.Fetch::at)
                .max(Comparator.naturalOrder());
        return Optional.of(new GroupOffsets.WithoutMembers(lastFetch, rhythm.blockedAfter(true)));
    }

    /** Returns whether the brokers show commits or members, although no live member uses a proxy. */
    private static boolean runsElsewhere(List<PartitionFigures> all, GroupSituation group, CommitRhythm rhythm) {
        Stream<Long> commits = all.stream()
                .filter(each -> each.reader().advancesElsewhere())
                .map(each -> each.progress().advancedAt());
        Optional<Long> members = group.facts()
                .members()
                .filter(answer -> answer.any() && !group.hasMembers())
                .map(answer -> group.now().toMillis(answer.at()));
        long since = group.observedUntil()
                - rhythm.interval().plus(rhythm.usualWait()).toMillis();
        return !group.hasLiveMembers()
                && Stream.concat(commits, members.stream()).anyMatch(time -> time > since);
    }

    private static boolean isEmptyAtBrokers(List<PartitionFigures> all, GroupSituation group) {
        return group.facts()
                .members()
                .filter(answer -> !answer.any())
                .map(answer -> group.now().toMillis(answer.at()))
                .filter(askedAt ->
                        all.stream().allMatch(each -> each.partition().readAt() <= askedAt))
                .isPresent();
    }
}
