package dev.topoxy.core.filter;

import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import io.netty.buffer.ByteBuf;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * An observer that reads selected fields of requests and responses while their frames stream through the proxy. Nothing
 * is buffered or allocated, and a frame is parsed once for all observers, so this suits Fetch and Produce. It does not
 * see a request that a filter may change. For example, this observer gets the result for each partition:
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
 * <p>An exchange starts with {@link #isInterested}. Later requests may pass before its response.
 */
public non-sealed interface FieldObserver extends Observer {
    /** Returns the fields to read. Always the same object. */
    FieldSelection selection();

    @Override
    default ApiKeys apiKey() {
        return selection().api();
    }

    /** Called before the elements of a selected array, even if it has none. The fields before it have been read. */
    default void arrayStarted(Field array, Exchange exchange) {}

    /** Called after each element of a selected array. */
    default void elementEnded(Field array, Exchange exchange) {}

    /**
     * Gets the next part of a selected field of bytes or records, from index {@code from} up to {@code to}. The chunk is
     * about to be forwarded: do not change it, its indexes or its reference count. A {@link Recorder} leaves out records.
     */
    default void content(Field field, ByteBuf chunk, int from, int to, Exchange exchange) {}

    /** Called at the end of the request. The broker has not seen all of it yet, and may reject it. */
    default void requestEnded(Exchange exchange) {}

    /** Called at the start of the response. */
    default void responseStarted(Exchange exchange) {}

    /** Called at the end of the response, before the client has its last bytes. Not called if the connection ends first. */
    default void responseEnded(Exchange exchange) {}
}
