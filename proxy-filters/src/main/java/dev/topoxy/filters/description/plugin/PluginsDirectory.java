package dev.topoxy.filters.description.plugin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory of plugin jars. Each jar and each sub-directory of jars is one plugin with a separate class loader. */
final class PluginsDirectory {

    private final Path directory;

    PluginsDirectory(Path directory) {
        this.directory = directory;
    }

    /** Returns a class loader for the jar or sub-directory that contains the class. The caller must close it. */
    Optional<URLClassLoader> findLoader(String className) throws PluginLoadException {
        List<Bundle> matches = new ArrayList<>();
        for (Bundle bundle : bundles()) {
            if (bundle.contains(className)) {
                matches.add(bundle);
            }
        }
        if (matches.size() > 1) {
            throw new PluginLoadException("plugin: class " + className + " is in more than one jar or sub-directory"
                    + " of plugins.directory " + directory + ": "
                    + String.join(
                            " and ",
                            matches.stream()
                                    .map(bundle -> bundle.path.getFileName().toString())
                                    .toList())
                    + ": keep only one of them");
        }
        return matches.isEmpty()
                ? Optional.empty()
                : Optional.of(new URLClassLoader("plugin", matches.get(0).urls(), new SharedClasses()));
    }

    private List<Bundle> bundles() throws PluginLoadException {
        if (!Files.isDirectory(directory)) {
            throw new PluginLoadException(
                    "plugins.directory: " + directory + " is not a directory: create it or correct the setting");
        }
        var bundles = new ArrayList<Bundle>();
        for (Path entry : list(directory)) {
            if (isJar(entry)) {
                bundles.add(new Bundle(entry, List.of(entry)));
            } else if (Files.isDirectory(entry)) {
                List<Path> jars =
                        list(entry).stream().filter(PluginsDirectory::isJar).toList();
                bundles.add(new Bundle(entry, jars));
            }
        }
        return bundles;
    }

    private static List<Path> list(Path directory) throws PluginLoadException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            throw new PluginLoadException("plugins.directory: cannot list " + directory + ": " + e.getMessage(), e);
        }
    }

    private static boolean isJar(Path path) {
        return path.getFileName().toString().endsWith(".jar") && Files.isRegularFile(path);
    }

    private record Bundle(Path path, List<Path> jars) {

        boolean contains(String className) throws PluginLoadException {
            String entry = className.replace('.', '/') + ".class";
            for (Path jar : jars) {
                try (var file = new JarFile(jar.toFile())) {
                    if (file.getEntry(entry) != null) {
                        return true;
                    }
                } catch (IOException | SecurityException e) {
                    throw new PluginLoadException(
                            "plugins.directory: " + jar + " is not a readable jar (" + e.getMessage()
                                    + "): replace or remove it",
                            e);
                }
            }
            return false;
        }

        URL[] urls() throws PluginLoadException {
            var urls = new URL[jars.size()];
            for (int i = 0; i < urls.length; i++) {
                try {
                    urls[i] = jars.get(i).toUri().toURL();
                } catch (MalformedURLException e) {
                    throw new PluginLoadException(
                            "plugins.directory: invalid file name " + jars.get(i) + ": rename the file", e);
                }
            }
            return urls;
        }
    }

    /**
     * The parent of a plugin's class loader. It provides the JDK and only those classes that the plugin and the
     * proxy must share. A plugin can therefore include any version of any other library.
     */
    private static final class SharedClasses extends ClassLoader {

        private static final List<String> SHARED = List.of("dev.topoxy.plugin.", "org.apache.kafka.", "org.slf4j.");
        private static final ClassLoader PRODUCT = SharedClasses.class.getClassLoader();

        private SharedClasses() {
            super(ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (SHARED.stream().anyMatch(name::startsWith)) {
                return PRODUCT.loadClass(name);
            }
            throw new ClassNotFoundException(name);
        }

        @Override
        protected @Nullable URL findResource(String name) {
            return null;
        }

        @Override
        protected Enumeration<URL> findResources(String name) {
            return Collections.emptyEnumeration();
        }
    }
}
