/**
 * What can fail between an application and its records: brokers that are down or unreachable, and stalls of the proxy. Start
 * with {@link dev.topoxy.monitor.observe.broker.BrokerTracker}.
 */
@NullMarked
package dev.topoxy.monitor.observe.broker;

import org.jspecify.annotations.NullMarked;
