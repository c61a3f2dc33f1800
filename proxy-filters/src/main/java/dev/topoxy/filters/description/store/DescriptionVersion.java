package dev.topoxy.filters.description.store;

import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.diff.StoresAndInputs;
import dev.topoxy.plugin.PushContext;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import dev.topoxy.plugin.internal.DescriptionJsonFormat;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * One version of a streams group's topology description, with its origin. A description is either pushed by a member of
 * the group (KIP-1331), or published by a user through Topoxy's API. If an application has no description from either
 * source, its version holds only the topics that Topoxy has observed in the traffic.
 *
 * @param id the TopologyDescriptionId that the description is stored under
 * @param baseId the id of the described topology. It differs from {@code id} if this description has replaced an
 *     earlier description of the same topology. It is {@link Uuid#ZERO_UUID} if the group that pushed the description
 *     no longer exists.
 * @param topologyEpoch the epoch that the description was pushed for; -1 if unknown
 * @param storedAt the time at which this version last became the current one, with millisecond precision
 * @param firstStoredAt the time at which it entered the history
 * @param number see {@link VersionNumbers}; 0 until the version is among those of a {@link GroupDocument} that have run
 * @param deployments the occasions on which it became the current one, oldest first; see {@link DeploymentLog}
 * @param memberId the member that pushed the description, or a member that was running at the time; empty if unknown
 * @param clientId the client id of that member
 * @param principal the principal of that member, as text
 * @param digest the {@link DescriptionDigest} that distinguishes the description from others
 * @param packed the compressed description, as written by {@link DescriptionJsonFormat}; an empty description if the origin
 *     is {@code OBSERVED}
 * @param topics the {@link PartialTopology} of a version that was seen running without a push
 * @param unknown the JSON fields of this version that a later Topoxy release has written, and this release does not
 *     know
 */
public record DescriptionVersion(
        Uuid id,
        Uuid baseId,
        int topologyEpoch,
        Instant storedAt,
        Instant firstStoredAt,
        int number,
        List<StoredDeployment> deployments,
        String memberId,
        String clientId,
        String principal,
        String digest,
        PackedJson packed,
        Origin origin,
        Optional<PackedJson> topics,
        UnknownFields unknown) {

    /** Where the description of a version comes from. */
    public enum Origin {
        PUSHED,
        PUBLISHED,
        /** There is no description. Only the topics were seen. */
        OBSERVED
    }

    private static final int UNKNOWN_EPOCH = -1;

    static final PackedJson NO_DESCRIPTION =
            PackedJson.of("{\"subtopologies\":[],\"globalStores\":[]}".getBytes(StandardCharsets.UTF_8));

    /**
     * The entry that fills the list of pushed versions when a group's clients have pushed nothing. It is needed because
     * earlier Topoxy releases treat a group's stored JSON as damaged if that list is empty.
     */
    static final DescriptionVersion PLACEHOLDER = new DescriptionVersion(
            Uuid.ZERO_UUID,
            Uuid.ZERO_UUID,
            UNKNOWN_EPOCH,
            Instant.EPOCH,
            "",
            "",
            "",
            DescriptionDigest.of(new StreamsGroupTopologyDescription(List.of(), List.of())),
            NO_DESCRIPTION);

    /** Creates a pushed version without unknown fields. */
    public DescriptionVersion(
            Uuid id,
            Uuid baseId,
            int topologyEpoch,
            Instant storedAt,
            String memberId,
            String clientId,
            String principal,
            String digest,
            PackedJson packed) {
        this(
                id,
                baseId,
                topologyEpoch,
                storedAt,
                storedAt,
                VersionNumbers.NONE,
                List.of(),
                memberId,
                clientId,
                principal,
                digest,
                packed,
                Origin.PUSHED,
                Optional.empty(),
                UnknownFields.NONE);
    }

    /** Returns the version for a description that is being pushed. */
    public static DescriptionVersion pushed(
            AuthorizableRequestContext context, Uuid id, StreamsGroupTopologyDescription description, Instant now) {
        Optional<PushContext> push = context instanceof PushContext known ? Optional.of(known) : Optional.empty();
        return new DescriptionVersion(
                id,
                push.map(PushContext::baseId).orElse(id),
                push.map(PushContext::topologyEpoch).orElse(UNKNOWN_EPOCH),
                now.truncatedTo(ChronoUnit.MILLIS),
                push.map(PushContext::memberId).orElse(""),
                context.clientId(),
                context.principal().toString(),
                DescriptionDigest.of(description),
                PackedJson.of(description));
    }

    /**
     * Returns the version for a description that is being published.
     *
     * @param memberId a member that is running; empty if there is none
     */
    public static DescriptionVersion published(
            StreamsGroupTopologyDescription description, String publisher, String memberId, Instant now) {
        String digest = DescriptionDigest.of(description);
        return new DescriptionVersion(
                DescriptionDigest.deriveId(Uuid.ZERO_UUID, digest),
                Uuid.ZERO_UUID,
                UNKNOWN_EPOCH,
                now.truncatedTo(ChronoUnit.MILLIS),
                now.truncatedTo(ChronoUnit.MILLIS),
                VersionNumbers.NONE,
                List.of(),
                memberId,
                "",
                publisher,
                digest,
                PackedJson.of(description),
                Origin.PUBLISHED,
                Optional.empty(),
                UnknownFields.NONE);
    }

    /**
     * Returns the version for a topology that was seen running without a push. The version's id depends on both the
     * topics and the description.
     *
     * @param published the published description that matches the topology, if there is such a description
     * @param memberId a member that is running; empty if there is none
     */
    public static DescriptionVersion observed(
            PartialTopology topology, Optional<DescriptionVersion> published, String memberId, Instant now) {
        String ofTopics = HexFormat.of().formatHex(topology.digest());
        String digest = published.map(DescriptionVersion::digest).orElse(ofTopics);
        return new DescriptionVersion(
                DescriptionDigest.deriveId(Uuid.ZERO_UUID, ofTopics + digest),
                Uuid.ZERO_UUID,
                UNKNOWN_EPOCH,
                now.truncatedTo(ChronoUnit.MILLIS),
                now.truncatedTo(ChronoUnit.MILLIS),
                VersionNumbers.NONE,
                List.of(),
                memberId,
                "",
                published.map(DescriptionVersion::principal).orElse(""),
                digest,
                published.map(DescriptionVersion::packed).orElse(NO_DESCRIPTION),
                published.isPresent() ? Origin.PUBLISHED : Origin.OBSERVED,
                Optional.of(PackedJson.of(topology)),
                UnknownFields.NONE);
    }

    /** Returns a stand-in for a version of which only the times, the number and the deployments were read. */
    static DescriptionVersion standIn(
            Instant storedAt, Instant firstStoredAt, int number, List<StoredDeployment> deployments) {
        return new DescriptionVersion(
                        Uuid.ZERO_UUID, Uuid.ZERO_UUID, UNKNOWN_EPOCH, storedAt, "", "", "", "", NO_DESCRIPTION)
                .withTimes(storedAt, firstStoredAt)
                .withNumber(number)
                .withDeployments(deployments);
    }

    /** Returns whether this version became current again after another one had replaced it. */
    public boolean hasReturned() {
        return firstStoredAt.isBefore(storedAt);
    }

    /** Returns this version with the times, the number, the deployments and the unknown fields of the entry that it replaces. */
    DescriptionVersion replacing(DescriptionVersion earlier) {
        // If more is known of the running version, other stores may turn out to have a past.
        boolean isRevised = !digest.equals(earlier.digest) || !topics.equals(earlier.topics);
        return copy(id, earlier.storedAt, earlier.firstStoredAt, packed, earlier.unknown)
                .with(
                        earlier.number,
                        earlier.deployments.stream()
                                .map(each -> isRevised && each.time().equals(earlier.storedAt)
                                        ? each.withEarlierRuns(Optional.empty())
                                        : each)
                                .toList());
    }

    /** Returns this version as the return of an earlier entry. It keeps that entry's id if the topology is the same. */
    DescriptionVersion asReturnOf(DescriptionVersion earlier) {
        return copy(
                        !hasReturned() && baseId.equals(earlier.baseId) ? earlier.id : id,
                        storedAt,
                        firstStoredAt.isBefore(earlier.firstStoredAt) ? firstStoredAt : earlier.firstStoredAt,
                        earlier.fullerJson(this),
                        unknown.mergedWith(earlier.unknown))
                .with(
                        earlier.number == VersionNumbers.NONE ? number : earlier.number,
                        union(earlier.deployments, deployments));
    }

    /** Returns the deployments of both lists, oldest first. Of two with the same time, that of the first list stays. */
    private static List<StoredDeployment> union(List<StoredDeployment> preferred, List<StoredDeployment> others) {
        Map<Instant, StoredDeployment> byTime = new TreeMap<>();
        Stream.concat(preferred.stream(), others.stream()).forEach(each -> byTime.putIfAbsent(each.time(), each));
        return List.copyOf(byTime.values());
    }

    /** Returns whether both are the same version of a history, perhaps as two proxies have stored it. */
    boolean isSameEntry(DescriptionVersion other) {
        return (origin == Origin.PUSHED || other.origin == Origin.PUSHED)
                ? origin == other.origin && digest.equals(other.digest)
                : id.equals(other.id) || firstStoredAt.equals(other.firstStoredAt);
    }

    boolean wasDeployedAt(Instant time) {
        return deploymentAt(time).isPresent();
    }

    Optional<StoredDeployment> deploymentAt(Instant time) {
        return deployments.stream().filter(each -> each.time().equals(time)).findFirst();
    }

    /** Returns this version with a further deployment, which replaces one with the same time. */
    DescriptionVersion with(StoredDeployment deployment) {
        return withDeployments(union(List.of(deployment), deployments));
    }

    DescriptionVersion withNumber(int newNumber) {
        return with(newNumber, deployments);
    }

    DescriptionVersion withDeployments(List<StoredDeployment> newDeployments) {
        return with(number, newDeployments);
    }

    private DescriptionVersion with(int newNumber, List<StoredDeployment> newDeployments) {
        return new DescriptionVersion(
                id,
                baseId,
                topologyEpoch,
                storedAt,
                firstStoredAt,
                newNumber,
                List.copyOf(newDeployments),
                memberId,
                clientId,
                principal,
                digest,
                packed,
                origin,
                topics,
                unknown);
    }

    DescriptionVersion withTimes(Instant newStoredAt, Instant newFirstStoredAt) {
        return copy(id, newStoredAt, newFirstStoredAt, packed, unknown);
    }

    private DescriptionVersion copy(
            Uuid newId, Instant newStoredAt, Instant newFirstStoredAt, PackedJson json, UnknownFields fields) {
        return new DescriptionVersion(
                newId,
                baseId,
                topologyEpoch,
                newStoredAt,
                newFirstStoredAt,
                number,
                deployments,
                memberId,
                clientId,
                principal,
                digest,
                json,
                origin,
                topics,
                fields);
    }

    boolean isPlaceholder() {
        return id.equals(Uuid.ZERO_UUID) && digest.equals(PLACEHOLDER.digest);
    }

    /**
     * Unpacks the topics of a version that was seen running without a push. Returns empty for any other version, or if
     * the stored topics are damaged.
     */
    public Optional<PartialTopology> partialTopology() {
        return topics.flatMap(PackedJson::partialTopology);
    }

    /** Returns whether this entry comes from the same push as the other one, or from a later return of it. */
    boolean covers(DescriptionVersion other) {
        return digest.equals(other.digest)
                && (storedAt.equals(other.storedAt) || (hasReturned() && storedAt.isAfter(other.storedAt)));
    }

    /**
     * Returns this version with the ids and the epoch of another push of the same description. Keeps the time and the
     * member of the first push.
     */
    DescriptionVersion withIdsOf(DescriptionVersion other) {
        return new DescriptionVersion(
                other.id,
                other.baseId,
                other.topologyEpoch,
                storedAt,
                firstStoredAt,
                number,
                deployments,
                memberId,
                clientId,
                principal,
                digest,
                fullerJson(other),
                origin,
                topics,
                unknown);
    }

    /** Prefers this version's JSON if it is longer and intact, because it then has fields of a later release. */
    private PackedJson fullerJson(DescriptionVersion other) {
        return packed.jsonBytes() > other.packed.jsonBytes() && isIntact() ? packed : other.packed;
    }

    private boolean isIntact() {
        try {
            var unused = unpack();
            return true;
        } catch (DamagedDocumentException e) {
            return false;
        }
    }

    /**
     * Returns this version with ids that match no topology, for a group that no longer exists. Every release of Topoxy
     * then keeps the version in the history, but does not serve it to a new group with the same topics.
     */
    DescriptionVersion retired() {
        Uuid ownId = id.equals(baseId) ? DescriptionDigest.deriveId(baseId, digest) : id;
        return new DescriptionVersion(
                ownId,
                Uuid.ZERO_UUID,
                topologyEpoch,
                storedAt,
                firstStoredAt,
                number,
                deployments,
                memberId,
                clientId,
                principal,
                digest,
                packed,
                origin,
                topics,
                unknown);
    }

    /**
     * Decompresses and parses the description. The result takes many times more heap than the compressed form.
     *
     * @throws IllegalStateException if the description was altered after it was stored
     * @throws TopologyDescriptionTooLargeException if the description takes more heap than the proxy can spare
     */
    public StreamsGroupTopologyDescription description() {
        try {
            return unpack();
        } catch (DamagedDocumentException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the stores and inputs of this version. They are unknown if it is damaged, or too large for this proxy. */
    StoresAndInputs storesAndInputs(String groupId) {
        Optional<StreamsGroupTopologyDescription> description;
        try {
            description = origin == Origin.OBSERVED ? Optional.empty() : Optional.of(unpack());
        } catch (DamagedDocumentException | TopologyDescriptionTooLargeException e) {
            description = Optional.empty();
        }
        return StoresAndInputs.of(groupId, description, partialTopology());
    }

    /** Like {@link #description}, but throws a checked exception if the description was altered. */
    StreamsGroupTopologyDescription unpack() throws DamagedDocumentException {
        StreamsGroupTopologyDescription description = packed.description();
        if (!digest.equals(DescriptionDigest.of(description))) {
            throw new DamagedDocumentException("the digest does not match the description");
        }
        return description;
    }

    /** Compares the descriptions by their digests, so the order of the elements in a description does not matter. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DescriptionVersion version
                && id.equals(version.id)
                && baseId.equals(version.baseId)
                && topologyEpoch == version.topologyEpoch
                && storedAt.equals(version.storedAt)
                && memberId.equals(version.memberId)
                && clientId.equals(version.clientId)
                && principal.equals(version.principal)
                && digest.equals(version.digest)
                && topics.equals(version.topics);
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, baseId, topologyEpoch, storedAt, memberId, clientId, principal, digest);
    }
}
