package dev.topoxy.testkit.broker;

import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/**
 * A CDS archive for one class path, which halves the start time of a broker. The first broker that stops gracefully
 * writes it. Until then, brokers start without an archive.
 */
final class CdsArchive {

    private final Path archive;
    private final Path fresh;

    private CdsArchive(Path archive, Path fresh) {
        this.archive = archive;
        this.fresh = fresh;
    }

    static CdsArchive of(String version, String classPath) {
        String name = "broker-" + version;
        String key = Integer.toHexString((classPath + System.getProperty("java.vm.version")).hashCode());
        Path directory = Workspace.cache();
        Path archive = directory.resolve(name + "-" + key + ".jsa");
        return new CdsArchive(archive, directory.resolve(name + "-" + key + "." + System.nanoTime() + ".new"));
    }

    boolean exists() {
        return Files.exists(archive);
    }

    /** Returns whether a broker should write the archive. A plain {@code mvn verify} starts too few to gain from it. */
    boolean isWanted() {
        return !exists() && !Boolean.getBoolean("test.cds.skip");
    }

    /** Returns the JVM arguments that use the archive if it exists. */
    List<String> readingArgs() {
        return exists() ? quiet("-XX:SharedArchiveFile=" + archive) : List.of();
    }

    /** Returns the JVM arguments that write the archive when the JVM exits. */
    List<String> writingArgs() {
        return quiet("-XX:ArchiveClassesAtExit=" + fresh);
    }

    private static List<String> quiet(String argument) {
        return List.of(argument, "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    /** Moves the archive that an ended JVM has written to its final path. */
    Optional<Path> keep() {
        if (!Files.exists(fresh)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.move(fresh, archive, StandardCopyOption.ATOMIC_MOVE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
