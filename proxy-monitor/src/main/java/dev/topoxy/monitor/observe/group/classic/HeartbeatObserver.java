package dev.topoxy.monitor.observe.group.classic;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the Heartbeat requests of the classic group protocol on one connection, and reports whether the broker has
 * accepted or rejected the member.
 */
record HeartbeatObserver(MemberConnection connection) implements FieldObserver {
    private static final Field GROUP = Field.inRequest(ApiKeys.HEARTBEAT, "group_id");
    private static final Field GENERATION = Field.inRequest(ApiKeys.HEARTBEAT, "generation_id");
    private static final Field MEMBER = Field.inRequest(ApiKeys.HEARTBEAT, "member_id");
    private static final Field ERROR = Field.inResponse(ApiKeys.HEARTBEAT, "error_code");
    private static final FieldSelection SELECTION = FieldSelection.of(GROUP, GENERATION, MEMBER, ERROR);

    @Override
    public FieldSelection selection() {
        return SELECTION;
    }

    @Override
    public void responseEnded(Exchange exchange) {
        if (MemberConnection.isObserved(exchange, GROUP)) {
            connection.heartbeat(
                    connection.origin(exchange.text(GROUP), exchange.text(MEMBER)),
                    (int) exchange.number(GENERATION),
                    Errors.forCode((short) exchange.number(ERROR)));
        }
    }
}
