/**
 * The public API for topology description plugins. All other Topoxy packages are internal.
 *
 * <p>Complete {@code deleteTopology} only when reads see the deletion. Otherwise a re-created group with the same id
 * and topics can keep the deleted group's description, unless the plugin extends {@code TopologyDescriptionStore}.
 *
 * <p>Do not block without a timeout in the default executor of {@code CompletableFuture}, because all plugins share as
 * few as four threads there. In your own {@code ForkJoinPool}, or directly after a {@code CompletableFuture} timeout,
 * the plugin's classes may not be found by name. Pass the {@code Class} object, or set the thread's context class
 * loader.
 *
 * <p>Open connections in {@code configure}, not in static initializers. If an initializer has thrown or a JAR file has
 * changed, a sidecar's next attempt loads the classes again, and threads that the old classes have started keep
 * running.
 */
@NullMarked
package dev.topoxy.plugin;

import org.jspecify.annotations.NullMarked;
