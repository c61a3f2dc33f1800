package dev.topoxy.testkit.broker;

import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A jar with a topology description plugin for the interface of Kafka 4.4, packaged as an operator would install it.
 * The group id selects its behaviour; see {@code proxy-testkit/src/main/plugin}.
 */
public final class TestPluginJar {

    public static final String CLASS_NAME = "dev.topoxy.testplugin.SteerablePlugin";

    /** The broker setting that names the plugin class. */
    public static final String BROKER_SETTING = "group.streams.topology.description.plugin.class";

    private TestPluginJar() {}

    /** Returns the jar. Compiles it if its source is newer. */
    public static synchronized Path get() {
        return built(
                CLASS_NAME,
                Workspace.cache().resolve("test-plugin.jar"),
                KafkaArtifacts.brokerClassPath(KafkaArtifacts.V4_4));
    }

    /** Returns a jar with one class of {@code proxy-testkit/src/main/plugin}. Compiles it if its source is newer. */
    public static synchronized Path built(String className, Path jar, String classPath) {
        return built(Workspace.kitFile("plugin").resolve(className.replace('.', '/') + ".java"), jar, classPath);
    }

    /** Returns a jar with the class of a source file. Compiles it if its source is newer. */
    public static synchronized Path built(Path source, Path jar, String classPath) {
        try {
            if (!Files.exists(jar) || Files.getLastModifiedTime(jar).compareTo(Files.getLastModifiedTime(source)) < 0) {
                build(source, jar, classPath);
            }
            return jar;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void build(Path source, Path jar, String classPath) throws IOException {
        Path classes = Cleanup.temporaryDirectory("topoxy-plugin-");
        compile(source, classes, classPath);
        Path fresh = Files.createTempFile(jar.getParent(), "plugin", ".new");
        try (OutputStream file = Files.newOutputStream(fresh);
                JarOutputStream out = new JarOutputStream(file);
                Stream<Path> found = Files.walk(classes)) {
            for (Path each : found.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(new JarEntry(classes.relativize(each).toString()));
                Files.copy(each, out);
                out.closeEntry();
            }
        }
        Files.move(fresh, jar, StandardCopyOption.ATOMIC_MOVE);
        Cleanup.delete(classes);
    }

    private static void compile(Path source, Path classes, String classPath) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter output = new StringWriter();
        List<String> options = List.of("--release", "17", "-d", classes.toString(), "-cp", classPath);
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(
                            output, files, null, options, null, files.getJavaFileObjects(source.toFile()))
                    .call();
            if (!compiled) {
                throw new IllegalStateException(source + " does not compile:\n" + output);
            }
        }
    }
}
