package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.RemovedSettings;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.metrics.Metric;
import dev.topoxy.app.metrics.MetricSource;
import dev.topoxy.app.metrics.Samples;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.description.plugin.PluginLoadException;
import dev.topoxy.monitor.share.fleet.Mode;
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
 * <p>Access to the admin port is revoked at once, even if the rest of the file is not applied. For example, suppose
 * that a file removes token A, adds token B, and has a misspelled setting. Token A stops working at once, but token B
 * only works after the file has been corrected. If the file cannot be parsed as a YAML map, nothing is revoked.
 */
final class Reloader implements MetricSource {
    private static final Logger log = LoggerFactory.getLogger(Topoxy.class);

    /** The time between two attempts after a failure whose cause may be outside of the configuration file. */
    private static final Duration RETRY = Duration.ofSeconds(10);

    /**
     * Applies a configuration. If that fails halfway, applying the previous configuration must undo the partial change.
     */
    interface Target {
        void change(ProxyConfig next) throws IOException, PluginLoadException;
    }

    private final Target target;
    private final ProxyConfig started;
    private ProxyConfig current;

    /**
     * The admin port's tokens and roles in {@link #current}, minus those that a newer file has revoked although it was
     * not applied.
     */
    private AdminAccess access;

    private volatile Instant appliedAt = Instant.now();

    /** Why the latest version of the file has not been applied; empty if it has been applied. */
    private volatile Optional<String> problem = Optional.empty();

    /** The errors in the file if the last change was rejected because it is invalid. */
    private List<String> errors = List.of();

    /** Whether the user has sent SIGHUP since the file was last changed. */
    private boolean confirmed;

    /**
     * True if restoring the previous configuration after a failed change has failed too, so that plugins may not be
     * running.
     */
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

    /**
     * Returns why the latest version of the file has not been applied, as a sentence, or empty if it has been applied.
     */
    Optional<String> problem() {
        return problem;
    }

    /** Applies the file after SIGHUP, even if it removes clusters or security settings. */
    void reload(ConfigFile file) {
        confirmed = true;
        read(file, List.of());
    }

    /**
     * Applies the file if it has changed. Otherwise, periodically retries an invalid file or a failed restore, because
     * the cause may be gone: a file that the configuration names may have appeared, or a port may have become free.
     */
    void check(ConfigFile file) {
        if (file.hasChanged()) {
            confirmed = false;
            read(file, List.of());
        } else if (incomplete) {
            reapply();
        } else if (isRetryDue() && !errors.isEmpty() && file.isUnchanged()) {
            read(file, errors);
        }
    }

    /** Applies the current configuration again, unless that has just failed. */
    void reapply() {
        if (!incomplete || isRetryDue()) {
            restore();
            lastAttemptNanos = System.nanoTime();
        }
    }

    private boolean isRetryDue() {
        return System.nanoTime() - lastAttemptNanos >= RETRY.toNanos();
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
        if (changed.mode() == Mode.VIEWER && started.mode() != Mode.VIEWER) {
            // A viewer's listener settings are not checked, but this process would open them.
            reject(file, "mode: viewer needs a restart");
            revokeExcept(changed.admin().access());
            return;
        }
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

    /**
     * Revokes the tokens and roles that are missing from a file that is not applied. New tokens and roles in that file
     * are not granted, because the file may be half written.
     */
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

    /**
     * Applies the previous configuration after a failed change, to restart the plugins that were closed for that
     * change.
     */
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
