package dev.topoxy.monitor.observe.activity;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/**
 * Divides the time of one client connection into the causes in {@link WaitCause}, such as a long poll or an overdue
 * response. A broker serves the requests of a connection in order, so the oldest unanswered request decides the cause.
 * All times are those of {@code nanoTime}. Not thread-safe.
 *
 * <p>A response is due when the wait that the client has allowed is over. Each moment is counted for one cause only,
 * and throttling comes first. The exception is {@link WaitCause#REFETCH}, which overlaps with the other causes.
 *
 * <p>For example, a Fetch allows 500 ms and is answered after 800 ms, and the next Fetch follows 200 ms later. That
 * second is 50 % {@code POLL}, 30 % {@code FETCH} and 20 % {@code BETWEEN_FETCHES}.
 */
@SuppressWarnings("EnumOrdinal") // Times are in an array, because an EnumMap would box one for each request.
final class ConnectionMeter {
    /** Further requests are not measured. Java clients have five at most. */
    private static final int MAX_OPEN = 8;

    /**
     * A producer sends in the background. It only holds up its thread if it may send no more requests, or has stopped sending
     * to flush. These are {@code max.in.flight.requests.per.connection} and {@code linger.ms} in Kafka Streams.
     */
    private static final int MAX_IN_FLIGHT = 5;

    private static final long LINGER = MILLISECONDS.toNanos(100);

    /** The default of {@code retry.backoff.max.ms}. A client that stays away for longer has turned to another broker. */
    private static final long MAX_BACKOFF = SECONDS.toNanos(1);

    /**
     * The time after a response is attributed to its request for at most this long. A consumer that has no more
     * partitions at a broker just stops fetching there, so a longer silence does not show that it is busy.
     */
    private static final long MAX_SILENCE = SECONDS.toNanos(5);

    private static final WaitCause[] WAITS = WaitCause.values();

    /**
     * What has happened since the last reading.
     *
     * @param percents the parts of that time
     * @param responseNanos the sum of the times that the measured responses were due
     * @param overdue for how long the oldest open request has been due
     * @param hasFetched whether the connection has had a fetch before that time, so that it covers all of it
     * @param wasAnswered whether there was any response, even one that came before it was due
     */
    record Reading(
            Map<WaitCause, Integer> percents,
            int responses,
            long responseNanos,
            Duration overdue,
            boolean hasFetched,
            boolean wasAnswered) {}

    // The open requests, oldest first.
    private final RequestKind[] kinds = new RequestKind[MAX_OPEN];
    private final long[] sentAt = new long[MAX_OPEN];
    private final long[] allowed = new long[MAX_OPEN];
    private int open;

    /** The end of the last wait that the client has asked for or caused. Requests behind it are not late. */
    private long excusedUntil;

    private long throttledUntil;
    private long refetchesUntil;
    private WaitCause silence = WaitCause.OTHER;
    private long silenceUntil;
    private boolean hasFetched;
    private boolean hadFetchedAtReading;

    private final long[] nanos = new long[WAITS.length];
    private long countedUntil;
    private int responses;
    private long responseNanos;
    private boolean wasAnswered;

    ConnectionMeter(long now) {
        excusedUntil = now;
        throttledUntil = now;
        refetchesUntil = now;
        silenceUntil = now;
        countedUntil = now;
    }

    /** Returns whether another request can be measured. */
    boolean hasRoom() {
        return open < MAX_OPEN;
    }

    /**
     * Records a request that will get a response.
     *
     * @param allowedNanos how long the client lets the broker wait before it responds
     */
    void requested(RequestKind kind, long allowedNanos, long now) {
        countUntil(now);
        kinds[open] = kind;
        sentAt[open] = now;
        allowed[open++] = allowedNanos;
        hasFetched |= kind == RequestKind.FETCH;
    }

    /** Records the start of a response. How long the rest takes depends on the client, too. */
    void responded(long now) {
        if (open == 0) {
            // The request was malformed, or its client had asked for no response.
            return;
        }
        countUntil(now);
        wasAnswered = true;
        long late = now - dueAt();
        if (late >= 0) {
            responses++;
            responseNanos += late;
        }
        if (allowed[0] > 0) {
            excusedUntil = later(excusedUntil, late > 0 ? now - late : now);
        }
        silence = kinds[0].afterResponse;
        silenceUntil = now + MAX_SILENCE;
        open--;
        System.arraycopy(kinds, 1, kinds, 0, open);
        System.arraycopy(sentAt, 1, sentAt, 0, open);
        System.arraycopy(allowed, 1, allowed, 0, open);
    }

    /** Records that the last response had an error. */
    void failed(WaitCause backoff, long now) {
        countUntil(now);
        silence = backoff;
        silenceUntil = now + MAX_BACKOFF;
    }

    /** Records that the last response has told the client to pause. */
    void throttled(long pauseNanos, long now) {
        countUntil(now);
        throttledUntil = now + pauseNanos;
        excusedUntil = throttledUntil;
    }

    /** Records that the client fetches records again, and is expected to go on for a time. */
    void refetched(long lastsNanos, long now) {
        countUntil(now);
        refetchesUntil = now + lastsNanos;
    }

    /**
     * Returns what has happened since the last call.
     *
     * @param periodNanos the time since then, of which the connection may have existed for a part only
     */
    Reading read(long periodNanos, long now) {
        countUntil(now);
        Map<WaitCause, Integer> percents = new EnumMap<>(WaitCause.class);
        for (WaitCause wait : WAITS) {
            int percent = (int) Math.min(100, Math.round(100.0 * nanos[wait.ordinal()] / periodNanos));
            if (percent > 0 && wait != WaitCause.OTHER) {
                percents.put(wait, percent);
            }
        }
        Duration overdue = Duration.ofNanos(open == 0 ? 0 : Math.max(0, now - dueAt()));
        Reading reading = new Reading(percents, responses, responseNanos, overdue, hadFetchedAtReading, wasAnswered);
        hadFetchedAtReading = hasFetched;
        Arrays.fill(nanos, 0);
        responses = 0;
        responseNanos = 0;
        wasAnswered = false;
        return reading;
    }

    private long dueAt() {
        return later(sentAt[0], excusedUntil) + allowed[0];
    }

    private void countUntil(long now) {
        nanos[WaitCause.REFETCH.ordinal()] += Math.max(0, Math.min(refetchesUntil - countedUntil, now - countedUntil));
        count(WaitCause.QUOTA, throttledUntil, now);
        if (open == 0) {
            count(silence, silenceUntil, now);
            count(WaitCause.OTHER, now, now);
        } else {
            boolean inBackground = kinds[0] == RequestKind.PRODUCE && open < MAX_IN_FLIGHT;
            count(kinds[0].untilDue, inBackground ? sentAt[open - 1] + LINGER : dueAt(), now);
            count(kinds[0].whileDue, now, now);
        }
    }

    /** Counts the time that is not counted yet, up to the earlier of two moments. */
    private void count(WaitCause wait, long until, long now) {
        long passed = Math.min(until - countedUntil, now - countedUntil);
        if (passed > 0) {
            nanos[wait.ordinal()] += passed;
            countedUntil += passed;
        }
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
