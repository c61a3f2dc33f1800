/**
 * Combines what several proxies know about the members and metrics of applications. {@code FleetExchange} sends and
 * receives the messages, and {@code Fleet} knows the members at all proxies.
 */
@NullMarked
package dev.topoxy.monitor.share.fleet;

import org.jspecify.annotations.NullMarked;
