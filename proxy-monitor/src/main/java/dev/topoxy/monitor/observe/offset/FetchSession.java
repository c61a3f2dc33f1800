package dev.topoxy.monitor.observe.offset;

/**
 * The partitions that one connection fetches, from one full request to the next. A broker leaves a partition out of a
 * response if nothing has changed, so each response confirms the bounds of all of them.
 */
final class FetchSession {

    private volatile long answeredAt = Uptime.NEVER;

    long answeredAt() {
        return answeredAt;
    }

    void answered(long now) {
        answeredAt = now;
    }
}
