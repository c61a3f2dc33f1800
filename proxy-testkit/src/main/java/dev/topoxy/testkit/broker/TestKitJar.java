package dev.topoxy.testkit.broker;

import dev.topoxy.testkit.process.ParentWatch;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.zip.CRC32;

/**
 * A jar with the classes of the test kit that run in the JVM of a broker. Class data sharing does not support
 * directories on the class path.
 */
final class TestKitJar {

    private static final List<Class<?>> CLASSES = List.of(BrokerMain.class, ParentWatch.class);

    private TestKitJar() {}

    /**
     * Returns the jar, whose name contains a checksum of its content. An existing jar is not written again, because CDS
     * archives check its modification time.
     */
    static synchronized Path get() {
        try {
            CRC32 crc = new CRC32();
            for (Class<?> each : CLASSES) {
                crc.update(bytes(each));
            }
            Path jar = Workspace.cache().resolve("broker-main-" + Long.toHexString(crc.getValue()) + ".jar");
            if (!Files.exists(jar)) {
                Path fresh = Files.createTempFile(jar.getParent(), "broker-main", ".new");
                write(fresh);
                Files.move(fresh, jar, StandardCopyOption.ATOMIC_MOVE);
            }
            return jar;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path jar) throws IOException {
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream out = new JarOutputStream(file)) {
            for (Class<?> each : CLASSES) {
                out.putNextEntry(new JarEntry(path(each)));
                out.write(bytes(each));
                out.closeEntry();
            }
        }
    }

    private static byte[] bytes(Class<?> type) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(type.getClassLoader().getResourceAsStream(path(type)), type.getName())) {
            return in.readAllBytes();
        }
    }

    private static String path(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }
}
