/**
 * Combines what several proxies know about the members and metrics of applications. {@code FleetExchange} sends and
 * receives the messages, and {@code Fleet} knows the members at all proxies.
 *
 * <p>While a proxy is cut off from the others, open problems stay open. For applications that use other proxies, it
 * detects broker errors, but no stop or lag.
 */
@NullMarked
package dev.topoxy.monitor.share.fleet;

import org.jspecify.annotations.NullMarked;
