package dev.topoxy.filters.telemetry;

import java.util.Map;

/**
 * The decoded metrics of one push.
 *
 * @param processId process id of a Streams application; empty if the client is not its admin client
 * @param values values that were reported, without those that are not a number
 * @param ageNanos time since the client started to count the records of its first topic, or its failed threads;
 *     {@link Long#MAX_VALUE} if unknown
 */
record PushedMetrics(String processId, Map<SeriesKey, Double> values, long ageNanos) {

    /**
     * The member or process that sent a push.
     *
     * @param groupId consumer group, which has the application's id if the client belongs to a Streams application
     * @param memberId member id; empty for the admin client of a Streams application
     */
    record Sender(String groupId, String memberId) {

        /** A client that belongs to no group, such as a producer. */
        static final Sender OTHER = new Sender("", "");

        boolean isMember() {
            return !memberId.isEmpty();
        }
    }
}
