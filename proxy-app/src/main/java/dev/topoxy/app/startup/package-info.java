/**
 * Starts, reloads and stops the proxy. Start with {@code RunningProxy}, which connects the relay, the features of each
 * cluster ({@code ClusterFeatures}) and the admin server.
 *
 * <p>The main thread polls the configuration file, and {@code Reloader} decides whether to apply a change.
 * {@code RunningProxy} first runs the steps that can fail: it prepares the relay ({@code ProxyServer.Update}), and then
 * starts the description stores ({@code ReloadableService}). Only then does it switch to the new settings.
 * {@code ClusterFeatures} and {@code ClusterModel} replace only the parts whose settings differ. If the settings of a
 * cluster change, its listening sockets are reused.
 */
@NullMarked
package dev.topoxy.app.startup;

import org.jspecify.annotations.NullMarked;
