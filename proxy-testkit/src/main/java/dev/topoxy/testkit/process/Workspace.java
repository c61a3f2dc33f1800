package dev.topoxy.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Directories of the proxy-app module. */
public final class Workspace {

    private Workspace() {}

    /** Returns the directory of the proxy-app module. */
    public static Path module() {
        Path start = Path.of(Objects.requireNonNullElse(System.getProperty("basedir"), "."))
                .toAbsolutePath()
                .normalize();
        return Files.isDirectory(start.resolve("src/test/kafka")) ? start : start.resolve("proxy-app");
    }

    /** Returns a directory below {@code target}, and creates it if necessary. */
    public static Path target(String name) {
        try {
            return Files.createDirectories(module().resolve("target").resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a file of {@code src/test/kafka}. */
    public static Path kafkaFile(String name) {
        return module().resolve("src/test/kafka").resolve(name);
    }
}
