package dev.topoxy.core.filter;

import dev.topoxy.core.wire.FieldSelection;
import dev.topoxy.core.wire.FieldValue;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Gets selected fields while frames stream through the proxy, for APIs without filters. Nothing is buffered, and records
 * are skipped, so this suits Fetch and Produce. For example, this observer gets the result for each partition:
 *
 * <pre>{@code
 * static final FieldSelection RESULTS = FieldSelection.inResponse(
 *         ApiKeys.PRODUCE, "responses.name", "responses.topic_id", "responses.partition_responses.error_code");
 *
 * public FieldSelection selection() {
 *     return RESULTS;
 * }
 *
 * public void observe(FieldValue field) {
 *     switch (field.path()) { ... }
 * }
 * }</pre>
 */
public non-sealed interface FieldObserver extends Observer {
    /** Returns the fields to read. Always the same object. */
    FieldSelection selection();

    @Override
    default ApiKeys apiKey() {
        return selection().api();
    }

    /** Called for each selected field, in the order of the message. The argument is only valid during the call. */
    void observe(FieldValue field);
}
