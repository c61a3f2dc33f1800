package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.plugin.PluginsDirectory.JarVersion;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The class loader of a topology description plugin. The next start of the plugin reuses it, because the classes of
 * real libraries can rarely be unloaded: a thread, a shutdown hook or a registry of the JDK refers to them. With a new
 * loader for each attempt, a plugin that keeps failing to start would fill the memory.
 *
 * <p>A loader has one user at a time, from {@link #acquire} to {@link #release}, so the plugins of two clusters share
 * no static fields. A loader is discarded if a jar in the directory has changed, or if one of its classes has failed to
 * initialize, which the JVM never tries again.
 */
final class PluginClassLoader extends URLClassLoader {

    private static final Logger log = LoggerFactory.getLogger(PluginClassLoader.class);

    /** The loaders without a user. Guarded by itself. */
    private static final List<PluginClassLoader> IDLE = new ArrayList<>();

    static {
        registerAsParallelCapable();
    }

    private final Path directory;
    private final List<JarVersion> contents;
    private final List<Path> jars;

    /** The copy of {@link JdbcDrivers} in this loader; null until code of the plugin is about to run. */
    private volatile @Nullable Class<?> jdbcDrivers;

    private PluginClassLoader(Path directory, List<JarVersion> contents, List<Path> jars) {
        super("plugin", PluginsDirectory.urls(jars), PluginsDirectory.sharedClasses());
        this.directory = directory;
        this.contents = contents;
        this.jars = jars;
    }

    /** Returns a loader for the jar or sub-directory that contains the class, if there is one. */
    static Optional<PluginClassLoader> acquire(Path directory, String className) throws PluginLoadException {
        var plugins = new PluginsDirectory(directory);
        List<JarVersion> contents = plugins.contents();
        takeOutdated(directory, contents).forEach(PluginClassLoader::discard);
        return plugins.findJars(className)
                .map(jars ->
                        takeIdle(contents, jars).orElseGet(() -> new PluginClassLoader(directory, contents, jars)));
    }

    private static List<PluginClassLoader> takeOutdated(Path directory, List<JarVersion> contents) {
        synchronized (IDLE) {
            List<PluginClassLoader> outdated = IDLE.stream()
                    .filter(loader -> loader.directory.equals(directory) && !loader.contents.equals(contents))
                    .toList();
            IDLE.removeAll(outdated);
            return outdated;
        }
    }

    private static Optional<PluginClassLoader> takeIdle(List<JarVersion> contents, List<Path> jars) {
        synchronized (IDLE) {
            Optional<PluginClassLoader> found = IDLE.stream()
                    .filter(loader -> loader.contents.equals(contents) && loader.jars.equals(jars))
                    .findFirst();
            found.ifPresent(IDLE::remove);
            return found;
        }
    }

    /** Makes this loader available for the next start. */
    void release() {
        synchronized (IDLE) {
            IDLE.add(0, this);
        }
    }

    /** Closes the jars, and deregisters their JDBC drivers so that the classes can be unloaded. */
    void discard() {
        try (this) {
            if (jdbcDrivers != null) {
                callJdbcDrivers("deregister");
            }
        } catch (IOException e) {
            log.warn("Cannot close the jars {}: {}", jars, PluginFailures.describe(e));
        }
    }

    /** Lets {@code DriverManager} find the JDBC drivers in the jars. This runs code of the drivers. */
    void registerJdbcDrivers() {
        callJdbcDrivers("register");
    }

    /** Only logs a failure, because a plugin may not need the driver. */
    private void callJdbcDrivers(String methodName) {
        try {
            Method method = jdbcDrivers().getDeclaredMethod(methodName);
            method.setAccessible(true);
            method.invoke(null);
        } catch (ReflectiveOperationException | IOException | LinkageError e) {
            log.warn(
                    "Cannot {} the JDBC drivers in {}: {}",
                    methodName,
                    jars,
                    PluginFailures.describe(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    private Class<?> jdbcDrivers() throws IOException {
        Class<?> copy = jdbcDrivers;
        if (copy == null) {
            try (InputStream file = JdbcDrivers.class.getResourceAsStream("JdbcDrivers.class")) {
                byte[] code = Objects.requireNonNull(file).readAllBytes();
                copy = defineClass(JdbcDrivers.class.getName(), code, 0, code.length);
            }
            jdbcDrivers = copy;
        }
        return copy;
    }
}
