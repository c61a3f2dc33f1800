package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.description.store.StoreRefusedException;
import dev.topoxy.filters.support.KafkaAccess;
import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the plugin that is configured for a cluster, and other classes that users provide. */
public final class PluginLoader {

    private static final Logger log = LoggerFactory.getLogger(PluginLoader.class);

    private static final ClassLoader PRODUCT = PluginLoader.class.getClassLoader();

    private final TopologyDescriptionSettings settings;
    private final String name;

    PluginLoader(TopologyDescriptionSettings settings) {
        this.settings = settings;
        this.name = settings.plugin();
    }

    /**
     * Checks that the plugin's class exists, without running its code.
     *
     * @throws PluginLoadException if the class does not exist or cannot be used as a plugin
     */
    public static void check(TopologyDescriptionSettings settings) throws PluginLoadException {
        if (!BuiltInStores.names().contains(settings.plugin())) {
            new PluginLoader(settings).check();
        }
    }

    /**
     * Loads any class without initializing it. Its libraries may differ in version from the proxy's.
     *
     * @param pluginsDirectory the directory of plugins, if it exists. The class may also be on the class path
     * @throws PluginLoadException if the class does not exist or cannot be loaded; the message says how to fix that
     */
    public static Class<?> loadClass(String name, Optional<Path> pluginsDirectory) throws PluginLoadException {
        Optional<URLClassLoader> jars = jarLoader(name, pluginsDirectory);
        try {
            return Class.forName(name, false, jars.isPresent() ? jars.get() : PRODUCT);
        } catch (ClassNotFoundException | LinkageError e) {
            throw new PluginLoadException(
                    "class " + name + " cannot be loaded (" + e + "): put its jar and its libraries into one"
                            + " sub-directory of plugins.directory",
                    e);
        }
    }

    /**
     * Returns a class loader for the jars in {@code plugins.directory} that belong to the class. If no jar contains the
     * class, returns empty, and the class is loaded from the class path.
     */
    private static Optional<URLClassLoader> jarLoader(String className, Optional<Path> pluginsDirectory)
            throws PluginLoadException {
        return pluginsDirectory.isPresent()
                ? new PluginsDirectory(pluginsDirectory.get()).findLoader(className)
                : Optional.empty();
    }

    private void check() throws PluginLoadException {
        Optional<URLClassLoader> jars = jarLoader(name, settings.pluginsDirectory());
        try (Closeable resources = closing(jars)) {
            constructor(jars.isPresent() ? jars.get() : PRODUCT);
        } catch (IOException e) {
            throw new PluginLoadException(problem("is in a jar that cannot be closed: " + e.getMessage()), e);
        }
    }

    /** Creates and configures the built-in store or plugin. See {@link BuiltInStores#create}. */
    LoadedPlugin load(KafkaAccess cluster, HeapShare storeShare, StartPolicy policy) throws PluginLoadException {
        Optional<HistoryStore> store = BuiltInStores.create(name, cluster, storeShare);
        if (store.isPresent()) {
            return configured(store.get(), PRODUCT, () -> {}, policy);
        }
        Optional<URLClassLoader> jars = jarLoader(name, settings.pluginsDirectory());
        ClassLoader loader = jars.isPresent() ? jars.get() : PRODUCT;
        Closeable resources = closing(jars);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return configured(create(constructor(loader)), loader, resources, policy);
        } catch (PluginLoadException e) {
            throw closeAfter(e, resources);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static Closeable closing(Optional<URLClassLoader> jars) {
        return jars.isPresent() ? jars.get() : () -> {};
    }

    private Constructor<?> constructor(ClassLoader loader) throws PluginLoadException {
        try {
            Class<?> type = Class.forName(name, false, loader);
            if (!isPlugin(type)) {
                throw new PluginLoadException(problem("implements neither "
                        + StreamsGroupTopologyDescriptionPlugin.class.getName() + " nor "
                        + org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin.class
                                .getName()
                        + ": specify a class that implements one of them"));
            }
            if (Modifier.isAbstract(type.getModifiers()) || !Modifier.isPublic(type.getModifiers())) {
                throw new PluginLoadException(problem(
                        "is abstract or not public: make it public and not abstract, or specify another class"));
            }
            return type.getConstructor();
        } catch (ClassNotFoundException e) {
            throw new PluginLoadException(notFound(), e);
        } catch (NoSuchMethodException e) {
            throw new PluginLoadException(problem("has no public constructor without arguments: add one"), e);
        } catch (UnsupportedClassVersionError e) {
            throw new PluginLoadException(
                    problem("requires a newer Java version than " + Runtime.version() + " (" + e.getMessage()
                            + "): run the proxy with that version, or compile the plugin for this one"),
                    e);
        } catch (LinkageError e) {
            throw new PluginLoadException(linkage(e), e);
        }
    }

    private AutoCloseable create(Constructor<?> constructor) throws PluginLoadException {
        try {
            return (AutoCloseable) constructor.newInstance();
        } catch (InvocationTargetException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof LinkageError linkage) {
                throw new PluginLoadException(linkage(linkage), linkage);
            }
            throw new PluginLoadException.Retriable(
                    problem("failed in its constructor with " + PluginFailures.describe(cause)), cause);
        } catch (ExceptionInInitializerError e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new PluginLoadException.Retriable(
                    problem("failed to initialize its static fields with " + PluginFailures.describe(cause)), cause);
        } catch (LinkageError e) {
            throw new PluginLoadException(linkage(e), e);
        } catch (ReflectiveOperationException e) {
            throw new PluginLoadException(problem("cannot be created: " + PluginFailures.describe(e)), e);
        }
    }

    private static boolean isPlugin(Class<?> type) {
        return StreamsGroupTopologyDescriptionPlugin.class.isAssignableFrom(type)
                || org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin.class
                        .isAssignableFrom(type);
    }

    private LoadedPlugin configured(AutoCloseable plugin, ClassLoader loader, Closeable resources, StartPolicy policy)
            throws PluginLoadException {
        try {
            ((Configurable) plugin).configure(settings.pluginConfig());
            return new LoadedPlugin(name, plugin, loader, resources);
        } catch (ConfigException e) {
            if (e instanceof StoreRefusedException && policy == StartPolicy.RETRY) {
                log.warn("Relaying traffic without topology descriptions until the {} store is accepted.", name);
                return new LoadedPlugin(name, plugin, loader, resources);
            }
            throw closeAfter(new PluginLoadException("plugin.config of " + name + ": " + e.getMessage(), e), plugin);
        } catch (LinkageError e) {
            throw closeAfter(new PluginLoadException(linkage(e), e), plugin);
        } catch (Throwable e) {
            throw closeAfter(
                    new PluginLoadException.Retriable(
                            problem("threw an exception when it was configured with the settings "
                                    + settings.pluginConfig().keySet() + ": " + PluginFailures.describe(e)),
                            e),
                    plugin);
        }
    }

    private String problem(String text) {
        return "plugin: class " + name + " " + text;
    }

    private String notFound() {
        String where = settings.pluginsDirectory()
                .map(directory -> "neither in a jar of plugins.directory " + directory + " nor on the class path: "
                        + "correct the name, or put the plugin's jar there")
                .orElse("not on the class path, and plugins.directory is not set: "
                        + "correct the name, or set plugins.directory to the directory of the plugin's jar");
        return problem("is " + where);
    }

    private String linkage(LinkageError error) {
        return problem("requires a class that is missing or incompatible (" + PluginFailures.describe(error)
                + "): put the plugin's jar and its libraries into one sub-directory of plugins.directory");
    }

    private static PluginLoadException closeAfter(PluginLoadException failure, AutoCloseable resource) {
        try {
            resource.close();
        } catch (Throwable e) {
            failure.addSuppressed(e);
        }
        return failure;
    }
}
