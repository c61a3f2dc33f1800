package dev.topoxy.monitor.observe.activity;

import static java.util.concurrent.TimeUnit.MINUTES;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Times the Fetch requests of a connection like any {@link RequestObserver}, and also follows their offsets, which show
 * two things. A fetch for records that are known to exist is not a long poll, so its response is due at once. And a
 * consumer that goes back to the same offset twice in a row is fetching the same records in a loop.
 */
final class FetchOffsetObserver extends RequestObserver {
    private static final FieldSelection.Builder FETCH = FieldSelection.builder(ApiKeys.FETCH);
    private static final Field MIN_BYTES = FETCH.request("min_bytes");
    private static final Field ISOLATION = FETCH.request("isolation_level");
    private static final Field WANTED_TOPIC = FETCH.request("topics.topic");
    private static final Field WANTED_TOPIC_ID = FETCH.request("topics.topic_id");
    private static final Field WANTED = FETCH.request("topics.partitions");
    private static final Field WANTED_NUMBER = FETCH.request("topics.partitions.partition");
    private static final Field WANTED_OFFSET = FETCH.request("topics.partitions.fetch_offset");
    private static final Field TOPIC = FETCH.response("responses.topic");
    private static final Field TOPIC_ID = FETCH.response("responses.topic_id");
    private static final Field PARTITIONS = FETCH.response("responses.partitions");
    private static final Field NUMBER = FETCH.response("responses.partitions.partition_index");
    private static final Field END = FETCH.response("responses.partitions.high_watermark");
    private static final Field LAST_STABLE = FETCH.response("responses.partitions.last_stable_offset");
    private static final Field RECORDS = FETCH.response("responses.partitions.records");

    static final List<Field> FIELDS = FETCH.fields();

    /**
     * The number of partitions whose positions are remembered. Partitions that hash to the same slot replace each
     * other, which only loses evidence. A prime number spreads them best.
     */
    private static final int SLOTS = 17;

    /**
     * A refetch loop counts as ended after twice the time between its last two repeats, but at most after this time.
     */
    private static final long MAX_ROUNDS_NANOS = MINUTES.toNanos(1);

    private static final class Position {
        private long partition;
        private long asked;
        private boolean served;
        private long end;
        private long wentBackTo;
        private long wentBackAt;
    }

    /** Created with the first fetch, because most connections have none. */
    private @Nullable Position[] positions = {};

    private boolean recordsExist;

    FetchOffsetObserver(Api api, MeasuredConnection connection) {
        super(api, connection);
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        super.elementEnded(array, exchange);
        if (array == WANTED) {
            asked(position(exchange, WANTED_TOPIC, WANTED_TOPIC_ID, WANTED_NUMBER), exchange.number(WANTED_OFFSET));
        } else if (array == PARTITIONS) {
            Position position = position(exchange, TOPIC, TOPIC_ID, NUMBER);
            boolean readsCommitted = exchange.number(ISOLATION) == IsolationLevel.READ_COMMITTED.id();
            position.end = exchange.number(readsCommitted ? LAST_STABLE : END);
            position.served = exchange.number(RECORDS) > 0;
        }
    }

    private void asked(Position position, long offset) {
        if (offset < position.asked || (offset == position.asked && position.served)) {
            long now = connection.now();
            if (offset == position.wentBackTo) {
                connection.meter().refetched(Math.min(MAX_ROUNDS_NANOS, 2 * (now - position.wentBackAt)), now);
            }
            position.wentBackTo = offset;
            position.wentBackAt = now;
        }
        position.asked = offset;
        position.served = false;
        recordsExist |= offset < position.end;
    }

    private Position position(Exchange exchange, Field name, Field id, Field number) {
        long topic = exchange.has(id) ? exchange.lowBits(id) : (long) exchange.textHash(name) << Integer.SIZE;
        long partition = topic + exchange.number(number);
        if (positions.length == 0) {
            positions = new Position[SLOTS];
        }
        int slot = Math.floorMod(partition, SLOTS);
        Position position = positions[slot];
        boolean isKnown = position != null && position.partition == partition;
        if (position == null) {
            position = new Position();
            positions[slot] = position;
        }
        if (!isKnown) {
            position.partition = partition;
            position.asked = -1;
            position.end = -1;
            position.wentBackTo = -1;
        }
        return position;
    }

    @Override
    long allowedNanos(Exchange exchange) {
        return recordsExist && exchange.number(MIN_BYTES) <= 1 ? 0 : super.allowedNanos(exchange);
    }

    @Override
    public void requestEnded(Exchange exchange) {
        super.requestEnded(exchange);
        recordsExist = false;
    }
}
