/**
 * A client's session: request routing, response order, flow control, timeouts and the end of the connection.
 *
 * <p>{@code Session} manages the life cycle, and {@code Relay} passes the traffic between the client's channel and the
 * broker's channel. {@code RequestRouter} makes each request either a {@code RelayedRequest}, which is forwarded unchanged,
 * or a {@code FilteredRequest}, which a filter handles. {@code Backpressure} pauses a side while the other cannot keep up.
 * Code that needs only the broker's side belongs in {@code broker}. Features belong in filters.
 *
 * <p>To end a session, the proxy shuts down its output to the broker. It then waits until the broker closes the
 * connection or stops making progress. Whatever ends a session, the client still gets the responses that the proxy has
 * received ({@code LingeringClose}). These responses are dropped if the client has disconnected, if the client does not
 * read, or if memory is short. They are also dropped if a filter is still waiting for the broker.
 *
 * <p>A response is forwarded as it arrives, and {@code ChunkJoiner} forwards a small frame in one piece. The rewriter
 * for Fetch, {@code NodeEndpointsRewriter}, skips the records. If the monitor runs, its {@code Recorder} and the
 * rewriter share one {@code FieldReader}, so the response is parsed once.
 */
@NullMarked
package dev.topoxy.core.session;

import org.jspecify.annotations.NullMarked;
