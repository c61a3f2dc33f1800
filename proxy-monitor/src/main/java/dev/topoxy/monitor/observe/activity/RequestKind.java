package dev.topoxy.monitor.observe.activity;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The kinds of Kafka requests that a consumer or stream thread may wait for. Each kind names a {@link WaitCause} for
 * three phases: before the response is due, while the response is overdue, and after the response has arrived.
 * Heartbeats are not listed, because clients send them from a separate thread.
 */
enum RequestKind {
    FETCH(WaitCause.POLL, WaitCause.FETCH, WaitCause.BETWEEN_FETCHES, ApiKeys.FETCH, ApiKeys.SHARE_FETCH),
    PRODUCE(WaitCause.OTHER, WaitCause.PRODUCE, WaitCause.OTHER, ApiKeys.PRODUCE),
    /** The time after the response also counts as joining, because the group's leader then computes the assignment. */
    JOIN(WaitCause.JOIN, WaitCause.JOIN, WaitCause.JOIN, ApiKeys.JOIN_GROUP),
    SYNC(WaitCause.JOIN, WaitCause.JOIN, WaitCause.OTHER, ApiKeys.SYNC_GROUP),
    OTHER(
            WaitCause.OTHER,
            WaitCause.REQUEST,
            WaitCause.OTHER,
            ApiKeys.METADATA,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.END_TXN);

    final WaitCause untilDue;
    final WaitCause whileDue;
    final WaitCause afterResponse;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    final List<ApiKeys> apis;

    RequestKind(WaitCause untilDue, WaitCause whileDue, WaitCause afterResponse, ApiKeys... apis) {
        this.untilDue = untilDue;
        this.whileDue = whileDue;
        this.afterResponse = afterResponse;
        this.apis = List.of(apis);
    }
}
