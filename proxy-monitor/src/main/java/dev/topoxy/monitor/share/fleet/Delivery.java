package dev.topoxy.monitor.share.fleet;

import java.time.Duration;

/**
 * When a summary was sent and received, and how late it was. The clocks of two proxies may differ, so one summary does
 * not show its delay. The delay follows from the previous summary of the same proxy about the same group.
 *
 * <p>For example, a proxy sends two summaries 10 s apart. The second waits for a broker to return, and arrives 90 s after
 * the first. It is 80 s late, and so is everything in it.
 *
 * @param sentMillis the time on the sender's wall clock
 * @param receivedNanos the time on this proxy's monotonic clock
 */
record Delivery(long sentMillis, long receivedNanos, Duration delay) {

    static Delivery onTime(long sentMillis, long receivedNanos) {
        return new Delivery(sentMillis, receivedNanos, Duration.ZERO);
    }

    /** Returns the delivery of a summary that was not sent, such as a saved one. The next summary counts as on time. */
    static Delivery local(long nanos) {
        return onTime(Long.MAX_VALUE, nanos);
    }

    /**
     * Returns the delivery of the next summary. It is on time if the two summaries arrive as far apart as they were sent,
     * or if the sender's clock has gone back. So a change of a clock is taken for a delay for one summary at most.
     *
     * @param jitter by how much the usual time of a delivery varies
     */
    Delivery next(long nextSentMillis, long nextReceivedNanos, Duration jitter) {
        Duration slower = Duration.ofNanos(nextReceivedNanos - receivedNanos)
                .minus(Duration.ofMillis(nextSentMillis).minusMillis(sentMillis));
        Duration nextDelay = delay.plus(slower);
        return nextSentMillis <= sentMillis || slower.abs().compareTo(jitter) <= 0 || nextDelay.isNegative()
                ? onTime(nextSentMillis, nextReceivedNanos)
                : new Delivery(nextSentMillis, nextReceivedNanos, nextDelay);
    }
}
