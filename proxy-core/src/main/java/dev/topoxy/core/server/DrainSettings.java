package dev.topoxy.core.server;

import java.time.Duration;

/**
 * Settings for closing connections gracefully when the proxy shuts down.
 *
 * @param delay time during which new connections are still accepted, for load balancers to notice the shutdown
 * @param deadline time after the delay for connections to finish; the remaining connections are then closed
 * @param clientsHaveOtherProxies whether clients can move to another proxy. This is true for a gateway, which many
 *     applications share. It is false for a sidecar, which runs next to one application instance and is that instance's
 *     only way to the brokers. A stopping instance still needs the brokers, so that it can commit offsets and leave its
 *     group.
 */
public record DrainSettings(Duration delay, Duration deadline, boolean clientsHaveOtherProxies) {

    /** Creates settings for clients that can connect again, to this proxy or another one. */
    public DrainSettings(Duration delay, Duration deadline) {
        this(delay, deadline, true);
    }
}
