package dev.topoxy.monitor.observe.broker;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which applications need an unreachable broker. A failed connection attempt does not show who the client is,
 * but the client then asks another broker for its partition leaders or its coordinator. So during an outage, this class
 * reads the Metadata and FindCoordinator responses on a connection, to see which brokers the client is told to use.
 */
record ReferralObserver(
        Fields fields, BrokerTracker tracker, ClientConnection connection, ClientAttribution.Link client)
        implements FieldObserver {

    /** The group or transactional id whose coordinator was asked for. */
    private static final Field KEY = Field.inResponse(ApiKeys.FIND_COORDINATOR, "coordinators.key");

    /** Where a response names brokers. */
    record Fields(Field array, Field broker, FieldSelection selection) {

        static final List<Fields> ALL = List.of(
                of(ApiKeys.METADATA, "topics.partitions", "leader_id"),
                of(ApiKeys.FIND_COORDINATOR, "coordinators", "node_id"));

        private static Fields of(ApiKeys api, String path, String name) {
            Field array = Field.inResponse(api, path);
            Field broker = Field.inResponse(api, path + "." + name);
            return new Fields(
                    array,
                    broker,
                    api == ApiKeys.METADATA ? FieldSelection.of(array, broker) : FieldSelection.of(array, broker, KEY));
        }
    }

    @Override
    public FieldSelection selection() {
        return fields.selection;
    }

    @Override
    public boolean isInterested() {
        return tracker.hasUnreachable();
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        String groupId = array == fields.array ? groupOf(exchange) : null;
        if (groupId != null) {
            tracker.referred(groupId, (int) exchange.number(fields.broker));
        }
    }

    /**
     * Returns the client's group, or null if it is unknown. A proxy that was started during the outage has seen no
     * members, so it takes the group from the FindCoordinator response if the client id contains the group id. The
     * default client id of a member does contain it. The client id of a tool that looks for the same coordinator does
     * not.
     */
    private @Nullable String groupOf(Exchange exchange) {
        if (client.groupId() != null || apiKey() != ApiKeys.FIND_COORDINATOR) {
            return client.groupId();
        }
        String key = exchange.text(KEY);
        return connection.client().id().contains(key) ? key : null;
    }
}
