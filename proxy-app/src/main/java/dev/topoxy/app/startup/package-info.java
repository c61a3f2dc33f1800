/**
 * Starts, reloads and stops the proxy. Start with {@code RunningProxy}, which connects the relay, the features of each
 * cluster ({@code ClusterFeatures}) and the admin server.
 *
 * <p>The main thread polls the configuration file, and {@code Reloader} decides whether a change applies.
 * {@code RunningProxy} first prepares all that can fail ({@code ProxyServer.Update}, then {@code ReloadableService}),
 * and only then switches. {@code ClusterFeatures} and {@code ClusterModel} replace the parts whose settings differ. A
 * changed cluster takes over the listening sockets.
 */
@NullMarked
package dev.topoxy.app.startup;

import org.jspecify.annotations.NullMarked;
