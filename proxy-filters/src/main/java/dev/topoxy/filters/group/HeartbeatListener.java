package dev.topoxy.filters.group;

import dev.topoxy.core.filter.Call;
import org.apache.kafka.common.protocol.ApiMessage;

/** Receives the heartbeats of members with the responses of the broker. Called on event loops. */
@FunctionalInterface
public interface HeartbeatListener {

    HeartbeatListener NONE = (request, response, call) -> {};

    void heartbeatCompleted(ApiMessage request, ApiMessage response, Call call);
}
