package dev.topoxy.core.broker;

import dev.topoxy.core.wire.FrameSink;

/**
 * A response that the broker still owes on a {@link BrokerConnection}, and the receiver of its bytes. A broker responds
 * to the requests of a connection in order.
 */
public interface ExpectedResponse {

    short apiKey();

    int correlationId();

    /**
     * Returns the sink for a response whose header has just arrived.
     *
     * @param frameBytes value of the size field
     */
    FrameSink startResponse(int frameBytes);

    /** Called when the connection has ended before the response was complete. */
    void disconnected();
}
