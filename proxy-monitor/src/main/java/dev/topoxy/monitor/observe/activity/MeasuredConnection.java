package dev.topoxy.monitor.observe.activity;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.Failure;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the requests of one client connection are timed. Timing starts as soon as the client's application is
 * known. This class then creates a {@link ConnectionMeter}, and registers the meter with the {@link ActivityTracker}.
 */
final class MeasuredConnection {

    private static final Pattern PRODUCER = Pattern.compile("(-\\d{1,9}_\\d{1,9})?-producer$");

    /**
     * The application, thread and broker of a measured connection.
     *
     * @param consumerId the client id of the thread's consumer, even if the connection belongs to the thread's producer
     */
    record Owner(String groupId, String consumerId, Failure.Source source, Optional<Broker> broker) {}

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

    /**
     * Returns whether to time a request that is starting. Allocates nothing, unless the group or broker has changed.
     */
    boolean measures(RequestKind kind) {
        String groupId = link.groupId();
        ClientRole role = link.role();
        // Outside of Kafka Streams, a producer may belong to another program even if it has a consumer's client id.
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
            String id = connection.client().id();
            String consumerId =
                    role == ClientRole.PRODUCER ? PRODUCER.matcher(id).replaceFirst("-consumer") : id;
            owner = new Owner(groupId, consumerId, link.source(), connection.broker());
            tracker.opened(meter, owner);
        }
        return meter.hasRoom();
    }

    /** Returns the meter. Only call it after {@link #measures} has returned true. */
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
