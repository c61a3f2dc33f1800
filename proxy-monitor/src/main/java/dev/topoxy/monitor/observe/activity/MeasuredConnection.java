package dev.topoxy.monitor.observe.activity;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.Failure;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the requests of one client connection are timed. As soon as the application of the client is known,
 * it creates the connection's {@link ConnectionMeter} and registers that with the {@link ActivityTracker}.
 */
final class MeasuredConnection {

    /** Whose time a meter measures, and at which broker. */
    record Owner(String groupId, String clientId, Failure.Source source, Optional<Broker> broker) {}

    private final ActivityTracker tracker;
    private final ClientConnection connection;
    private final ClientAttribution.Link link;

    private @Nullable ConnectionMeter meter;
    private @Nullable Owner owner;
    private boolean closed;

    MeasuredConnection(ActivityTracker tracker, ClientConnection connection, ClientAttribution.Link link) {
        this.tracker = tracker;
        this.connection = connection;
        this.link = link;
    }

    /** Returns whether to measure a request that starts. Allocates nothing, unless the owner has changed. */
    boolean measures(RequestKind kind) {
        String groupId = link.groupId();
        ClientRole role = link.role();
        // Outside of Kafka Streams, a producer with the name of a consumer may be part of another program.
        if (groupId == null
                || closed
                || role == ClientRole.ADMIN
                || (kind == RequestKind.PRODUCE && role != ClientRole.PRODUCER)) {
            return false;
        }
        if (meter == null) {
            meter = new ConnectionMeter(now());
        }
        if (owner == null || !owner.groupId.equals(groupId) || !owner.broker.equals(connection.broker())) {
            owner = new Owner(groupId, connection.client().id(), link.source(), connection.broker());
            tracker.opened(meter, owner);
        }
        return meter.hasRoom();
    }

    /** Returns the meter for a request that it {@link #measures}. */
    ConnectionMeter meter() {
        return Objects.requireNonNull(meter);
    }

    long now() {
        return tracker.nanoTime();
    }

    void close() {
        if (!closed && meter != null) {
            tracker.closed(meter);
        }
        closed = true;
    }
}
