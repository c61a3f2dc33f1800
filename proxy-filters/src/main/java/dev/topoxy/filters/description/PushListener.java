package dev.topoxy.filters.description;

import dev.topoxy.filters.description.plugin.PushOutcome;
import org.apache.kafka.common.protocol.Errors;

/**
 * Collects metrics about the topology descriptions of one cluster. The listener is called whenever a description is
 * requested from a member, received, stored or rejected. Calls come from event loops and plugin threads, so the methods
 * must not block or throw.
 */
public interface PushListener {

    /** Ignores all events. */
    PushListener NONE = new PushListener() {};

    /** Called when a member is asked for its topology description. */
    default void pushRequested() {}

    /** Called when a member has pushed a description, before it is checked. */
    default void pushReceived() {}

    /** Called when a pushed description was accepted and the client gets a successful response. */
    default void pushStored() {}

    /**
     * Called when a pushed description was rejected.
     *
     * @param error the error that is returned to the client
     */
    default void pushRejected(Errors error) {}

    /**
     * Called in addition to {@link #pushRejected} if the description itself, the description store or the plugin caused
     * the rejection.
     */
    default void pushFailed(PushOutcome.Reason reason) {}
}
