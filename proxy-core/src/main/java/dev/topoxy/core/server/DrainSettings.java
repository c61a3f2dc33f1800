package dev.topoxy.core.server;

import java.time.Duration;

/**
 * How connections are drained at shutdown.
 *
 * @param delay time during which new connections are still accepted, for load balancers to notice the shutdown
 * @param deadline time after the delay for connections to finish; the remaining ones are then closed
 * @param clientsHaveOtherProxies whether clients can move to another proxy, as those of a gateway can. A sidecar is its
 *     application's only way to the brokers, and the application needs them to commit and leave its group when it stops.
 */
public record DrainSettings(Duration delay, Duration deadline, boolean clientsHaveOtherProxies) {

    /** Creates settings for clients that can connect again, to this proxy or another one. */
    public DrainSettings(Duration delay, Duration deadline) {
        this(delay, deadline, true);
    }
}
