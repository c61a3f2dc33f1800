package dev.topoxy.filters.description.plugin;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells from the results of a plugin's calls whether it is unavailable, and why. A plugin has no health check.
 *
 * <p>An outage begins with a failed call. It ends when a kind of call that has failed succeeds again, so a database
 * that can be read but not written stays unavailable. It also ends when no call has failed for five minutes, because
 * that kind of call may never be made again. Thread-safe.
 */
final class PluginOutage {

    private static final Duration FORGET_AFTER = Duration.ofMinutes(5);

    private static final Logger log = LoggerFactory.getLogger(PluginOutage.class);

    private final String pluginName;
    private final PluginSecrets secrets;
    private final LongSupplier nanoTime;
    private final Set<PluginOperation> failing = EnumSet.noneOf(PluginOperation.class);

    private String text = "";
    private long failedAt;

    PluginOutage(String pluginName, PluginSecrets secrets, LongSupplier nanoTime) {
        this.pluginName = pluginName;
        this.secrets = secrets;
        this.nanoTime = nanoTime;
    }

    void failed(PluginOperation operation, Throwable failure) {
        if (failure instanceof PluginCallException call && !call.hasReachedPlugin()) {
            return;
        }
        String cause = PluginFailures.summarize(failure, secrets);
        synchronized (this) {
            failing.add(operation);
            failedAt = nanoTime.getAsLong();
            text = "Plugin " + pluginName + " has failed to " + operation.text() + ": " + cause;
        }
    }

    synchronized void succeeded(PluginOperation operation) {
        if (failing.contains(operation)) {
            failing.clear();
            log.info("Plugin {} works again", pluginName);
        }
    }

    /** Returns a sentence for the operator with the root cause of the last failure, during an outage. */
    synchronized Optional<String> text() {
        if (!failing.isEmpty() && nanoTime.getAsLong() - failedAt > FORGET_AFTER.toNanos()) {
            failing.clear();
        }
        return failing.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
