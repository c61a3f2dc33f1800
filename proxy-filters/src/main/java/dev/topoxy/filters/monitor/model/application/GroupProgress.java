package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.filters.monitor.model.application.PartitionProgress.Condition;
import dev.topoxy.filters.monitor.model.application.PartitionProgress.Move;
import dev.topoxy.filters.monitor.observe.offset.GroupFacts;
import dev.topoxy.filters.monitor.observe.offset.OffsetQuestions;
import dev.topoxy.filters.monitor.observe.offset.PartitionFacts;
import dev.topoxy.filters.monitor.observe.offset.Uptime;
import dev.topoxy.filters.monitor.share.fleet.Mode;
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
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** How the merged offsets of one group have changed. It turns the latest facts into a snapshot. Thread-safe. */
final class GroupProgress {
    private static final String TOO_MANY = "The group reads more partitions than fit into Topoxy's heap. Raise -Xmx.";

    private final long createdAt;
    private final Map<TopicPartition, PartitionProgress> partitions = new HashMap<>();
    private final UsualDuration commitWaits;
    private final UsualDuration waitsWhileFetching;
    private final Map<String, UsualDelay> delays = new HashMap<>();
    private JobSchedule schedule = JobSchedule.NONE;

    /** Those of topics that the group has not been seen to read since the start. */
    private final Map<String, UsualDelay> restoredDelays = new HashMap<>();

    private PartitionPasts pasts = new PartitionPasts();
    private boolean hasHadMembers;
    private boolean isShareGroup;
    private boolean commits;
    private boolean committedBeforeStart;
    private long stalledFrom = Uptime.NEVER;
    private long stalledTo = Uptime.NEVER;
    private long resetAt = Uptime.NEVER;

    /**
     * The result of an update.
     *
     * @param isDeleted whether the brokers have dropped the last committed offset of the group
     * @param undated returns, once for each partition, the offsets of overdue records whose age only the brokers know
     */
    record Result(
            GroupOffsets offsets,
            Function<OffsetSources, OffsetQuestions> questions,
            boolean isDeleted,
            Supplier<Map<TopicPartition, Long>> undated) {}

    /** The milliseconds for which records had waited for a commit, while they were read and while they were fetched. */
    private record Wait(long whileReading, long whileFetching) {}

    GroupProgress(long now) {
        this(now, new UsualDuration(), new UsualDuration());
    }

    private GroupProgress(long createdAt, UsualDuration commitWaits, UsualDuration waitsWhileFetching) {
        this.createdAt = createdAt;
        this.commitWaits = commitWaits;
        this.waitsWhileFetching = waitsWhileFetching;
    }

    /** Returns a copy, which a reader can update without changing what the next diagnosis finds. */
    synchronized GroupProgress copy() {
        GroupProgress copy = new GroupProgress(createdAt, commitWaits.copy(), waitsWhileFetching.copy());
        copy.delays.putAll(delays);
        copy.restoredDelays.putAll(restoredDelays);
        copy.schedule = schedule;
        partitions.forEach((name, progress) -> copy.partitions.put(name, progress.copy()));
        copy.stalledFrom = stalledFrom;
        copy.stalledTo = stalledTo;
        copy.resetAt = resetAt;
        copy.pasts = pasts.copy();
        copy.committedBeforeStart = committedBeforeStart;
        return copy;
    }

    synchronized int size() {
        return partitions.size();
    }

    /** Adds what an earlier run of this proxy has learned. */
    synchronized void restore(SavedProgress saved, Uptime now) {
        addPast(saved.waiting());
        committedBeforeStart = saved.commits();
        saved.normalDelays()
                .forEach((topic, normal) -> restoredDelays.put(topic, UsualDelay.withNormal(normal, now.millis())));
        saved.job().ifPresent(job -> schedule = job.schedule(now));
    }

    /** Adds what is known about the records that waited before this proxy started. */
    synchronized void addPast(List<WaitingRecords> waiting) {
        waiting.forEach(pasts::add);
    }

    /** Returns what a checkpoint must keep, or empty if no offset is known. */
    synchronized Optional<SavedProgress> toSave(Uptime now) {
        Map<String, Duration> normalDelays = new TreeMap<>();
        delays.forEach((topic, usual) -> normalDelays.put(topic, usual.normal()));
        return partitions.values().stream().anyMatch(each -> each.offset() >= 0)
                ? Optional.of(new SavedProgress(
                        hasHadMembers,
                        isShareGroup,
                        commits,
                        pasts.toSave(partitions, now).toList(),
                        normalDelays,
                        SavedProgress.Job.of(schedule, now)))
                : Optional.empty();
    }

    /** Adds the latest facts, and judges each partition. */
    synchronized Result update(GroupSituation seen, Mode mode, int maxPartitions) {
        Duration followedFor = Duration.ofMillis(seen.now().millis() - createdAt);
        GroupSituation group =
                committedBeforeStart && !Patience.BEFORE_START.isOverAfter(followedFor) ? seen.withCommits() : seen;
        commits = group.commits();
        hasHadMembers = group.hasHadMembers();
        isShareGroup = group.isShareGroup();
        PartitionSelection selection = new PartitionSelection(group, partitions);
        List<ReadPartition> selected =
                selection.partitions(mode).limit(maxPartitions + 1L).toList();
        List<ReadPartition> read = selected.subList(0, Math.min(selected.size(), maxPartitions));
        partitions.keySet().retainAll(read.stream().map(ReadPartition::name).collect(Collectors.toSet()));

        selectDelays(read.stream().map(each -> each.facts().topic()).collect(Collectors.toSet()));

        CommitRhythm rhythm = CommitRhythm.of(commitWaits, waitsWhileFetching);
        List<Wait> waits = new ArrayList<>();
        List<PartitionFigures> figures = read.stream()
                .map(each -> update(each, group, rhythm, waits::add))
                .toList();
        waits.stream().mapToLong(Wait::whileReading).max().ifPresent(commitWaits::add);
        waits.stream().mapToLong(Wait::whileFetching).max().ifPresent(waitsWhileFetching::add);
        schedule = schedule.after(
                read.stream().mapToLong(ReadPartition::readAt).max().orElse(Uptime.NEVER),
                group.observedUntil(),
                // What had waited at the start of the first run is unknown.
                time -> time <= createdAt || figures.stream().allMatch(each -> each.isProcessedUntil(time)));

        return new Result(
                snapshot(figures, group, rhythm, read.size() < selected.size()),
                sources -> new MissingOffsets(group, rhythm, sources).questions(figures, followedFor),
                read.isEmpty() && !group.hasMembers() && selection.hasLostCommits(),
                () -> takeUndated(figures));
    }

    private synchronized Map<TopicPartition, Long> takeUndated(List<PartitionFigures> figures) {
        return pasts.takeQuestions(figures);
    }

    /** Updates one partition. If its member has committed, adds for how long it had let the records wait. */
    private PartitionFigures update(
            ReadPartition partition, GroupSituation group, CommitRhythm rhythm, Consumer<Wait> waits) {
        PartitionProgress progress = partitions.computeIfAbsent(partition.name(), first -> new PartitionProgress());
        Position position = Position.of(partition.facts(), group.commits());
        long waitingSince = progress.since(Condition.WAITING);
        long unprocessedSince = progress.since(Condition.WAITING, Condition.READING);
        long fetchedSince = progress.since(Condition.WAITING, Condition.FETCHED);
        long uncommittedSince = progress.since(Condition.BEFORE_FIRST_COMMIT);
        Move move = progress.move(partition, position, group);
        if (uncommittedSince != Uptime.NEVER
                && group.lastCommitOfReader(partition.facts()).isPresent()) {
            // Until now, its fetches have counted as progress.
            waits.accept(new Wait(Math.max(0, group.observedUntil() - uncommittedSince), 0));
        }
        if (move == Move.ADVANCED) {
            if (position.isCommit()) {
                waits.accept(new Wait(untilMove(progress, unprocessedSince), untilMove(progress, fetchedSince)));
            }
            Duration waited = Duration.ofMillis(waitingSince == Uptime.NEVER ? 0 : progress.movedAt() - waitingSince);
            if (waited.compareTo(rhythm.interval()) > 0) {
                stalledFrom = waitingSince < stalledTo ? Math.min(stalledFrom, waitingSince) : waitingSince;
                stalledTo = Math.max(stalledTo, progress.movedAt());
            }
            if (waited.compareTo(rhythm.blockedAfter(fetchedSince != Uptime.NEVER)) >= 0) {
                // The time of the stall says nothing about how fast the group catches up.
                progress.measureAnew();
            } else if (waited.compareTo(rhythm.blockedAfter(false)) >= 0) {
                // It may only commit rarely, so what its fetches show stays true.
                progress.positions().clear();
            }
        } else if (move == Move.RESET) {
            resetAt = Math.max(resetAt, progress.movedAt());
        }
        // The next sample of the log forgets when the processed records have arrived.
        OptionalLong delay =
                move == Move.ADVANCED && position.isCommit() ? progress.waitOfLastRecord() : OptionalLong.empty();
        PartitionFigures figures = new PartitionFigures(partition, position, progress, group, rhythm);
        figures.noteConditions(move);
        if (delay.isPresent()
                && figures.trend().filter(PartitionOffsets.Trend::grows).isEmpty()) {
            noteDelay(partition.facts().topic(), delay.getAsLong(), progress.movedAt());
        }
        pasts.applyTo(progress, partition.name(), group);
        return figures;
    }

    /** Keeps the delays of the topics that the group reads, and takes up those that were restored. */
    private void selectDelays(Set<String> topics) {
        delays.keySet().retainAll(topics);
        topics.forEach(topic ->
                Optional.ofNullable(restoredDelays.remove(topic)).ifPresent(usual -> delays.put(topic, usual)));
    }

    private static long untilMove(PartitionProgress progress, long since) {
        return since == Uptime.NEVER ? 0 : Math.max(0, progress.movedAt() - since);
    }

    private void noteDelay(String topic, long waited, long now) {
        delays.compute(topic, (same, usual) -> usual == null ? UsualDelay.of(waited, now) : usual.after(waited, now));
    }

    private Optional<Duration> normalDelay(String topic, GroupSituation group) {
        return group.application()
                .norm()
                .maxDelay()
                .or(() -> Optional.ofNullable(delays.get(topic)).map(UsualDelay::normal));
    }

    private GroupOffsets snapshot(
            List<PartitionFigures> all, GroupSituation group, CommitRhythm rhythm, boolean isCut) {
        Map<String, Long> advancedAt = all.stream()
                .collect(Collectors.toMap(
                        each -> each.partition().memberId(),
                        each -> each.progress().advancedAt(),
                        Math::max));
        boolean runsElsewhere = runsElsewhere(all, group, rhythm);
        List<PartitionAssessment> judged = all.stream()
                .map(each -> {
                    long memberAdvancedAt = each.partition().member().isPresent()
                            ? advancedAt.getOrDefault(each.partition().memberId(), Uptime.NEVER)
                            : each.progress().advancedAt();
                    return new PartitionAssessment(
                            each,
                            group,
                            rhythm,
                            memberAdvancedAt,
                            runsElsewhere,
                            normalDelay(each.partition().facts().topic(), group));
                })
                .toList();
        GroupFacts facts = group.facts();
        Uptime now = group.now();
        Optional<String> whyIncomplete =
                isCut ? Optional.of(TOO_MANY) : facts.whyUnknown().filter(any -> facts.incomplete());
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
                now.toOptional(stalledTo).map(to -> new GroupOffsets.Stalled(now.toInstant(stalledFrom), to)),
                now.toOptional(resetAt),
                runsElsewhere,
                isEmptyAtBrokers(all, group),
                isCut || facts.incomplete(),
                whyIncomplete.or(() -> judged.isEmpty()
                        ? group.whyUnknown()
                        : judged.stream()
                                .flatMap(each -> each.whyOffsetsStayUnknown().stream())
                                .findFirst()));
    }

    private static Optional<GroupOffsets.WithoutMembers> withoutMembers(
            List<PartitionFigures> all, GroupSituation group, CommitRhythm rhythm) {
        if (group.hasHadMembers() || all.isEmpty()) {
            return Optional.empty();
        }
        Optional<Instant> lastFetch = all.stream()
                .flatMap(each -> each.partition().facts().fetch().stream())
                .map(PartitionFacts.Fetch::at)
                .max(Comparator.naturalOrder());
        return Optional.of(new GroupOffsets.WithoutMembers(lastFetch, rhythm.blockedAfter(true)));
    }

    /** Returns whether the brokers show commits or members, although no live member uses a proxy. */
    private static boolean runsElsewhere(List<PartitionFigures> all, GroupSituation group, CommitRhythm rhythm) {
        Stream<Long> commits = all.stream()
                .filter(PartitionFigures::advancesElsewhere)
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
