package dev.topoxy.filters.group.classic;

import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tells a listener which groups have members with the classic protocol at this proxy. Any client can put any group id in a
 * request, so only joins and heartbeats that the broker has accepted count. Joins count because an instance that crashes at
 * once never sends a heartbeat.
 *
 * @param listener gets the group id of each such request, on an event loop
 */
public record ClassicMemberTraffic(Consumer<String> listener) implements Feature {

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        return List.of();
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        return List.of(new Requests(ApiKeys.JOIN_GROUP, listener), new Requests(ApiKeys.HEARTBEAT, listener));
    }

    /** Only loaded at the first request of the classic protocol, which most sidecars never get. */
    private record Fields(Field group, Field error, FieldSelection both) {
        static final Fields JOIN = of(ApiKeys.JOIN_GROUP);
        static final Fields HEARTBEAT = of(ApiKeys.HEARTBEAT);

        private static Fields of(ApiKeys api) {
            Field group = Field.inRequest(api, "group_id");
            Field error = Field.inResponse(api, "error_code");
            return new Fields(group, error, FieldSelection.of(group, error));
        }
    }

    private record Requests(ApiKeys api, Consumer<String> listener) implements FieldObserver {

        private Fields fields() {
            return api == ApiKeys.JOIN_GROUP ? Fields.JOIN : Fields.HEARTBEAT;
        }

        @Override
        public ApiKeys apiKey() {
            return api;
        }

        @Override
        public FieldSelection selection() {
            return fields().both;
        }

        @Override
        public void responseEnded(Exchange exchange) {
            long error = exchange.number(fields().error);
            // The group coordinator validates the member before it returns REBALANCE_IN_PROGRESS.
            if (error == Errors.NONE.code() || error == Errors.REBALANCE_IN_PROGRESS.code()) {
                listener.accept(exchange.text(fields().group));
            }
        }
    }
}
