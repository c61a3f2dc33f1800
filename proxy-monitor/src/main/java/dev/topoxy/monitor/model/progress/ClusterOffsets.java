package dev.topoxy.monitor.model.progress;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.offset.ClockReading;
import dev.topoxy.monitor.observe.offset.GroupDeletion;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.OffsetFeature;
import dev.topoxy.monitor.observe.offset.OffsetQuestions;
import dev.topoxy.monitor.observe.offset.OffsetTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The entry point for computing the lag of a cluster's groups. At each periodic diagnosis, this class merges the
 * offsets that all proxies have observed, and updates the progress and the positions of each group. It also collects
 * the offsets that the traffic has not shown, and that must be queried from the brokers. One thread updates, while
 * other threads read.
 */
public final class ClusterOffsets {

    private static final int SHARE_BYTES_PER_PARTITION = 1_300;

    private final OffsetFeature feature;
    private final OffsetTracker tracker;
    private final Fleet fleet;
    private final Mode mode;
    private final SharedSection<ObservedOffsets> shared;
    private final SharedDeletions deletions;
    private final BoundedMap<String, GroupProgress> progress;
    private final PositionHistories positionHistories;

    private final ProgressRecovery recall;
    private final int maxPartitions;
    private Consumer<String> saveSoon = group -> {};
    private Map<String, OffsetQuestions> questions = new HashMap<>();
    private Map<String, OffsetQuestions> lastQuestions = Map.of();

    /**
     * Creates the object, and registers the observed offsets for the exchange with other proxies.
     *
     * @param groups the memory budget for groups, of which the history of the offsets uses a part
     */
    public ClusterOffsets(OffsetFeature feature, Fleet fleet, Mode mode, HeapShare groups, ModelClock clock) {
        this.feature = feature;
        this.tracker = feature.tracker();
        this.fleet = fleet;
        this.mode = mode;
        HeapShare share = groups.part(MonitorHeapParts.PROGRESS);
        this.progress = BoundedMap.firstCome(share, RetentionPeriods.RECENT, clock::nanoTime);
        this.positionHistories = new PositionHistories(groups.part(MonitorHeapParts.POSITION_HISTORIES), clock);

        this.recall = new ProgressRecovery(tracker, fleet, mode, share, clock);
        this.maxPartitions = (int) Math.min(Integer.MAX_VALUE, share.capacity() / SHARE_BYTES_PER_PARTITION);
        shared = fleet.share(
                ObservedOffsets.SECTION,
                ObservedOffsets.class,
                new SharedSection.Source<>(tracker::groupIds, tracker::hasOffsets, tracker::find));
        deletions = new SharedDeletions(tracker, fleet);
    }

    public PositionHistory positionHistory(String group) {
        return positionHistories.find(group).orElse(PositionHistory.EMPTY);
    }

    /**
     * Turns off the query for stopped groups that only the brokers know. Call this method if no user would get to see
     * such groups.
     */
    public void doNotListGroups() {
        recall.doNotListGroups();
    }

    /**
     * Saves the following across a restart of the proxy: which groups have offsets and in which topics, since when their
     * records wait, and their positions.
     */
    public void keepIn(Checkpoints checkpoints) {
        positionHistories.keepIn(checkpoints);
        checkpoints.register("progress", SavedProgress.class, this::toSave, recall::restore);
        saveSoon = checkpoints::saveSoon;
    }

    /**
     * Returns the progress to save for a group. Nothing new is saved for a group that no proxy has observed, because
     * discovery finds such a group again after a restart.
     */
    private Optional<SavedProgress> toSave(String group) {
        return Optional.ofNullable(progress.get(group))
                .filter(any -> !sources(group).merged().partitions().isEmpty())
                .flatMap(known -> known.toSave(tracker.now()))
                .or(() -> recall.unused(group).filter(any -> deletion(group).isEmpty()));
    }

    /** Returns the groups of which this proxy itself has seen offsets. */
    public List<String> groupIds() {
        return tracker.groupIds();
    }

    /** Computes the offsets of an application that uses no proxy from a single query. The result has no rates. */
    public static GroupOffsets withoutHistory(Application known, ObservedOffsets polled) {
        ClockReading now = new ClockReading(0, known.time());
        return new GroupProgress(now.millis())
                .update(GroupSituation.of(known, polled, now), Mode.VIEWER, Integer.MAX_VALUE, true, any -> false)
                .offsets();
    }

    /**
     * Returns the partitions whose metrics this proxy exports. Only one proxy exports each partition, so the metrics of
     * all proxies can be added up.
     */
    public GroupOffsets here(Application application, OffsetSources sources) {
        if (!fleet.follows(application.name())) {
            return GroupOffsets.NONE;
        }
        boolean isAlone = !fleet.isShared() && !sources.hasOthers();
        boolean hearsOthers = !isAlone && application.observed().whyIncomplete().isEmpty();
        // If the observations of another proxy do not arrive, that proxy may export any partition that was not last
        // read through this proxy.
        Optional<GroupProgress> known = progress.find(application.name());
        Predicate<PartitionOffsets> wasRead = each -> each.readAt().isAfter(Instant.EPOCH)
                || known.filter(group -> group.runsWithout(each.topic())).isPresent();
        Predicate<PartitionOffsets> isReadHere =
                each -> !each.readElsewhere() && (isAlone ? wasRead.test(each) : sources.hasCarried(each.name()));
        return application
                .offsets()
                .only(each -> sources.exports(each.name()) && (hearsOthers || isReadHere.test(each)));
    }

    /** Returns whether it is certain that no other running proxy exports partitions of a group. */
    public boolean isUnknownToOthers(String group) {
        return !fleet.awaitsFirstSummaries()
                && fleet.whyGroupsAreMissing().isEmpty()
                && shared.snapshots(group).stream().allMatch(SharedSection.Snapshot::old);
    }

    /** Returns what all proxies have seen of the partitions of a group. */
    public OffsetSources sources(String group) {
        List<ObservedOffsets> others = new ArrayList<>();
        List<ObservedOffsets> gone = new ArrayList<>();
        shared.snapshots(group).forEach(each -> (each.old() ? gone : others).add(each.value()));
        deletion(group)
                .map(GroupDeletion::noticedAt)
                .ifPresent(time -> List.of(others, gone).forEach(all -> all.replaceAll(each -> each.seenAfter(time))));
        return new OffsetSources(tracker.find(group).orElseGet(tracker::nothingSeen), others, gone);
    }

    /** Returns whether a group was only found in the brokers' list of groups, and has not been seen to use a proxy. */
    public boolean isOnlyListed(String group) {
        return tracker.isOnlyListed(group);
    }

    /** Returns the last deletion or expiry of a group. The group may have been used again since. */
    public Optional<GroupDeletion> deletion(String group) {
        return tracker.deletion(group);
    }

    /**
     * Updates and returns the offsets of an application, and notes the offsets that must be queried from the brokers.
     *
     * @param known everything else that is known about the application
     * @param polled the offsets from the brokers, if the application uses no proxy
     */
    public GroupOffsets update(Application known, OffsetSources sources, Optional<ObservedOffsets> polled) {
        if (polled.isPresent()) {
            return advance(known, polled.get()).offsets();
        }
        String name = known.name();
        deletions.byToolElsewhere(name).ifPresent(time -> positionHistories.deletedByTool(name, time));
        GroupProgress.Result result = advance(known, sources.merged());
        if (result.hasOtherTopics()) {
            saveSoon.accept(name);
        }
        Optional<GroupDeletion> elsewhere = deletions.noticedElsewhere(name, sources);
        if (result.isDeleted()) {
            tracker.deleted(name);
        } else if (elsewhere.isPresent() && !known.hasLiveMembers()) {
            tracker.deleted(name, elsewhere.get());
        } else if (fleet.follows(name)) {
            questions.put(name, result.questions().apply(sources));
            recall.askForAges(name, result);
            forgetUnneeded(name, result.offsets(), sources);
        }
        return result.offsets();
    }

    /** Notes that a group is reported to fall behind in a topic, so that this backlog is not learned as normal. */
    public void fallsBehind(String group, String topic) {
        progress.find(group).ifPresent(known -> known.fallsBehind(topic, tracker.now()));
    }

    /** Drops the offsets that this proxy has seen of a group, and the queries that would bring them back. */
    public void forget(String group) {
        tracker.forget(group);
        questions.remove(group);
    }

    /** Notes the same queries as at the last update, for a group that is not updated this time. */
    public void repeatQuestions(String group) {
        Optional.ofNullable(lastQuestions.get(group)).ifPresent(last -> questions.put(group, last));
    }

    private GroupProgress.Result advance(Application known, ObservedOffsets facts) {
        GroupSituation group = GroupSituation.of(known, facts, tracker.now());
        GroupProgress last = progress.use(known.name());
        GroupProgress next = last == null ? new GroupProgress(group.now().millis()) : last;
        int before = next.size();
        recall.unused(known.name()).ifPresent(next::restoreTopics);
        if (!facts.partitions().isEmpty()) {
            recall.complete(known.name(), next);
        }
        GroupProgress.Result result =
                next.update(group, mode, maxPartitions, tracker.hasAllCommits(known.name()), tracker::isOfDeletedTopic);
        if (next.size() == 0 && !group.hasMembers()) {
            progress.remove(known.name());
        } else if (last == null || next.size() != before) {
            progress.put(known.name(), next);
        }
        positionHistories.update(group, result.offsets());
        return result;
    }

    /**
     * Drops this proxy's observations of the partitions that the group no longer reads, or that another proxy has taken
     * over.
     */
    private void forgetUnneeded(String group, GroupOffsets offsets, OffsetSources sources) {
        Set<TopicPartition> read =
                offsets.partitions().stream().map(PartitionOffsets::name).collect(Collectors.toSet());
        // If there are other proxies, keep these observations until the older observations of those proxies have
        // expired. The older observations would otherwise bring the partition back.
        Instant unusedSince = tracker.now()
                .wall()
                .minus(sources.hasOthers() ? RetentionPeriods.RECENT : DiagnosisTimeouts.OFFSETS.duration());
        tracker.forget(
                group,
                sources.own().stream()
                        .filter(each -> read.contains(each.name())
                                ? sources.isSuperseded(each)
                                : each.lastSeen().isBefore(unusedSince))
                        .map(ObservedPartition::name)
                        .collect(Collectors.toSet()));
    }

    /**
     * Starts to monitor the groups that had stopped before this proxy started.
     *
     * @param observed returns the groups that this proxy or another one already monitors
     */
    public void recall(Checkpoints checkpoints, Supplier<Set<String>> observed) {
        recall.lookForStoppedGroups(checkpoints, observed);
    }

    /** Returns why groups that had stopped before this proxy started may be missing. */
    public Optional<String> whyStoppedGroupsAreMissing(Checkpoints checkpoints, Supplier<Set<String>> observed) {
        return recall.whyStoppedGroupsAreMissing(checkpoints, observed);
    }

    /**
     * Starts to query the brokers for the offsets that the updates since the last call have found missing. Does not
     * block.
     */
    public void askBrokers() {
        tracker.takeToolDeletions(positionHistories::deletedByTool);
        lastQuestions = questions;
        questions = new HashMap<>();
        feature.tick(fleet::hasMembers, lastQuestions);
    }
}
