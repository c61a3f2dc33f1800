package dev.topoxy.filters.description.store;

import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.DescriptionJson;
import dev.topoxy.plugin.PushContext;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * One description of a group, with the member that pushed it.
 *
 * @param id the TopologyDescriptionId that the description is stored under
 * @param baseId the id of the described topology; differs from {@code id} if a restarted group replaced another
 *     description of that topology. {@link Uuid#ZERO_UUID} if the group that pushed it has ended.
 * @param topologyEpoch the epoch that the description was pushed for; -1 if unknown
 * @param storedAt the time of the first push, with millisecond precision
 * @param memberId the member that pushed the description; empty if unknown
 * @param clientId the client id of that member
 * @param principal the principal of that member, as text
 * @param digest the {@link DescriptionDigest} that distinguishes the description from others
 * @param packed the pushed description, as written by {@link DescriptionJson}
 * @param unknown what a later release has stored about this version
 */
public record DescriptionVersion(
        Uuid id,
        Uuid baseId,
        int topologyEpoch,
        Instant storedAt,
        String memberId,
        String clientId,
        String principal,
        String digest,
        PackedJson packed,
        UnknownFields unknown) {

    private static final int UNKNOWN_EPOCH = -1;

    /** Creates a version without unknown fields. */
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
        this(id, baseId, topologyEpoch, storedAt, memberId, clientId, principal, digest, packed, UnknownFields.NONE);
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

    /** Returns whether both versions come from the same push, even if their ids differ. */
    boolean isSameAs(DescriptionVersion other) {
        return digest.equals(other.digest) && storedAt.equals(other.storedAt);
    }

    /**
     * Returns this version with the ids and the epoch of another push of the same description. Keeps the time and the
     * member of the first push.
     */
    DescriptionVersion withIdsOf(DescriptionVersion other) {
        // A longer description has fields of a later release, unless it is damaged.
        boolean hasMore = packed.jsonBytes() > other.packed.jsonBytes() && isIntact();
        return new DescriptionVersion(
                other.id,
                other.baseId,
                other.topologyEpoch,
                storedAt,
                memberId,
                clientId,
                principal,
                digest,
                hasMore ? packed : other.packed,
                unknown);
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
     * Returns this version with ids that no topology has. Every release therefore keeps it in the history, but does not
     * serve it to a new group with the same topics.
     */
    DescriptionVersion retired() {
        Uuid ownId = id.equals(baseId) ? DescriptionDigest.deriveId(baseId, digest) : id;
        return new DescriptionVersion(
                ownId, Uuid.ZERO_UUID, topologyEpoch, storedAt, memberId, clientId, principal, digest, packed, unknown);
    }

    /**
     * Unpacks the description, which takes many times more heap than its packed form.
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

    /** Like {@link #description}, but throws a checked exception if the description was altered. */
    StreamsGroupTopologyDescription unpack() throws DamagedDocumentException {
        StreamsGroupTopologyDescription description = packed.description();
        if (!digest.equals(DescriptionDigest.of(description))) {
            throw new DamagedDocumentException("the digest does not match the description");
        }
        return description;
    }

    /** Compares descriptions by digest, which does not depend on the order of their elements. */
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
                && digest.equals(version.digest);
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, baseId, topologyEpoch, storedAt, memberId, clientId, principal, digest);
    }
}
