/**
 * Starts, reloads and stops the proxy. Start with {@code RunningProxy}, which connects the relay, the features of each
 * cluster ({@code ClusterFeatures}) and the admin server.
 */
@NullMarked
package dev.topoxy.app.startup;

import org.jspecify.annotations.NullMarked;
