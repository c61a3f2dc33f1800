package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.deploy.VersionComparison.Running;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import dev.topoxy.filters.topology.TopologyNames;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import dev.topoxy.filters.topology.diff.LeftoverTopics;
import dev.topoxy.filters.topology.diff.RequiredTopics;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.slf4j.LoggerFactory;

/**
 * Reviews whether a new version of an application may replace the running one. The reviewer gets the running topology
 * from the broker and from {@link PreviousDescriptions}, and passes both versions to a {@link VersionComparison}.
 * If both versions have a topology description, the descriptions are compared. Otherwise only their topics are
 * compared. With {@code allow-safe}, a new description is also compared with each other version that members are known
 * to run. {@link SwitchReviewer} takes over if the running version uses the classic protocol.
 */
final class ChangeReviewer {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(ChangeReviewer.class), Duration.ofMinutes(1));

    /** The heap that a comparison needs, as a multiple of the size of both descriptions. */
    private static final int COPIES = 2;

    /**
     * The threads for reviews, which read from the description store and compare large graphs. A comparison of two
     * descriptions reserves its heap before it enters the queue.
     */
    private static final Executor REVIEWS = newThreads(2);

    private final PreviousDescriptions previous;
    private final TopicContents contents;
    private final StreamsGroups groups;
    private final SwitchReviewer switches;

    ChangeReviewer(TopologyDescriptionFilters descriptions, PreviousDescriptions previous, TopicContents contents) {
        this.contents = contents;
        this.previous = previous;
        this.groups = descriptions.groups();
        this.switches = new SwitchReviewer(descriptions.service(), contents, REVIEWS);
    }

    private static Executor newThreads(int count) {
        var pool = new ThreadPoolExecutor(
                count,
                count,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("review", true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Reviews a new version.
     *
     * @param description the description of the new version, if its client has sent one
     * @return a future that completes on the event loop. Its value is empty if the caller should try again later. The
     *     future fails with {@link ReviewUnavailableException} while the description store or plugin does not work.
     *     With {@code allow} and no description, the review does not need the store.
     */
    CompletableFuture<Optional<ReviewDecision>> review(
            TopologyChanges allowed,
            String groupId,
            StreamsGroupHeartbeatRequestData.Topology joining,
            Optional<StreamsGroupTopologyDescription> description,
            Call call) {
        if (previous.isStoreLoading() && needsStore(allowed, description)) {
            return CompletableFuture.failedFuture(new ReviewUnavailableException(WaitReason.DESCRIPTION_STORE));
        }
        return GroupQueries.describe(call, groupId)
                .thenCompose(group -> classicInstead(group, groupId, call)
                        .thenCompose(classic -> classic.isPresent()
                                ? switches.review(allowed, classic.get(), joining, description, call)
                                : review(allowed, groupId, group, joining, description, call)));
    }

    static boolean needsStore(TopologyChanges allowed, Optional<StreamsGroupTopologyDescription> description) {
        return allowed == TopologyChanges.ALLOW_SAFE || description.isPresent();
    }

    /** Returns the classic group with this id, if the broker has found no streams group with the id. */
    static CompletableFuture<Optional<DescribeGroupsResponseData.DescribedGroup>> classicInstead(
            DescribedGroup group, String groupId, Call call) {
        return group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                ? GroupQueries.describeClassic(call, groupId)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private CompletableFuture<Optional<ReviewDecision>> review(
            TopologyChanges allowed,
            String groupId,
            DescribedGroup group,
            StreamsGroupHeartbeatRequestData.Topology joining,
            Optional<StreamsGroupTopologyDescription> description,
            Call call) {
        Optional<String> storedDigest = previous.newestDigest(groupId);
        return call.connection().clusterId().thenCompose(clusterId -> {
            Optional<Running> running = running(group, clusterId, joining);
            if (running.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            Uuid joiningId =
                    TopologyDescriptionIds.of(clusterId, groupId, joining).id();
            boolean hasSameTopics = running.get().id().equals(Optional.of(joiningId));
            RunningVersions members = RunningVersions.of(group);
            return compare(allowed, groupId, joining, running.get(), hasSameTopics, call)
                    .thenCompose(comparison ->
                            call.onEventLoop(review(comparison, members, hasSameTopics, description, call)))
                    .thenCompose(compared -> toDecision(compared, allowed, running.get(), storedDigest, call))
                    .thenApply(Optional::of);
        });
    }

    /**
     * The result of a comparison.
     *
     * @param runningTopics the topics in the description of the running version; empty if only topics were compared
     */
    private record Compared(Review review, Optional<Set<String>> runningTopics) {

        static Compared topicsOf(VersionComparison comparison) {
            return new Compared(comparison.ofTopics(), Optional.empty());
        }
    }

    /**
     * Turns a comparison into a decision. Also checks whether the client may describe the running version's topics,
     * because the message of a rejection can name them.
     */
    private static CompletableFuture<ReviewDecision> toDecision(
            Compared compared, TopologyChanges allowed, Running running, Optional<String> storedDigest, Call call) {
        Set<String> named = compared.review().isAllowed()
                ? Set.of()
                : compared.runningTopics().orElse(Set.of());
        return GroupQueries.deniedTopics(call, named)
                .thenApply(denied -> new ReviewDecision(
                        compared.review(),
                        allowed,
                        storedDigest,
                        compared.runningTopics().isPresent(),
                        running.authorized() && denied.isEmpty()));
    }

    /** Returns whether a review decision was made against the version that is running now. */
    boolean isCurrent(ReviewDecision decision, DescribedGroup group, String clusterId) {
        // A group that was just reset has no topology.
        return group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                || (!decision.review().switchesProtocol()
                        && decision.review()
                                .running()
                                .equals(runningVersion(group, clusterId).map(TopologyVersion::id))
                        && decision.storedDigest().equals(previous.newestDigest(group.groupId())));
    }

    private Optional<Running> running(
            DescribedGroup group, String clusterId, StreamsGroupHeartbeatRequestData.Topology joining) {
        return switch (Errors.forCode(group.errorCode())) {
            case NONE ->
                Optional.of(new Running(
                        runningVersion(group, clusterId),
                        Optional.ofNullable(group.topology()).filter(topology -> topology.subtopologies() != null),
                        true));
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED ->
                Optional.of(new Running(runningVersion(group, clusterId), Optional.empty(), false));
            // The group was reset or has expired, so only the stored description of its last version remains. A plugin
            // can only be asked for the one with the same topics.
            case GROUP_ID_NOT_FOUND ->
                Optional.of(new Running(
                        previous.newest(group.groupId())
                                .map(stored -> new TopologyVersion(group.groupId(), joining.epoch(), stored.baseId()))
                                .or(() -> Optional.of(TopologyDescriptionIds.of(clusterId, group.groupId(), joining))),
                        Optional.of(JoinTopologyConverter.asDescribed(joining)),
                        true));
            default -> Optional.empty();
        };
    }

    /**
     * Returns the version that the broker describes, or else the version that members have joined with at this proxy.
     */
    private Optional<TopologyVersion> runningVersion(DescribedGroup group, String clusterId) {
        return TopologyDescriptionIds.of(clusterId, group).or(() -> groups.current(group.groupId()));
    }

    /** Creates a comparison, after asking the broker about the partitions and contents of the new version's topics. */
    private CompletableFuture<VersionComparison> compare(
            TopologyChanges allowed,
            String groupId,
            StreamsGroupHeartbeatRequestData.Topology joining,
            Running running,
            boolean hasSameTopics,
            Call call) {
        return GroupQueries.partitions(call, RequiredTopics.names(joining)).thenCompose(partitions -> {
            Map<String, Integer> leftover = LeftoverTopics.of(joining, partitions, running.settings(joining));
            RequiredTopics required = new RequiredTopics(joining, partitions);
            List<Consequence> obstacles = new ArrayList<>(required.blockers());
            // Whatever their release is, the brokers treat a version with the same topics like the running one.
            required.blockerOfSomeReleases().filter(any -> !hasSameTopics).ifPresent(obstacles::add);
            if (KafkaRelease.mayWaitForMissingPartitions(call.connection())) {
                obstacles.addAll(required.stalls(running.topology().map(PartialTopology::of)));
            }
            return contents.areEmpty(call, leftover)
                    .thenApply(empty -> new VersionComparison(
                            allowed,
                            groupId,
                            joining,
                            running,
                            obstacles,
                            LeftoverTopics.reuse(leftover.keySet(), empty),
                            LeftoverTopics.withoutRecords(partitions, empty)));
        });
    }

    private CompletableFuture<Compared> review(
            VersionComparison comparison,
            RunningVersions members,
            boolean hasSameTopics,
            Optional<StreamsGroupTopologyDescription> after,
            Call call) {
        Optional<TopologyVersion> running = comparison.running().version();
        if (running.isEmpty() || !needsStore(comparison.allowed(), after)) {
            return CompletableFuture.completedFuture(Compared.topicsOf(comparison));
        }
        // Read the description store even if the new version has no description. That description may be missing only
        // because the store was unavailable, and the review must then fail instead of comparing only topics.
        return previous.stored(running.get(), members, hasSameTopics, call)
                .thenCompose(stored -> stored.isEmpty()
                                && after.isPresent()
                                && PreviousDescriptions.asksBroker(comparison.allowed(), members)
                        ? PreviousDescriptions.atBroker(running.get(), call)
                        : CompletableFuture.completedFuture(stored))
                .thenCompose(stored -> after.isEmpty()
                        ? CompletableFuture.completedFuture(Compared.topicsOf(comparison))
                        : predecessors(comparison, stored, members, after.get())
                                .thenCompose(before -> compareDescriptions(comparison, before, after.get(), call)));
    }

    /**
     * Returns the descriptions that a new one is compared with: the stored one, and with {@code allow-safe} those of the
     * other versions that members run. Fails if one of the latter is not stored.
     */
    private CompletableFuture<List<StreamsGroupTopologyDescription>> predecessors(
            VersionComparison comparison,
            Optional<StreamsGroupTopologyDescription> stored,
            RunningVersions members,
            StreamsGroupTopologyDescription after) {
        Set<String> others = new TreeSet<>(members.known());
        others.remove(DescriptionDigest.of(after));
        stored.map(DescriptionDigest::of).ifPresent(others::remove);
        if (others.isEmpty() || comparison.allowed() != TopologyChanges.ALLOW_SAFE) {
            return CompletableFuture.completedFuture(stored.stream().toList());
        }
        return CompletableFuture.supplyAsync(
                () -> Stream.concat(stored.stream(), previous.withDigests(comparison.groupId(), others).stream())
                        .toList(),
                REVIEWS);
    }

    /** Returns the first comparison that rejects the new version, or else the first of all. */
    private CompletableFuture<Compared> compareDescriptions(
            VersionComparison comparison,
            List<StreamsGroupTopologyDescription> before,
            StreamsGroupTopologyDescription after,
            Call call) {
        if (before.isEmpty()) {
            return CompletableFuture.completedFuture(Compared.topicsOf(comparison));
        }
        reserve(COPIES * HeapSize.of(List.of(before, after)), call);
        return CompletableFuture.supplyAsync(
                () -> {
                    List<Compared> all = before.stream()
                            .map(each -> compareDescriptions(comparison, each, after, call))
                            .toList();
                    Optional<Compared> rejection = all.stream()
                            .filter(each -> !each.review().isAllowed())
                            .findFirst();
                    if (rejection.isEmpty()) {
                        all.forEach(each -> warnOfGuesses(comparison.groupId(), each.review()));
                    }
                    return rejection.orElse(all.get(0));
                },
                REVIEWS);
    }

    /** Reserves the heap for a comparison, or fails with an error that makes the client repeat its push. */
    static void reserve(long bytes, Call call) {
        if (!call.tryReserve(bytes)) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(
                    "The proxy has too little memory to compare the descriptions of both versions. Raise its -Xmx.");
        }
    }

    private Compared compareDescriptions(
            VersionComparison comparison,
            StreamsGroupTopologyDescription before,
            StreamsGroupTopologyDescription after,
            Call call) {
        Review review = comparison
                .ofDescriptions(before, after, previous.earlierRuns(comparison.groupId(), after))
                .with(DescriptionVersion.pushed(call.context(), Uuid.ZERO_UUID, after, Instant.now()));
        return new Compared(review, Optional.of(TopologyNames.allTopics(before)));
    }

    private static void warnOfGuesses(String groupId, Review review) {
        review.consequences().stream()
                .filter(each -> each.severity() == Severity.WARNING && each.isGuess())
                .forEach(each -> log.warn(
                        groupId + each.stores(),
                        "A new version of application {} is allowed with a warning. {}. {}",
                        LogText.quoted(groupId),
                        each.title(),
                        each.text()));
    }
}
