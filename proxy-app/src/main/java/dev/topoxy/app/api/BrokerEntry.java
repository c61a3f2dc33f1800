package dev.topoxy.app.api;

import dev.topoxy.monitor.observe.activity.BrokerTime;
import org.jspecify.annotations.Nullable;

/**
 * Part of the API response about an application: how long one broker has taken to respond to the application's clients
 * in the last minute.
 *
 * @param responseMs the usual time; null if the broker has only answered long polls, or nothing
 * @param overdueMs how long the oldest open request is overdue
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
