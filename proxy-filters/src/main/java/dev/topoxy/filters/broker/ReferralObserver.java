package dev.topoxy.filters.broker;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.filters.traffic.Attribution;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Reads which leaders and coordinators a client is referred to, while a broker is unreachable. A failed attempt to connect
 * does not show who the client is, but the client asks for its leader or coordinator again.
 */
record ReferralObserver(Fields fields, BrokerTracker tracker, Attribution.Link client) implements FieldObserver {

    /** Where a response names brokers. */
    record Fields(Field array, Field broker, FieldSelection selection) {

        static final List<Fields> ALL = List.of(
                of(ApiKeys.METADATA, "topics.partitions", "leader_id"),
                of(ApiKeys.FIND_COORDINATOR, "coordinators", "node_id"));

        private static Fields of(ApiKeys api, String path, String name) {
            Field array = Field.inResponse(api, path);
            Field broker = Field.inResponse(api, path + "." + name);
            return new Fields(array, broker, FieldSelection.of(array, broker));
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
        String groupId = array == fields.array ? client.groupId() : null;
        if (groupId != null) {
            tracker.referred(groupId, (int) exchange.number(fields.broker));
        }
    }
}
