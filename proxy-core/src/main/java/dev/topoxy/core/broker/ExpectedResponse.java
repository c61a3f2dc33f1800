package dev.topoxy.core.broker;

import dev.topoxy.core.wire.FrameSink;

/**
 * A response that the broker has yet to send on a {@link BrokerConnection}. This object provides the sink that receives
 * the bytes of the response. A broker responds to the requests of a connection in order.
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
