/**
 * The filter contract: a filter intercepts the requests and responses of one API on one client connection. To intercept
 * another API, implement {@code Filter}, return it from a {@code Feature}, and add the factory to those of the
 * cluster in {@code dev.topoxy.app.ClusterFeatures}. The relay does not have to change.
 */
@NullMarked
package dev.topoxy.core.filter;

import org.jspecify.annotations.NullMarked;
