/**
 * A client's session: request routing, response order, flow control, timeouts and the end of the connection.
 *
 * <p>{@code Session} is the life cycle and {@code Relay} connects the two channels. A request is either a
 * {@code RelayedRequest}, which is forwarded unchanged, or a {@code FilteredRequest}, which a filter handles. Code that
 * needs only the broker's side belongs in {@code broker}. Features belong in filters.
 *
 * <p>To end a session, the proxy ends its output to the broker, and waits for the broker to close or stall. Received
 * responses are delivered however a session ends ({@code LingeringClose}). The exceptions are clients that have left or
 * do not read, and a shortage of memory.
 */
@NullMarked
package dev.topoxy.core.session;

import org.jspecify.annotations.NullMarked;
