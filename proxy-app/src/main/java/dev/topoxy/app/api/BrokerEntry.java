package dev.topoxy.app.api;

import dev.topoxy.monitor.observe.activity.BrokerTime;
import org.jspecify.annotations.Nullable;

/**
 * Part of the API response about an application: how long one broker has taken to respond to the application's clients
 * in the last minute.
 *
 * @param responseMs the median response time; null if no response was measured, for example because the broker has only
 *     answered long polls
 * @param overdueMs for how long the response to the oldest unanswered request has been overdue; 0 if none is overdue
 */
public record BrokerEntry(
        int broker, String address, @Nullable Long responseMs, long overdueMs) {

    static BrokerEntry of(BrokerTime time) {
        return new BrokerEntry(
                time.broker(),
                time.address(),
                time.responses() == 0 ? null : time.usual().toMillis(),
                time.oldestOpen().toMillis());
    }
}
