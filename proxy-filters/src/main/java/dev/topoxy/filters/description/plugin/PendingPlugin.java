package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.support.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a topology description plugin on a background thread, so that the proxy can relay traffic meanwhile. The
 * thread retries until the plugin has started or this object is closed. Thread-safe.
 *
 * <p>Every failure is retried. Even a missing jar may still arrive. For example, if the proxy
 * is a sidecar in Kubernetes, the application's init containers run after the proxy has started. An operator can also
 * correct a ConfigMap.
 */
final class PendingPlugin implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PendingPlugin.class);
    private static final Backoff BACKOFF = Backoff.of(1_000, 60_000, 0.2);

    /**
     * How long the proxy waits for the first attempt, so that a working plugin is ready before the first clients
     * connect.
     */
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(5);

    private final ServiceSetup setup;
    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private final CompletableFuture<LoadedPlugin> started = new CompletableFuture<>();
    private final Thread thread = new Thread(this::run, "plugin-start");

    private volatile String reason = "it is still starting.";

    private PendingPlugin(ServiceSetup setup) {
        this.setup = setup;
    }

    /** Begins to start a plugin, and waits a few seconds for the first attempt. */
    static PendingPlugin start(ServiceSetup setup) {
        var pending = new PendingPlugin(setup);
        pending.thread.setDaemon(true);
        pending.thread.start();
        try {
            if (!pending.firstAttempt.await(FIRST_ATTEMPT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn(
                        "Plugin {} is still starting. Relaying traffic without topology descriptions until it has started.",
                        setup.settings().plugin());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return pending;
    }

    /**
     * Makes a single attempt to start a plugin, and waits for it no longer than for any other call of the plugin. A
     * plugin that starts later is closed.
     */
    static LoadedPlugin startOnce(ServiceSetup setup) throws PluginLoadException {
        var pending = new PendingPlugin(setup);
        var thread = new Thread(pending::runOnce, "plugin-start");
        thread.setDaemon(true);
        thread.start();
        long timeoutMs = setup.settings().pluginTimeout().toMillis();
        try {
            return pending.started.orTimeout(timeoutMs, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof PluginLoadException failure) {
                throw failure;
            }
            thread.interrupt();
            throw new PluginLoadException(
                    PluginLoadException.Reason.TIMED_OUT,
                    "plugin: class " + setup.settings().plugin() + " did not start within " + timeoutMs
                            + " ms: check plugin.config, or raise plugin.timeout.ms");
        }
    }

    /** Passes the plugin to its new owner as soon as it has started, or immediately if it has already started. */
    void whenStarted(Consumer<LoadedPlugin> owner) {
        CompletableFuture<Void> unused = started.thenAccept(owner);
    }

    /** Returns why the plugin has not started, as sentences without secrets. */
    String outage() {
        return "Plugin " + setup.settings().plugin() + " has not started: " + reason + " The log has the details.";
    }

    private void run() {
        try {
            for (int attempt = 0; !started.isDone() && !tryToStart(); attempt++) {
                Thread.sleep(BACKOFF.delayMs(attempt));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void runOnce() {
        try {
            load();
        } catch (PluginLoadException e) {
            started.completeExceptionally(e);
        }
    }

    private void load() throws PluginLoadException {
        LoadedPlugin plugin = new PluginLoader(setup.settings()).load(setup.cluster());
        if (started.complete(plugin)) {
            log.info("Plugin {} has started", plugin.name());
        } else {
            plugin.close(setup.settings().pluginTimeout());
        }
    }

    private boolean tryToStart() {
        try {
            load();
            return true;
        } catch (PluginLoadException e) {
            var secrets = new PluginSecrets(setup.settings().pluginConfig());
            reason = e.reason().text
                    + (e.getCause() == null ? "." : ": " + PluginFailures.summarize(e.getCause(), secrets));
            if (!started.isDone()) {
                log.warn("Relaying traffic without topology descriptions, and retrying: {}", e.getMessage());
            }
            return false;
        } finally {
            firstAttempt.countDown();
        }
    }

    @Override
    public void close() {
        if (started.cancel(false)) {
            thread.interrupt();
        }
    }
}
