/**
 * The contracts of filters and observers, which give features access to a client's requests. A {@code Filter} may answer
 * or change the requests of an API. An {@code Observer} only watches: a {@code MessageObserver} gets small messages
 * whole, and a {@code FieldObserver} gets selected fields of large messages, such as the error codes in Produce and
 * Fetch responses.
 *
 * <p>A {@code Feature} attaches filters and observers to connections. {@code dev.topoxy.app.startup.ClusterFeatures}
 * lists the features of a cluster. You can add a feature without changing the code that relays traffic.
 */
@NullMarked
package dev.topoxy.core.filter;

import org.jspecify.annotations.NullMarked;
