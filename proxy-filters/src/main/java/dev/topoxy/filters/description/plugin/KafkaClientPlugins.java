package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.support.KafkaAccess;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds classes in the plugins directory for Topoxy's own Kafka clients, such as a SASL login module that their
 * settings name.
 */
public record KafkaClientPlugins(Path directory) implements KafkaAccess.Plugins {

    /**
     * The loaders by their jars. They last as long as the process, because a login module registers its SASL mechanism
     * in the JVM, and because clients are created again and again.
     */
    private static final Map<String, ClassLoader> LOADERS = new HashMap<>();

    /** Returns the classes in the directory, if it exists. */
    public static KafkaAccess.Plugins of(Optional<Path> directory) {
        return directory.<KafkaAccess.Plugins>map(KafkaClientPlugins::new).orElse(NONE);
    }

    @Override
    public Optional<ClassLoader> loaderOf(String className) throws IOException {
        try {
            // A loader opens its jars on first use, so one that is not kept needs no closing.
            return new PluginsDirectory(directory).findLoader(className).map(KafkaClientPlugins::shared);
        } catch (PluginLoadException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static synchronized ClassLoader shared(URLClassLoader loader) {
        return LOADERS.computeIfAbsent(Arrays.toString(loader.getURLs()), jars -> loader);
    }
}
