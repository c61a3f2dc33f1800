package dev.topoxy.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The directories of the checkout that tests and tools read and write. */
public final class Workspace {

    private Workspace() {}

    /** Returns the directory of the module whose test or tool is running. */
    public static Path module() {
        return Path.of(System.getProperty("basedir", ".")).toAbsolutePath().normalize();
    }

    /** Returns the top directory of the checkout. */
    public static Path root() {
        return module().resolve("..").normalize();
    }

    /** Returns the directory that has the archive of the distribution. */
    public static Path archives() {
        return root().resolve("proxy-app/target");
    }

    /** Returns the unpacked distribution. */
    public static Path distribution() {
        return archives().resolve("topoxy");
    }

    /** Returns a directory below the {@code target} of {@link #module}, and creates it if necessary. */
    public static Path target(String name) {
        return created(module().resolve("target").resolve(name));
    }

    /** Returns the directory for what is slow to make and serves all modules, such as the class paths of brokers. */
    public static Path cache() {
        return created(root().resolve("proxy-testkit/target/cache"));
    }

    /** Returns a file or directory of {@code proxy-testkit/src/main}. */
    public static Path kitFile(String name) {
        return root().resolve("proxy-testkit/src/main").resolve(name);
    }

    /** Returns a file of {@code proxy-testkit/src/main/kafka}. */
    public static Path kafkaFile(String name) {
        return kitFile("kafka").resolve(name);
    }

    private static Path created(Path directory) {
        try {
            return Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
