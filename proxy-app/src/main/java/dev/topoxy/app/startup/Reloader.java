package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.app.config.AdminAccess;
import dev.topoxy.app.config.AdminConfig;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.RemovedSettings;
import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a changed configuration file to the running proxy, and reports the result in the log, in {@code /readyz} and
 * in metrics. One thread checks the file, while other threads read the result.
 *
 * <p>If the file is invalid or cannot be applied, the previous configuration stays in use. A file that removes a
 * cluster or a security setting may be half written, so it is only applied after SIGHUP.
 *
 * <p>Revoking access to the admin port does not wait. For example, a file removes the token A, adds the token B, and
 * has a misspelled setting. A stops working at once, and B works once the file is corrected. Only a file that is not
 * even a YAML map revokes nothing.
 */
final class Reloader implements MetricSource {
    private static final Logger log = LoggerFactory.getLogger(Topoxy.class);

    /** The time between two attempts after a failure whose cause may be outside of the configuration file. */
    private static final Duration RETRY = Duration.ofSeconds(10);

    /** Applies a configuration. After a failure, applying the previous one must restore what it has changed. */
    interface Target {
        void change(ProxyConfig next) throws IOException, PluginLoadException;
    }

    private final Target target;
    private final ProxyConfig started;
    private ProxyConfig current;

    /** The access of {@link #current}, without what a file that was not applied has removed. */
    private AdminAccess access;

    private volatile Instant appliedAt = Instant.now();

    /** Why the file is not in use, if it is not. */
    private volatile Optional<String> problem = Optional.empty();

    /** The errors in the file if the last change was rejected because it is invalid. */
    private List<String> errors = List.of();

    /** Whether the user has sent SIGHUP since the file was last changed. */
    private boolean confirmed;

    /** Whether plugins may not work, because they could not be started again after a failed change. */
    private boolean incomplete;

    private long lastAttemptNanos;

    Reloader(ProxyConfig started, Target target) {
        this.started = started;
        this.current = started;
        this.access = started.admin().access();
        this.target = target;
    }

    ProxyConfig current() {
        return current;
    }

    /** Returns the settings that the admin server must use now. */
    AdminConfig admin() {
        return current.admin().withAccess(access);
    }

    /** Returns why the file is not in use, as a sentence. */
    Optional<String> problem() {
        return problem;
    }

    /** Applies the file at the user's request. */
    void reload(ConfigFile file) {
        confirmed = true;
        read(file, List.of());
    }

    /**
     * Applies the file if it has changed. Otherwise tries again what has failed, because a file that the configuration
     * names may have appeared, or a port may be free now.
     */
    void check(ConfigFile file) {
        boolean retryDue = System.nanoTime() - lastAttemptNanos >= RETRY.toNanos();
        if (file.hasChanged()) {
            confirmed = false;
            read(file, List.of());
        } else if (retryDue && incomplete) {
            restore();
            lastAttemptNanos = System.nanoTime();
        } else if (retryDue && !errors.isEmpty() && file.isUnchanged()) {
            read(file, errors);
        }
    }

    /**
     * Reads the file and applies it.
     *
     * @param logged errors that the log already contains
     */
    private void read(ConfigFile file, List<String> logged) {
        try {
            file.read().ifPresent(changed -> apply(file, changed));
        } catch (InvalidConfigException e) {
            errors = e.errors();
            if (!errors.equals(logged)) {
                errors.forEach(log::error);
                reject(file, "it is invalid");
                if (e.access().isEmpty() && access.requiresLogin()) {
                    log.warn("The previous tokens and roles of the admin port still apply, even if you have removed"
                            + " them. Correct the file to revoke them.");
                }
            }
            e.access().ifPresent(this::revokeExcept);
        }
        lastAttemptNanos = System.nanoTime();
    }

    private void apply(ConfigFile file, ProxyConfig changed) {
        errors = List.of();
        List<String> removed = RemovedSettings.between(current, changed);
        if (!removed.isEmpty() && !confirmed) {
            String waiting = "The changed configuration is not applied, because it removes "
                    + String.join(", ", removed) + ". If the file is complete, send SIGHUP or restart the proxy.";
            log.warn(waiting);
            problem = Optional.of(waiting);
            revokeExcept(changed.admin().access());
            return;
        }
        try {
            target.change(changed);
            incomplete = false;
            appliedAt = Instant.now();
            problem = Optional.empty();
            logChange(file, changed);
            current = changed;
            access = changed.admin().access();
            return;
        } catch (IOException | PluginLoadException e) {
            restore();
            reject(file, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            log.error("Unexpected error", e);
            restore();
            reject(file, String.valueOf(e));
        }
        revokeExcept(changed.admin().access());
    }

    /** Revokes what a file that is not applied has removed. It grants nothing, because it may be half written. */
    private void revokeExcept(AdminAccess inFile) {
        AdminAccess configured = current.admin().access();
        AdminAccess remaining = configured.retain(inFile);
        List<String> revoked = new ArrayList<>();
        configured.tokens().stream()
                .filter(token -> !remaining.tokens().contains(token))
                .forEach(token -> revoked.add("the token " + LogText.quoted(token.name())));
        if (!remaining.sso().equals(configured.sso())) {
            revoked.add("roles of single sign-on");
        }
        if (!revoked.isEmpty() && !remaining.equals(access)) {
            log.warn(
                    "Revoked {}, which the file has removed or changed. Other tokens and roles of the admin port still"
                            + " apply, and new ones apply with the rest of the file.",
                    String.join(", ", revoked));
        }
        access = remaining;
    }

    private void reject(ConfigFile file, String reason) {
        problem = Optional.of("The changed configuration was rejected. The log contains the reason.");
        log.error("Rejected the changed configuration {}: {}. The previous configuration stays in use", file, reason);
    }

    private void logChange(ConfigFile file, ProxyConfig changed) {
        log.info("Applied the configuration {}", file);
        changed.clusters().stream()
                .filter(cluster -> !current.clusters().contains(cluster))
                .forEach(cluster -> log.info(ConfigSummary.of(cluster, started.mode())));
        current.clusters().stream()
                .filter(cluster -> changed.cluster(cluster.name()).isEmpty())
                .forEach(cluster -> log.info("cluster '{}': removed", cluster.name()));
        ConfigSummary.warnings(changed).forEach(log::warn);
        List<String> later = changed.restartSettings(started);
        if (!later.isEmpty()) {
            log.warn("Restart the proxy to apply the changes to {}", String.join(", ", later));
        }
    }

    /** Starts the plugins again that had to be closed for a change that has failed. */
    private void restore() {
        try {
            target.change(current);
            incomplete = false;
        } catch (IOException | PluginLoadException | RuntimeException e) {
            incomplete = true;
            log.error(
                    "Cannot restore the previous configuration: {}. Trying again in {} s",
                    e.getMessage(),
                    RETRY.toSeconds());
        }
    }

    @Override
    public void collect(Samples out) {
        out.add(Metric.RELOAD_SUCCESSFUL, problem.isEmpty() ? 1 : 0);
        out.add(Metric.RELOAD_TIME, appliedAt.getEpochSecond());
    }
}
