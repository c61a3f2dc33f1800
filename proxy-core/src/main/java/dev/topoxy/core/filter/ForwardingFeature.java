package dev.topoxy.core.filter;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.NodeIdSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/** A {@code Feature} that forwards all calls to a delegate. */
public interface ForwardingFeature extends Feature {

    /** Returns the feature that gets the next call. */
    Feature delegate();

    @Override
    default List<Filter<?, ?>> filters(ClientConnection connection) {
        return delegate().filters(connection);
    }

    @Override
    default List<Observer> observers(ClientConnection connection) {
        return delegate().observers(connection);
    }

    @Override
    default Set<ApiKeys> observedApis() {
        return delegate().observedApis();
    }

    @Override
    default Optional<NodeIdSource> nodeIds() {
        return delegate().nodeIds();
    }

    @Override
    default void clusterIdReported(String clusterId) {
        delegate().clusterIdReported(clusterId);
    }

    @Override
    default void connectFailed(Broker broker, String reason) {
        delegate().connectFailed(broker, reason);
    }

    @Override
    default void proxyLoginFailed(Broker broker, String reason) {
        delegate().proxyLoginFailed(broker, reason);
    }

    @Override
    default void connectionFailed(ConnectionFailure failure) {
        delegate().connectionFailed(failure);
    }

    @Override
    default void connectionReached(Broker broker, Milestone milestone) {
        delegate().connectionReached(broker, milestone);
    }

    @Override
    default void acceptedConnectionEnded() {
        delegate().acceptedConnectionEnded();
    }

    @Override
    default void relayStalled(Duration length) {
        delegate().relayStalled(length);
    }
}
