/**
 * What can fail between an application and its records: brokers that are down or unreachable, and stalls of the proxy. Start
 * with {@link dev.topoxy.filters.broker.BrokerTracker}.
 */
@NullMarked
package dev.topoxy.filters.broker;

import org.jspecify.annotations.NullMarked;
