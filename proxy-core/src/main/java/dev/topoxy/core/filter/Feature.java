package dev.topoxy.core.filter;

import dev.topoxy.core.address.Broker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A function that the proxy adds to a cluster beyond relaying, such as KIP-1331 or monitoring. A feature attaches
 * filters and observers to each client connection. The relay asks for them once per connection, on the connection's
 * event loop.
 */
@FunctionalInterface
public interface Feature {
    /** Attaches nothing, so that the proxy only rewrites broker addresses. */
    Feature NONE = connection -> List.of();

    /** Returns the filters of a connection. A request passes those of its API in this order. */
    List<Filter<?, ?>> filters(ClientConnection connection);

    /** Returns the observers of a connection. They do not see ApiVersions requests that precede all others. */
    default List<Observer> observers(ClientConnection connection) {
        return List.of();
    }

    /**
     * Returns the APIs that the {@link #observers} of any connection read. Clients are offered no version of them that is
     * too new to be read.
     */
    default Set<ApiKeys> observedApis() {
        return Set.of();
    }

    /** Receives the cluster id of each response that contains one. Called on an event loop. */
    default void clusterIdReported(String clusterId) {}

    /**
     * Receives each failure to connect a client to a broker, or to get a first response. The latter is repeated every five
     * seconds while the client waits. Called on an event loop.
     *
     * @param broker has the id {@link Broker#BOOTSTRAP} if no bootstrap server could be reached
     * @param reason the error, such as "Connection refused"
     */
    default void connectFailed(Broker broker, String reason) {}

    /** Receives the time for which an event loop could not do its work. Called on any thread, meanwhile and afterwards. */
    default void relayStalled(Duration length) {}

    /**
     * Wraps a feature so that its exceptions are only logged and counted. The exception is {@link #filters}, whose
     * failure still fails the connection.
     */
    static Feature guarded(Feature feature) {
        return inOrder(List.of(feature));
    }

    /**
     * Combines features, each of them {@link #guarded}. The first one is closest to the client, and the last one to the
     * broker.
     */
    static Feature inOrder(List<Feature> features) {
        return new Feature() {
            @Override
            public List<Filter<?, ?>> filters(ClientConnection connection) {
                List<Filter<?, ?>> filters = new ArrayList<>();
                features.forEach(feature -> filters.addAll(feature.filters(connection)));
                return filters;
            }

            @Override
            public List<Observer> observers(ClientConnection connection) {
                List<Observer> observers = new ArrayList<>();
                tellEach("connections", feature -> observers.addAll(feature.observers(connection)));
                return observers;
            }

            @Override
            public Set<ApiKeys> observedApis() {
                Set<ApiKeys> apis = EnumSet.noneOf(ApiKeys.class);
                tellEach("API versions", feature -> apis.addAll(feature.observedApis()));
                return apis;
            }

            @Override
            public void clusterIdReported(String clusterId) {
                tellEach("cluster ids", feature -> feature.clusterIdReported(clusterId));
            }

            @Override
            public void connectFailed(Broker broker, String reason) {
                tellEach("brokers", feature -> feature.connectFailed(broker, reason));
            }

            @Override
            public void relayStalled(Duration length) {
                tellEach("stalls", feature -> feature.relayStalled(length));
            }

            private void tellEach(String subject, Consumer<Feature> event) {
                features.forEach(feature -> ObserverGuard.run(subject, () -> event.accept(feature)));
            }
        };
    }
}
