package dev.topoxy.core.server;

import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.Feature;

/**
 * Settings of one cluster and its listeners.
 *
 * @param name the cluster's name in the configuration
 * @param maxConnections maximum number of open client connections; 0 for no limit
 * @param features provides the code that changes (filters) or watches (observers) the requests of each connection
 * @param listener listener for events of the cluster's connections
 */
public record ClusterSettings(
        String name,
        ListenSettings listen,
        UpstreamSettings upstream,
        int maxConnections,
        Feature features,
        RelayListener listener) {

    /** Returns whether the settings differ only in the connection limit, so that existing connections can continue. */
    boolean isCompatibleWith(ClusterSettings other) {
        return equals(new ClusterSettings(
                other.name, other.listen, other.upstream, maxConnections, other.features, other.listener));
    }
}
