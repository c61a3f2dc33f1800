package dev.topoxy.core.filter;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.NodeIdSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Something that the proxy does for a cluster in addition to relaying traffic, such as KIP-1331 or monitoring. A
 * feature attaches filters and observers to each client connection. A filter can change or answer requests, whereas an
 * observer only watches them. The proxy asks for the filters and observers once per connection, on the connection's
 * event loop.
 */
@FunctionalInterface
public interface Feature {
    /** Attaches nothing, so that the proxy only rewrites broker addresses. */
    Feature NONE = connection -> List.of();

    /** Returns the filters of a connection. A request passes the filters of its API in the order of this list. */
    List<Filter<?, ?>> filters(ClientConnection connection);

    /**
     * Returns the observers of a connection. The observers do not see the ApiVersions requests with which the
     * connection starts.
     */
    default List<Observer> observers(ClientConnection connection) {
        return List.of();
    }

    /**
     * Returns the APIs that the {@link #observers} of any connection read. For these APIs, the proxy does not advertise
     * versions that are too new for it to parse.
     */
    default Set<ApiKeys> observedApis() {
        return Set.of();
    }

    /** Returns what lists the brokers for a {@code ping} that cannot authenticate, if anything does. */
    default Optional<NodeIdSource> nodeIds() {
        return Optional.empty();
    }

    /** Receives the cluster id of each response that contains one. Called on an event loop. */
    default void clusterIdReported(String clusterId) {}

    /**
     * Called on an event loop when a client cannot be connected to a broker, or when the broker does not send its first
     * response. A missing response is reported again every five seconds while the client waits.
     *
     * @param broker the broker that has failed; its id is {@link Broker#BOOTSTRAP} if no bootstrap server could be
     *     reached
     * @param reason the error, such as "Connection refused"
     */
    default void connectFailed(Broker broker, String reason) {}

    /** Called instead of {@link #connectFailed} if the broker was reached, but the proxy's authentication has failed. */
    default void proxyLoginFailed(Broker broker, String reason) {}

    /**
     * Called on an event loop when a client does not get its first useful response, for whatever reason. Unlike {@link
     * #connectFailed}, this does not mean that a broker is unreachable. Not called if a client leaves of its own accord.
     */
    default void connectionFailed(ConnectionFailure failure) {}

    /**
     * Called on an event loop when a connection reaches a milestone, at most once for each. The later milestone may be
     * reported alone.
     *
     * @param broker its id is {@link Broker#BOOTSTRAP} unless the client has asked for this broker
     */
    default void connectionReached(Broker broker, Milestone milestone) {}

    /** Called on an event loop when a connection has ended that had reached {@link Milestone#CLIENT_ACCEPTED}. */
    default void acceptedConnectionEnded() {}

    /**
     * Reports for how long an event loop has been unable to do its work. Called on any thread, both during a stall and
     * after the stall has ended.
     */
    default void relayStalled(Duration length) {}

    /**
     * Wraps a feature so that its exceptions are only logged and counted. Only an exception from {@link #filters} is
     * still thrown, and closes the connection.
     */
    static Feature guarded(Feature feature) {
        return inOrder(List.of(feature));
    }

    /**
     * Combines several features into one, and catches their exceptions like {@link #guarded}. A request passes the
     * filters of the first feature first, and those of the last feature just before it reaches the broker.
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
            public Optional<NodeIdSource> nodeIds() {
                return features.stream()
                        .flatMap(feature -> feature.nodeIds().stream())
                        .findFirst();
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
            public void proxyLoginFailed(Broker broker, String reason) {
                tellEach("brokers", feature -> feature.proxyLoginFailed(broker, reason));
            }

            @Override
            public void connectionFailed(ConnectionFailure failure) {
                tellEach("connections", feature -> feature.connectionFailed(failure));
            }

            @Override
            public void connectionReached(Broker broker, Milestone milestone) {
                tellEach("connections", feature -> feature.connectionReached(broker, milestone));
            }

            @Override
            public void acceptedConnectionEnded() {
                tellEach("connections", Feature::acceptedConnectionEnded);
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
