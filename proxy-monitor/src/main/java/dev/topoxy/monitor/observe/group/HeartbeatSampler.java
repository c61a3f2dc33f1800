package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.filter.MessageObserver;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Samples the heartbeats of the classic, consumer or share protocol on one connection, and tells a listener that the
 * sending member is alive. To save work, heartbeats are not decoded for a configured interval after the broker has
 * accepted a sampled heartbeat.
 */
public final class HeartbeatSampler {
    /** The APIs that this class can observe. */
    public static final List<ApiKeys> APIS =
            List.of(ApiKeys.HEARTBEAT, ApiKeys.CONSUMER_GROUP_HEARTBEAT, ApiKeys.SHARE_GROUP_HEARTBEAT);

    /** What the heartbeats of all protocols have in common. */
    private record Heartbeat(Protocol protocol, String groupId, String memberId, int epoch, boolean isAccepted) {}

    private final ConnectionId connection;

    private final Duration interval;
    private final LongSupplier nanoTime;
    private final Consumer<MemberEvent> listener;
    private long dueNanos;

    /** Creates the sampler of one API on one connection. */
    public HeartbeatSampler(
            ConnectionId connection, Duration interval, LongSupplier nanoTime, Consumer<MemberEvent> listener) {
        this.connection = connection;
        this.interval = interval;
        this.nanoTime = nanoTime;
        this.listener = listener;
        this.dueNanos = nanoTime.getAsLong();
    }

    /**
     * Returns the observer that feeds this sampler.
     *
     * @param isNeeded returns whether the listener has any use for the events of this connection
     */
    public Observer observer(ApiKeys api, BooleanSupplier isNeeded) {
        BooleanSupplier isDue = () -> nanoTime.getAsLong() - dueNanos >= 0 && isNeeded.getAsBoolean();
        return MessageObserver.of(api, isDue, this::observe);
    }

    private void observe(ApiMessage request, ApiMessage response, AuthorizableRequestContext client) {
        Heartbeat heartbeat = read(request, response);
        if (heartbeat.isAccepted && !heartbeat.memberId.isEmpty()) {
            dueNanos = nanoTime.getAsLong() + interval.toNanos();
            Origin origin = new Origin(
                    heartbeat.groupId, heartbeat.memberId, heartbeat.protocol, connection, Client.of(client));
            listener.accept(MemberEvent.Accepted.alive(origin, heartbeat.epoch));
        }
    }

    private static Heartbeat read(ApiMessage request, ApiMessage response) {
        if (request instanceof HeartbeatRequestData sent) {
            // The coordinator validates the member before it returns REBALANCE_IN_PROGRESS, so that error proves
            // membership.
            Errors error = Errors.forCode(((HeartbeatResponseData) response).errorCode());
            boolean isMember = error == Errors.NONE || error == Errors.REBALANCE_IN_PROGRESS;
            return new Heartbeat(Protocol.CLASSIC, sent.groupId(), sent.memberId(), sent.generationId(), isMember);
        }
        if (request instanceof ConsumerGroupHeartbeatRequestData sent) {
            short error = ((ConsumerGroupHeartbeatResponseData) response).errorCode();
            return withEpoch(Protocol.CONSUMER, sent.groupId(), sent.memberId(), sent.memberEpoch(), error);
        }
        ShareGroupHeartbeatRequestData sent = (ShareGroupHeartbeatRequestData) request;
        short error = ((ShareGroupHeartbeatResponseData) response).errorCode();
        return withEpoch(Protocol.SHARE, sent.groupId(), sent.memberId(), sent.memberEpoch(), error);
    }

    private static Heartbeat withEpoch(Protocol protocol, String groupId, String memberId, int epoch, short error) {
        return new Heartbeat(protocol, groupId, memberId, epoch, epoch >= 0 && error == Errors.NONE.code());
    }
}
