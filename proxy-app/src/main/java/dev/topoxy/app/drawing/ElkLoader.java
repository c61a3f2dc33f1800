package dev.topoxy.app.drawing;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.Nullable;

/**
 * Loads Eclipse ELK, the library that lays out topology diagrams, from {@code lib/layout} of the distribution when the
 * first diagram is requested. ELK is not on the class path, because Java would then open its JAR files at each start
 * and keep their indexes in memory.
 *
 * <p>The JAR files are signed. This class does not verify the signatures, which would slow down the first diagram.
 */
final class ElkLoader extends ClassLoader {

    /** The class that uses ELK. It must be loaded by the same class loader as ELK. */
    private static final String LAYOUT = "dev.topoxy.app.drawing.ElkLayout";

    static {
        registerAsParallelCapable();
    }

    /** A lazy holder: ELK is loaded when this class is first used. */
    private static final class Loaded {
        static final Constructor<?> LAYOUT = load();
    }

    private final List<JarFile> files = new ArrayList<>();

    private ElkLoader(File[] layout) throws IOException, URISyntaxException {
        super(ElkLoader.class.getClassLoader());
        URL here = ElkLoader.class.getProtectionDomain().getCodeSource().getLocation();
        files.add(new JarFile(new File(here.toURI()), false));
        for (File file : layout) {
            files.add(new JarFile(file, false));
        }
    }

    /** Returns a function that lays out one connected graph. */
    @SuppressWarnings("unchecked")
    static BiFunction<Graph, Integer, Layout> newLayout() {
        try {
            return (BiFunction<Graph, Integer, Layout>) Loaded.LAYOUT.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Constructor<?> load() {
        File @Nullable [] files = Path.of(System.getProperty("topoxy.home", ""), "lib", "layout")
                .toFile()
                .listFiles((directory, name) -> name.endsWith(".jar"));
        try {
            // In tests, ELK is on the class path.
            ClassLoader loader = files == null ? ElkLoader.class.getClassLoader() : new ElkLoader(files);
            return Class.forName(LAYOUT, true, loader).getConstructor();
        } catch (ReflectiveOperationException | IOException | URISyntaxException e) {
            throw new IllegalStateException("cannot load ELK from lib/layout", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        // Asking the parent first would search the whole class path in vain for hundreds of classes.
        if (!name.startsWith(LAYOUT) && !name.startsWith("org.eclipse.") && !name.startsWith("com.google.common.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/') + ".class";
        for (JarFile file : files) {
            ZipEntry entry = file.getEntry(path);
            if (entry != null) {
                try (InputStream in = file.getInputStream(entry)) {
                    byte[] code = in.readAllBytes();
                    return defineClass(name, code, 0, code.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        }
        throw new ClassNotFoundException(name);
    }
}
