/**
 * The HTTP server of the admin port: routing, access control, limits and server-sent events. It knows nothing of Kafka.
 * Start at {@link AdminServer}.
 */
@NullMarked
package dev.topoxy.app.http;

import org.jspecify.annotations.NullMarked;
