/**
 * Tracks what keeps applications from reaching their brokers: brokers that are down or unreachable, and periods in
 * which the proxy itself relays nothing. Start with {@link dev.topoxy.monitor.observe.broker.BrokerTracker}.
 */
@NullMarked
package dev.topoxy.monitor.observe.broker;

import org.jspecify.annotations.NullMarked;
