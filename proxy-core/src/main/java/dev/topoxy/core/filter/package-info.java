/**
 * The two ways to take part in a client's requests, and the code that calls them. A {@code Filter} may answer or change
 * the requests of an API. An {@code Observer} only watches: a {@code MessageObserver} gets small messages whole, and a
 * {@code FieldObserver} gets fields of large ones, such as the error codes in Produce and Fetch responses.
 *
 * <p>A {@code Recorder} moves observers off the event loop: they get copies of the frames later, through a {@code TrafficBacklog}.
 *
 * <p>A {@code Feature} attaches both to connections. {@code dev.topoxy.app.startup.ClusterFeatures} lists the features of a
 * cluster. The relay does not change for a new one.
 */
@NullMarked
package dev.topoxy.core.filter;

import org.jspecify.annotations.NullMarked;
