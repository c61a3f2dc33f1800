package dev.topoxy.filters.coordinator.repair;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.LogText;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds three filters to each client connection of one cluster. The filters work around faults of Kafka's streams
 * protocol. After a broken connection, these faults can lose a task assignment or stop a stream thread. This class also
 * counts the responses that each filter has changed. Thread-safe.
 */
public final class StreamsRepairs implements Feature {

    /** The ways in which a response is changed. */
    public enum Repair {
        /** See {@link LostAssignmentFilter}. */
        ASSIGNMENT,
        /** See {@link FencedOffsetFetchFilter}. */
        OFFSET_FETCH,
        /** See {@link StaleJoinFilter}. */
        JOIN
    }

    private static final Logger log = LoggerFactory.getLogger(StreamsRepairs.class);

    private final CurrentAssignments assignments = new CurrentAssignments();
    private final Map<Repair, Long> counts = new ConcurrentHashMap<>();
    private volatile boolean enabled;

    /** Turns the repairs on or off for new connections. They are off at first. */
    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    @Override
    public List<Filter<?, ?>> filters(ClientConnection connection) {
        if (!enabled) {
            return List.of();
        }
        return List.of(
                new LostAssignmentFilter(this, assignments),
                new StaleJoinFilter(this),
                new FencedOffsetFetchFilter(this, connection));
    }

    /** Returns the number of responses that a repair has changed. */
    public long count(Repair repair) {
        return counts.getOrDefault(repair, 0L);
    }

    void record(Repair repair, String groupId, Call call) {
        counts.merge(repair, 1L, Long::sum);
        log.debug(
                "Connection {}: repaired a response for group {}: {}",
                call.connection().id(),
                LogText.quoted(groupId),
                repair);
    }
}
