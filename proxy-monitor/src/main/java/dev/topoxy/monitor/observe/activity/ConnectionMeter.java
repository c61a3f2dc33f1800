package dev.topoxy.monitor.observe.activity;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/**
 * Measures how much time one client connection spends on each {@link WaitCause}, such as a long poll or an overdue
 * response. A broker serves the requests of a connection in order, so the oldest unanswered request decides the cause.
 * All times are those of {@code nanoTime}. Not thread-safe.
 *
 * <p>A response is due once the wait that the request allows, such as {@code fetch.max.wait.ms}, is over. Each moment
 * is counted for one cause only, and throttling takes precedence. The exception is {@link WaitCause#REFETCH}, which
 * overlaps with the other causes.
 *
 * <p>For example, a Fetch allows 500 ms and is answered after 800 ms, and the next Fetch follows 200 ms later. That
 * second is 50 % {@code POLL}, 30 % {@code FETCH} and 20 % {@code BETWEEN_FETCHES}.
 */
// Enums are kept as ordinals. An EnumMap would box a time for each request, and each stored reference would make the
// next garbage collection scan this object.
@SuppressWarnings("EnumOrdinal")
final class ConnectionMeter {
    /** The most unanswered requests that are measured at a time. Java clients have at most five. */
    private static final int MAX_OPEN = 8;

    /**
     * A producer sends in the background. It only blocks its stream thread if it has reached the limit of requests in
     * flight, or if it is flushing. A flush is assumed when no request follows within the linger time. This constant
     * and the next are the values of {@code max.in.flight.requests.per.connection} and {@code linger.ms} in Kafka
     * Streams.
     */
    private static final int MAX_IN_FLIGHT = 5;

    private static final long LINGER = MILLISECONDS.toNanos(100);

    /**
     * The default of {@code retry.backoff.max.ms}. A client that takes longer to retry has switched to another broker.
     */
    private static final long MAX_BACKOFF = SECONDS.toNanos(1);

    /**
     * The time after a response is attributed to its request for at most this long. A consumer that has no more
     * partitions at a broker just stops fetching there, so a longer silence does not show that it is busy.
     */
    private static final long MAX_SILENCE = SECONDS.toNanos(5);

    private static final WaitCause[] WAITS = WaitCause.values();
    private static final RequestKind[] KINDS = RequestKind.values();

    /**
     * The measurements since the previous reading.
     *
     * @param percents the percentage of the period that was spent on each cause
     * @param responseNanos the total time by which the measured responses came after they were due
     * @param overdue for how long the oldest open request has been due
     * @param hasFetched whether the connection had sent a fetch before this period, so that the whole period is covered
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
    private final int[] kinds = new int[MAX_OPEN];
    private final long[] sentAt = new long[MAX_OPEN];
    private final long[] allowed = new long[MAX_OPEN];
    private int open;

    /**
     * The end of the last intended wait, such as a long poll or throttling. Queued requests are not late before then.
     */
    private long excusedUntil;

    private long throttledUntil;
    private long refetchesUntil;
    private int silence = WaitCause.OTHER.ordinal();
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
        kinds[open] = kind.ordinal();
        sentAt[open] = now;
        allowed[open++] = allowedNanos;
        hasFetched |= kind == RequestKind.FETCH;
    }

    /** Records the start of a response. The rest of the response is not timed, because a slow client can delay it. */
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
        silence = KINDS[kinds[0]].afterResponse.ordinal();
        silenceUntil = now + MAX_SILENCE;
        open--;
        System.arraycopy(kinds, 1, kinds, 0, open);
        System.arraycopy(sentAt, 1, sentAt, 0, open);
        System.arraycopy(allowed, 1, allowed, 0, open);
    }

    /** Records that the last response had an error. */
    void failed(WaitCause backoff, long now) {
        countUntil(now);
        silence = backoff.ordinal();
        silenceUntil = now + MAX_BACKOFF;
    }

    /** Records that the last response has told the client to pause. */
    void throttled(long pauseNanos, long now) {
        countUntil(now);
        throttledUntil = now + pauseNanos;
        excusedUntil = throttledUntil;
    }

    /** Records that the client is fetching the same records again, and for how long that is expected to continue. */
    void refetched(long lastsNanos, long now) {
        countUntil(now);
        refetchesUntil = now + lastsNanos;
    }

    /**
     * Returns what has happened since the last call.
     *
     * @param periodNanos the time since the last call. The connection may have existed for only a part of that time.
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
            count(WAITS[silence], silenceUntil, now);
            count(WaitCause.OTHER, now, now);
        } else {
            RequestKind oldest = KINDS[kinds[0]];
            boolean inBackground = oldest == RequestKind.PRODUCE && open < MAX_IN_FLIGHT;
            count(oldest.untilDue, inBackground ? sentAt[open - 1] + LINGER : dueAt(), now);
            count(oldest.whileDue, now, now);
        }
    }

    /** Adds the time that has not been counted yet to a cause, up to {@code until} but not beyond {@code now}. */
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
