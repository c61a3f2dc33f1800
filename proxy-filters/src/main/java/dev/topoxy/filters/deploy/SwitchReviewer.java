package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.classic.ClassicGroupDescription;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyMatch;
import dev.topoxy.filters.topology.diff.ChangeRule;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.LeftoverTopics;
import dev.topoxy.filters.topology.diff.RequiredTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reviews whether an application may switch from the classic group protocol to the streams protocol. The reviewer
 * collects what is known about the running version's topology, and passes it to a {@link ProtocolSwitchComparison}.
 *
 * <p>The running members may never have used this proxy, so the reviewer asks the broker for their assignments. The
 * group's stored topology history can add the changelog topics, and a topology description that a user has published.
 * The history is only used if it matches the assignments.
 */
final class SwitchReviewer {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(SwitchReviewer.class), Duration.ofMinutes(1));

    /**
     * The heap that a comparison needs, as a multiple of the size of the new description. The running version's
     * description is assumed to be about as large.
     */
    private static final int COPIES = 4;

    private final TopologyDescriptionService service;
    private final TopicContents contents;
    private final Executor blocking;

    SwitchReviewer(TopologyDescriptionService service, TopicContents contents, Executor blocking) {
        this.contents = contents;
        this.service = service;
        this.blocking = blocking;
    }

    /**
     * Reviews a new version that uses the streams protocol.
     *
     * @return a future that completes on the event loop. Its value is empty while the group rebalances, because the
     *     broker does not return assignments during a rebalance.
     */
    CompletableFuture<Optional<ReviewDecision>> review(
            TopologyChanges allowed,
            DescribedGroup group,
            Topology joining,
            Optional<StreamsGroupTopologyDescription> description,
            Call call) {
        String groupId = group.groupId();
        Optional<ClassicGroupDescription> stable = ClassicGroupDescription.of(group);
        if (stable.filter(members -> members.kind() != GroupKind.STREAMS).isPresent()) {
            Review review = Review.ofSwitch(allowed, groupId, List.of(ChangeRule.OTHER_CONSUMERS.of()));
            return toDecision(review, allowed, Set.of(), call);
        }
        Optional<PartialTopology> assigned = stable.map(members -> members.layout(Optional.empty(), Instant.now()))
                .filter(ClassicLayout::complete)
                .map(layout -> layout.topology(groupId));
        if (assigned.isEmpty() && !group.members().isEmpty()) {
            log.log(
                    Level.INFO,
                    groupId,
                    "The switch of application {} to the streams protocol is not reviewed yet, because its classic"
                            + " members rebalance or have no tasks. New instances wait until these have tasks or have"
                            + " left.",
                    LogText.quoted(groupId));
            return CompletableFuture.completedFuture(Optional.empty());
        }
        description.ifPresent(pushed -> ChangeReviewer.reserve(COPIES * HeapSize.of(pushed), call));
        return call.onEventLoop(CompletableFuture.supplyAsync(
                        () -> ChangeReviewer.needsStore(allowed, description)
                                ? running(groupId, assigned, description.isPresent())
                                : new ProtocolSwitchComparison.Running(assigned, Optional.empty()),
                        blocking))
                .thenCompose(running -> compare(groupId, running, joining, description, call)
                        .thenApply(consequences -> Review.ofSwitch(allowed, groupId, consequences))
                        .thenApply(review -> description
                                .filter(any -> running.description().isPresent())
                                .map(pushed -> review.with(DescriptionVersion.pushed(
                                        call.context(), Uuid.ZERO_UUID, pushed, Instant.now())))
                                .orElse(review))
                        .thenCompose(review -> toDecision(review, allowed, running.topicNames(), call)));
    }

    /** Returns what is known about the running version. Blocks while the store reads the group's history. */
    private ProtocolSwitchComparison.Running running(
            String groupId, Optional<PartialTopology> assigned, boolean withDescription) {
        try {
            Optional<DescriptionVersion> stored = service.history()
                    .filter(history -> history.remembers(groupId))
                    .flatMap(history -> history.document(groupId))
                    .flatMap(document -> document.observed().newest());
            Optional<PartialTopology> seen = stored.flatMap(DescriptionVersion::partialTopology)
                    .filter(topics -> topics.classic()
                            && assigned.stream().allMatch(now -> PartialTopologies.mayBeSame(now, topics)));
            if (seen.isPresent()) {
                PartialTopology topics = assigned.map(now -> PartialTopologies.merge(now, seen.get()))
                        .orElse(seen.get());
                return new ProtocolSwitchComparison.Running(
                        Optional.of(topics),
                        stored.filter(version ->
                                        withDescription && version.origin() == DescriptionVersion.Origin.PUBLISHED)
                                .map(version -> TopologyMatch.withMatchedTopics(version.description(), topics)));
            }
        } catch (RuntimeException e) {
            log.warn(
                    groupId,
                    "Cannot read the topology of group {}. Its new version waits.",
                    LogText.quoted(groupId),
                    e);
            throw new ReviewUnavailableException(WaitReason.DESCRIPTION_STORE);
        }
        return new ProtocolSwitchComparison.Running(assigned, Optional.empty());
    }

    private CompletableFuture<List<Consequence>> compare(
            String groupId,
            ProtocolSwitchComparison.Running running,
            Topology joining,
            Optional<StreamsGroupTopologyDescription> after,
            Call call) {
        boolean mayStall = KafkaRelease.mayWaitForMissingPartitions(call.connection());
        return GroupQueries.partitions(call, RequiredTopics.names(joining)).thenCompose(partitions -> {
            ProtocolSwitchComparison comparison = new ProtocolSwitchComparison(groupId, running, joining, partitions);
            Map<String, Integer> leftover = LeftoverTopics.of(joining, partitions, comparison.settings());
            return contents.areEmpty(call, leftover)
                    .thenApplyAsync(empty ->
                            comparison.consequences(after, LeftoverTopics.reuse(leftover.keySet(), empty), mayStall));
        });
    }

    /**
     * Turns a review into a decision. Also checks whether the client may describe the given topics, because the message
     * of a rejection can name them.
     */
    private static CompletableFuture<Optional<ReviewDecision>> toDecision(
            Review review, TopologyChanges allowed, Set<String> topics, Call call) {
        return GroupQueries.deniedTopics(call, review.isAllowed() ? Set.of() : topics)
                .thenApply(denied ->
                        Optional.of(new ReviewDecision(review, allowed, Optional.empty(), false, denied.isEmpty())));
    }
}
