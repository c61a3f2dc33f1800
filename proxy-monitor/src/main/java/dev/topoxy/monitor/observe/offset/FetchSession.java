package dev.topoxy.monitor.observe.offset;

/**
 * Remembers when the broker last answered in one incremental fetch session (KIP-227), which lasts from one full Fetch
 * request to the next. The broker leaves unchanged partitions out of a response, so each response confirms the start
 * and end offsets of all partitions in the session.
 */
final class FetchSession {

    private volatile long answeredAt = ClockReading.NEVER;

    long answeredAt() {
        return answeredAt;
    }

    void answered(long now) {
        answeredAt = now;
    }
}
