package dev.topoxy.filters.telemetry;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.telemetry.PushedMetrics.Sender;
import dev.topoxy.filters.topology.Digest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The clients whose heartbeats a coordinator has recently accepted, at this proxy or another one. Clients push their
 * metrics to any broker, and only the coordinator knows the members, so the broker of a push cannot verify it.
 *
 * <p>Each client is stored as a fingerprint of its group, member id, user and client id. Its address is left out,
 * because a load balancer may use a different one for each connection. Thread-safe.
 */
public final class VerifiedClients {

    /** Upper limit for the time between two heartbeats. */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    /** Heartbeats are sampled, shared and needed only once per interval. */
    private static final int INTERVALS_TO_EXPIRY = 3;

    private static final int BYTES_PER_FINGERPRINT = 24;

    private final BoundedMap<Long, Boolean> here;
    private final BoundedMap<Long, Boolean> elsewhere;

    VerifiedClients(Duration interval, HeapShare share, LongSupplier nanoTime) {
        Duration expiry = MAX_SILENCE.plus(interval.multipliedBy(INTERVALS_TO_EXPIRY));
        here = new BoundedMap<>(share, (fingerprint, value) -> BYTES_PER_FINGERPRINT, expiry, nanoTime);
        elsewhere = new BoundedMap<>(share, (fingerprint, value) -> BYTES_PER_FINGERPRINT, expiry, nanoTime);
    }

    /**
     * Adds the sender of a heartbeat. For a stream thread, also adds the admin client that reports for its process.
     * Returns false if the response does not show that the sender is a member.
     */
    boolean tryVerify(ApiMessage request, ApiMessage response, AuthorizableRequestContext client) {
        Optional<Sender> accepted = acceptedMember(request, response);
        accepted.ifPresent(member -> {
            String user = client.principal().getName();
            add(here, fingerprint(member, user, client.clientId()));
            ProcessMetrics.adminClientId(client.clientId())
                    .ifPresent(admin -> add(here, fingerprint(new Sender(member.groupId(), ""), user, admin)));
        });
        return accepted.isPresent();
    }

    private static Optional<Sender> acceptedMember(ApiMessage request, ApiMessage response) {
        if (request instanceof HeartbeatRequestData sent && response instanceof HeartbeatResponseData result) {
            // Coordinators check the member before they report a rebalance.
            Errors error = Errors.forCode(result.errorCode());
            boolean isMember = error == Errors.NONE || error == Errors.REBALANCE_IN_PROGRESS;
            return memberIf(isMember, sent.groupId(), sent.memberId());
        }
        if (request instanceof ConsumerGroupHeartbeatRequestData sent
                && response instanceof ConsumerGroupHeartbeatResponseData result) {
            return memberIf(staysMember(sent.memberEpoch(), result.errorCode()), sent.groupId(), sent.memberId());
        }
        if (request instanceof StreamsGroupHeartbeatRequestData sent
                && response instanceof StreamsGroupHeartbeatResponseData result) {
            return memberIf(staysMember(sent.memberEpoch(), result.errorCode()), sent.groupId(), sent.memberId());
        }
        if (request instanceof ShareGroupHeartbeatRequestData sent
                && response instanceof ShareGroupHeartbeatResponseData result) {
            return memberIf(staysMember(sent.memberEpoch(), result.errorCode()), sent.groupId(), sent.memberId());
        }
        return Optional.empty();
    }

    private static boolean staysMember(int memberEpoch, short errorCode) {
        return memberEpoch >= 0 && errorCode == Errors.NONE.code();
    }

    private static Optional<Sender> memberIf(boolean isAccepted, String groupId, String memberId) {
        return isAccepted && !memberId.isEmpty() ? Optional.of(new Sender(groupId, memberId)) : Optional.empty();
    }

    /** Returns whether the client is the member or process that its report names. */
    boolean contains(Sender sender, AuthorizableRequestContext client) {
        long fingerprint = fingerprint(sender, client.principal().getName(), client.clientId());
        return here.get(fingerprint) != null || elsewhere.get(fingerprint) != null;
    }

    /** Returns the fingerprints of the clients that this proxy has verified. */
    public List<Long> fingerprints() {
        return here.entries().stream().map(Map.Entry::getKey).toList();
    }

    /** Adds one of the {@link #fingerprints} of another proxy. */
    public void addFromOtherProxy(long fingerprint) {
        add(elsewhere, fingerprint);
    }

    private static void add(BoundedMap<Long, Boolean> clients, long fingerprint) {
        Boolean unused = clients.compute(fingerprint, known -> true);
    }

    private static long fingerprint(Sender sender, String user, String clientId) {
        Digest digest = new Digest().add(sender.groupId()).add(sender.memberId());
        return ByteBuffer.wrap(digest.add(user).add(clientId).finish()).getLong();
    }
}
