package dev.topoxy.core.session;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.broker.BrokerConnector;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.AggregationBudget;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.DirectMemory;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;

/**
 * Settings and services that the sessions of one cluster share.
 *
 * @param clusterName the cluster's name in the configuration
 * @param addresses the known addresses of the cluster's brokers
 * @param features provides the code that changes (filters) or watches (observers) the requests of each connection
 * @param limits the limits for clients
 * @param firstRequestTimeout the maximum time until a client's first request is complete
 * @param directMemory the memory for the buffers of all connections
 * @param aggregationBudget the memory for incomplete requests that filters read, shared by all clusters
 * @param decodeBudget the heap for the requests that filters handle, shared by all clusters
 * @param observerMemory the heap for the frames that observers get, shared by all clusters
 * @param connector the connector that opens broker connections
 * @param listener the listener for connection events
 */
public record SessionSettings(
        String clusterName,
        AddressBook addresses,
        Feature features,
        ClientLimits limits,
        Duration firstRequestTimeout,
        DirectMemory directMemory,
        AggregationBudget aggregationBudget,
        DecodeBudget decodeBudget,
        HeapShare observerMemory,
        BrokerConnector connector,
        RelayListener listener) {

    /** Returns these settings with different limits. */
    public SessionSettings withLimits(ClientLimits changed) {
        return new SessionSettings(
                clusterName,
                addresses,
                features,
                changed,
                firstRequestTimeout,
                directMemory,
                aggregationBudget,
                decodeBudget,
                observerMemory,
                connector,
                listener);
    }
}
