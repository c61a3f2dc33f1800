package dev.topoxy.monitor.observe.broker;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Reads from the Metadata responses on one connection which brokers the cluster lists, and which brokers hold offline
 * replicas. This class passes both sets to the {@link BrokerTracker}, and also tells the tracker when the connection
 * closes.
 */
final class MetadataObserver implements FieldObserver {

    private static final Field BROKERS = Field.inResponse(ApiKeys.METADATA, "brokers");
    private static final Field NODE_ID = Field.inResponse(ApiKeys.METADATA, "brokers.node_id");
    private static final Field OFFLINE = Field.inResponse(ApiKeys.METADATA, "topics.partitions.offline_replicas");
    private static final FieldSelection FIELDS = FieldSelection.of(BROKERS, NODE_ID, OFFLINE);

    private final BrokerTracker tracker;
    private final ClientConnection connection;

    /** Only filled while a response is being read. That saves memory, because each connection has its own instance. */
    private Set<Integer> listed = Set.of();

    private Set<Integer> offline = Set.of();

    MetadataObserver(BrokerTracker tracker, ClientConnection connection) {
        this.tracker = tracker;
        this.connection = connection;
    }

    @Override
    public FieldSelection selection() {
        return FIELDS;
    }

    @Override
    public void responseStarted(Exchange exchange) {
        listed = new HashSet<>();
        offline = new HashSet<>();
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        if (array == BROKERS) {
            listed.add((int) exchange.number(NODE_ID));
        } else if (array == OFFLINE) {
            offline.add((int) exchange.number(OFFLINE));
        }
    }

    @Override
    public void responseEnded(Exchange exchange) {
        tracker.listed(listed, offline);
        listed = Set.of();
        offline = Set.of();
    }

    @Override
    public void connectionClosed() {
        connection.broker().ifPresent(tracker::disconnected);
    }
}
