package dev.topoxy.app.startup;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.core.file.FileChanges;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Watches the configuration file of a running proxy for changes, and reads it again. Not thread-safe. */
public final class ConfigFile {

    private final Path path;
    private final ConfigLoader loader;
    private final FileChanges changes;

    /**
     * Starts watching the file. Call this before the configuration is loaded for the first time, so that no change is
     * missed.
     *
     * @param loader loader for a changed file
     */
    public ConfigFile(Path path, ConfigLoader loader) {
        this.path = path;
        this.loader = loader;
        this.changes = new FileChanges(List.of(path));
    }

    /** Returns whether the file has changed since it was read, and is not being written any more. */
    boolean hasChanged() {
        return changes.detect();
    }

    /**
     * Returns whether the file is the same as when it was read. Unlike {@code hasChanged}, this notices a write that is
     * still in progress.
     */
    boolean isUnchanged() {
        return changes.isUnchanged();
    }

    /**
     * Reads the file. Returns empty if the file changed while it was being read. {@link #hasChanged} reports that
     * change later.
     */
    Optional<ProxyConfig> read() throws InvalidConfigException {
        changes.markRead();
        try {
            ProxyConfig config = loader.fromFile(path);
            return isUnchanged() ? Optional.of(config) : Optional.empty();
        } catch (InvalidConfigException e) {
            if (isUnchanged()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
