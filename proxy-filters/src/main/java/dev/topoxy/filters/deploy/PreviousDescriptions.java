package dev.topoxy.filters.deploy;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.group.GroupQueries;
import dev.topoxy.filters.group.RunningVersions;
import dev.topoxy.filters.topology.DescriptionCodec;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyDescriptionIds;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.filters.topology.diff.EarlierRuns;
import dev.topoxy.filters.topology.diff.StoresAndInputs;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Finds the descriptions of the versions that an application runs or has run: in the description store, or else in the
 * broker's own plugin. It decides whether a stored description can stand for the group's members, and fails with
 * {@link ReviewUnavailableException} if a review needs a description that it cannot get now.
 */
final class PreviousDescriptions {

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(PreviousDescriptions.class), Duration.ofMinutes(1));

    private final TopologyDescriptionFilters descriptions;
    private final TopologyDescriptionService service;

    PreviousDescriptions(TopologyDescriptionFilters descriptions) {
        this.descriptions = descriptions;
        this.service = descriptions.service();
    }

    /** Returns whether the store has not been read yet, or the plugin has not started. */
    boolean isStoreLoading() {
        return !service.isLoaded();
    }

    /** Fails if the store would reject a description, so that the next version could not be compared with it. */
    void requireStorable(StreamsGroupTopologyDescription description) {
        service.history().flatMap(history -> history.sizeProblem(description)).ifPresent(problem -> {
            throw new TopologyDescriptionTooLargeException(problem);
        });
    }

    /**
     * Fails if the plugin may return an earlier version than the one that ran last. The configuration rules that out for
     * {@code allow-safe}, unless the plugin's class only appeared after the start.
     */
    void requireLatestVersions(String groupId) {
        if (!service.kind().followsVersions(RefreshMode.AUTO)) {
            log.warn(
                    "kind",
                    "Cannot review application {}: allow-safe needs a plugin that extends TopologyDescriptionStore.",
                    LogText.quoted(groupId));
            throw new ReviewUnavailableException(WaitReason.DESCRIPTION_STORE);
        }
    }

    /**
     * Returns whether the plugin keeps the first description of a topology, and may be unable to read it. A review then
     * never waits for the plugin.
     */
    private boolean isStoreOptional() {
        return service.kind() == PluginKind.KIP_1331 && !descriptions.followsVersions();
    }

    /**
     * Returns whether a review may take a stored description for that of the group's members. If only the first
     * description of some topics is kept, it may be outdated. Members of an unknown version may then run the same
     * version as an instance with their topics, and a comparison could reject the only version that runs.
     */
    private boolean standsForMembers(String storedDigest, RunningVersions members, boolean hasSameTopics) {
        if (descriptions.followsVersions() || members.includes(storedDigest)) {
            return true;
        }
        boolean mayRunAlready = hasSameTopics && !members.unknownMembers().isEmpty();
        return !isStoreOptional() && !mayRunAlready;
    }

    /** Returns whether the description store may have a description to compare a joining instance with. */
    CompletableFuture<Boolean> mayHaveDescription(
            String groupId, StreamsGroupHeartbeatRequestData.Topology joining, Call call) {
        if (isStoreOptional() || !service.remembers(groupId)) {
            return CompletableFuture.completedFuture(false);
        }
        // A description that is missing from the history may still exist, because the history may be a copy that lags
        // behind the plugin.
        if (service.history().filter(history -> !history.isLoaded()).isPresent()
                || newest(groupId).isPresent()) {
            return CompletableFuture.completedFuture(true);
        }
        return GroupQueries.describe(call, groupId).thenCompose(group -> switch (Errors.forCode(group.errorCode())) {
            case NONE, TOPIC_AUTHORIZATION_FAILED ->
                readDigest(groupId, joining, call).handle((digest, failure) -> failure == null && digest.isPresent());
            case GROUP_ID_NOT_FOUND, GROUP_AUTHORIZATION_FAILED, INVALID_GROUP_ID ->
                CompletableFuture.completedFuture(false);
            default -> CompletableFuture.completedFuture(true);
        });
    }

    /**
     * Returns the digest of the description that is stored for the topics of a join. The future completes on the event
     * loop. It fails if the description store does not work.
     *
     * @param digest the digest of the joining instance
     */
    CompletableFuture<Optional<String>> storedDigest(
            TopologyChanges allowed,
            String groupId,
            StreamsGroupHeartbeatRequestData.Topology joining,
            String digest,
            RunningVersions members,
            Call call) {
        return readDigest(groupId, joining, call)
                .handle(this::requireStore)
                .thenApply(found ->
                        found.filter(stored -> stored.equals(digest) || standsForMembers(stored, members, true)))
                .thenCompose(stored -> stored.isPresent() || !asksBroker(allowed, members)
                        ? CompletableFuture.completedFuture(stored)
                        : call.connection()
                                .clusterId()
                                .thenCompose(clusterId ->
                                        atBroker(TopologyDescriptionIds.of(clusterId, groupId, joining), call))
                                .thenApply(found -> found.map(DescriptionDigest::of)));
    }

    /**
     * Returns the stored description of the running version, if it stands for the group's members. The future completes on
     * the event loop. It fails if the description store does not work.
     *
     * @param hasSameTopics whether the new version has the topics of the running one
     */
    CompletableFuture<Optional<StreamsGroupTopologyDescription>> stored(
            TopologyVersion running, RunningVersions members, boolean hasSameTopics, Call call) {
        return call.onEventLoop(service.getTopology(call.context(), running))
                .handle(this::requireStore)
                .thenApply(found ->
                        found.filter(stored -> standsForMembers(DescriptionDigest.of(stored), members, hasSameTopics)));
    }

    /**
     * Returns whether a broker's own plugin may stand in for a store that lacks the previous version. That plugin has the
     * first version with these topics, so it is of no use if members are known to run a version that they will push.
     */
    static boolean asksBroker(TopologyChanges allowed, RunningVersions members) {
        return allowed == TopologyChanges.ALLOW_SAFE && members.known().isEmpty();
    }

    /** Returns the description that the broker's own plugin has of a topology. Call this on the event loop. */
    static CompletableFuture<Optional<StreamsGroupTopologyDescription>> atBroker(TopologyVersion topology, Call call) {
        return GroupQueries.describeWithDescription(call, topology.groupId())
                .thenApply(GroupQueries::requireAnswer)
                .thenApply(PreviousDescriptions::requireBrokerPlugin)
                .thenCombine(
                        call.connection().clusterId(),
                        (group, clusterId) -> Optional.ofNullable(group.topologyDescription())
                                .filter(any -> TopologyDescriptionIds.of(clusterId, group)
                                        .equals(Optional.of(topology)))
                                .map(DescriptionCodec::decode));
    }

    /** Fails if the broker's plugin has failed, which would read like a plugin without a description. */
    private static DescribedGroup requireBrokerPlugin(DescribedGroup group) {
        if (group.topologyDescriptionStatus() == StreamsGroupDescribeResponse.TOPOLOGY_DESCRIPTION_STATUS_ERROR) {
            log.warn(
                    group.groupId(),
                    "Cannot review application {}: the brokers' plugin has failed to read its topology. See their log.",
                    LogText.quoted(group.groupId()));
            throw new ReviewUnavailableException(WaitReason.DESCRIPTION_STORE);
        }
        return group;
    }

    /** Returns the result of a read. A failed read makes the review unavailable, unless the store is optional. */
    private <T> Optional<T> requireStore(Optional<T> stored, @Nullable Throwable failure) {
        if (failure != null && !isStoreOptional()) {
            throw new ReviewUnavailableException(WaitReason.DESCRIPTION_STORE);
        }
        return failure == null ? stored : Optional.empty();
    }

    private CompletableFuture<Optional<String>> readDigest(
            String groupId, StreamsGroupHeartbeatRequestData.Topology joining, Call call) {
        return call.connection()
                .clusterId()
                .thenCompose(clusterId -> call.onEventLoop(
                        service.storedDigest(call.context(), TopologyDescriptionIds.of(clusterId, groupId, joining))));
    }

    Optional<String> newestDigest(String groupId) {
        return newest(groupId).map(GroupSummary::digest);
    }

    /** Returns the version that was stored last, unless it has been removed. */
    Optional<GroupSummary> newest(String groupId) {
        return service.history().flatMap(history -> history.summary(groupId)).filter(GroupSummary::hasCurrent);
    }

    /** Returns the descriptions with these digests, and fails if one is not stored. Blocks while the store reads them. */
    List<StreamsGroupTopologyDescription> withDigests(String groupId, Set<String> digests) {
        List<DescriptionVersion> history = pushed(document(groupId));
        return digests.stream().map(digest -> find(digest, history)).toList();
    }

    private static StreamsGroupTopologyDescription find(String digest, List<DescriptionVersion> history) {
        return history.stream()
                .filter(version -> version.digest().equals(digest))
                .findFirst()
                .orElseThrow(() -> new ReviewUnavailableException(WaitReason.RUNNING_DESCRIPTION))
                .description();
    }

    /**
     * Returns what has run before a new version. Blocks while the store reads the group's history. If that fails, so does
     * a comparison that needs the earlier versions.
     */
    EarlierRuns earlierRuns(String groupId, StreamsGroupTopologyDescription next) {
        String digest = DescriptionDigest.of(next);
        Optional<GroupDocument> document;
        try {
            document = document(groupId);
        } catch (ReviewUnavailableException e) {
            Iterable<StoresAndInputs> unknown = () -> {
                throw e;
            };
            return new EarlierRuns(false, unknown, Set.of());
        }
        return EarlierRuns.of(
                pushed(document).stream().map(DescriptionVersion::digest).anyMatch(digest::equals),
                document.map(GroupDocument::allVersions).orElse(List.of()),
                version -> StoresAndInputs.of(
                        groupId,
                        version.digest().equals(digest) ? Optional.of(next) : ifReadable(groupId, version),
                        version.partialTopology()));
    }

    /** An earlier description that is damaged, or too large for this proxy, must not hold up all later versions. */
    private static Optional<StreamsGroupTopologyDescription> ifReadable(String groupId, DescriptionVersion version) {
        try {
            return version.origin() == Origin.OBSERVED ? Optional.empty() : Optional.of(version.description());
        } catch (IllegalStateException | TopologyDescriptionTooLargeException e) {
            log.warn(groupId, "Cannot read an earlier topology of group {}", LogText.quoted(groupId), e);
            return Optional.empty();
        }
    }

    private static List<DescriptionVersion> pushed(Optional<GroupDocument> document) {
        return document.map(GroupDocument::versions).orElse(List.of());
    }

    /** Returns the group's history, if it is known. Blocks while the store reads it. */
    private Optional<GroupDocument> document(String groupId) {
        try {
            return service.history().flatMap(history -> history.document(groupId));
        } catch (RuntimeException e) {
            log.warn(groupId, "Cannot read the earlier topologies of group {}", LogText.quoted(groupId), e);
            throw new ReviewUnavailableException(WaitReason.DESCRIPTION_STORE);
        }
    }
}
