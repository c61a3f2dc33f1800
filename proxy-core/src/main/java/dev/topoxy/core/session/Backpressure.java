package dev.topoxy.core.session;

import dev.topoxy.core.broker.BrokerConnection;
import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.Side;

/**
 * The flow control between the two sides of a {@link Relay}: pauses reading from a side whose bytes cannot be passed on.
 * {@link RequestReader} adds the pauses that only concern the client's requests. Runs on the connection's event loop.
 *
 * <ul>
 *   <li>While the broker's channel is not writable, reading from the client pauses.
 *   <li>While the client's channel is not writable, reading from both sides pauses.
 *   <li>Reading from the broker pauses while more than 1 MiB of responses are buffered behind an earlier response.
 *       There is no such pause while the client's requests are held back. A filter may then be waiting for a broker
 *       response that comes after the buffered responses, so the pause would never end.
 * </ul>
 *
 * <p>For example, a client sends a heartbeat and then a Fetch, and the heartbeat's filter waits for a plugin. The Fetch
 * goes to the broker, but the Fetch response is buffered, because the heartbeat's response must be sent first. After 1
 * MiB of the Fetch response, the proxy stops reading from the broker until the filter has responded.
 */
final class Backpressure {

    private static final int MAX_HELD_BYTES = 1024 * 1024;

    private final SessionSettings settings;
    private final BrokerConnection broker;
    private final RequestReader requests;
    private final ResponseQueue responses;
    private final FlowControl brokerFlow;

    Backpressure(SessionSettings settings, BrokerConnection broker, RequestReader requests, ResponseQueue responses) {
        this.settings = settings;
        this.broker = broker;
        this.requests = requests;
        this.responses = responses;
        brokerFlow = new FlowControl(broker.channel(), Side.BROKER, settings.listener());
    }

    void startReading() {
        brokerFlow.open();
        requests.flow.open();
    }

    /** Holds back the client's later requests, which ends a pause for buffered responses. */
    void holdRequests() {
        requests.hold();
        checkHeldResponses();
    }

    /** Pauses or resumes reading from the broker. Called after responses may have been buffered or sent. */
    void checkHeldResponses() {
        boolean full = responses.heldBytes() > MAX_HELD_BYTES;
        // While requests are held back, only the limit for the direct memory of all connections applies.
        brokerFlow.set(PauseReason.RESPONSES_HELD, full && !requests.isHeld());
        if (full) {
            checkDirectMemory();
        }
    }

    void clientWritabilityChanged(boolean writable) {
        brokerFlow.set(PauseReason.OTHER_SIDE_FULL, !writable);
        requests.flow.set(PauseReason.OWN_SIDE_FULL, !writable);
        broker.checkReservation();
        if (!writable) {
            checkDirectMemory();
        }
    }

    void brokerWritabilityChanged(boolean writable) {
        requests.flow.set(PauseReason.OTHER_SIDE_FULL, !writable);
        if (!writable) {
            checkDirectMemory();
        }
    }

    private void checkDirectMemory() {
        settings.directMemory().scheduleCheck(broker.channel().eventLoop());
    }

    /** Clears the pauses of the broker's channel without resuming. Called when the channel is closing. */
    void release() {
        brokerFlow.release();
    }
}
