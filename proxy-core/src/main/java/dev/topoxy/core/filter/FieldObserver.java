package dev.topoxy.core.filter;

import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import io.netty.buffer.ByteBuf;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Reads selected fields of requests and responses while their frames stream through the proxy, without changing them.
 * Nothing is buffered or allocated, and a frame is parsed only once for all observers. This kind of observer therefore
 * suits large messages, such as Fetch and Produce. It does not see requests that a filter may change.
 *
 * <p>For example, this observer gets the error code of each partition in a Produce response:
 *
 * <pre>{@code
 * static final Field PARTITIONS = Field.inResponse(ApiKeys.PRODUCE, "responses.partition_responses");
 * static final Field ERROR = Field.inResponse(ApiKeys.PRODUCE, "responses.partition_responses.error_code");
 * static final FieldSelection RESULTS = FieldSelection.of(PARTITIONS, ERROR);
 *
 * public FieldSelection selection() {
 *     return RESULTS;
 * }
 *
 * public void elementEnded(Field array, Exchange exchange) {
 *     count(exchange.number(ERROR));
 * }
 * }</pre>
 *
 * <p>The calls for each request start with {@link #isInterested}. The observer may be called for later requests before
 * it is called for the response to an earlier request.
 */
public non-sealed interface FieldObserver extends Observer {
    /** Returns the fields to read. Always the same object. */
    FieldSelection selection();

    @Override
    default ApiKeys apiKey() {
        return selection().api();
    }

    /**
     * Called before the elements of a selected array, even if the array is empty. The selected fields before the array
     * have been read.
     */
    default void arrayStarted(Field array, Exchange exchange) {}

    /** Called after each element of a selected array. */
    default void elementEnded(Field array, Exchange exchange) {}

    /**
     * Gets the next part of a selected field of bytes or records, from index {@code from} up to {@code to}. The chunk
     * is about to be forwarded, so do not change its content, its indexes or its reference count. An observer that gets
     * its traffic from a {@code Recorder} gets no records.
     */
    default void content(Field field, ByteBuf chunk, int from, int to, Exchange exchange) {}

    /** Called at the end of the request. The broker has not received the whole request yet, and may still reject it. */
    default void requestEnded(Exchange exchange) {}

    /** Called at the start of the response. */
    default void responseStarted(Exchange exchange) {}

    /**
     * Called at the end of the response, before its last bytes are sent to the client. Not called if the connection
     * ends first.
     */
    default void responseEnded(Exchange exchange) {}
}
