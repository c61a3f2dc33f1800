package dev.topoxy.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stops child processes and then deletes temporary directories when this JVM exits. Only a {@code kill -9} prevents it.
 */
public final class Cleanup {

    private static final Set<Process> PROCESSES = ConcurrentHashMap.newKeySet();
    private static final Set<Path> DIRECTORIES = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(Cleanup::run, "testkit-cleanup"));
    }

    private Cleanup() {}

    static void track(Process process) {
        PROCESSES.removeIf(earlier -> !earlier.isAlive());
        PROCESSES.add(process);
    }

    /** Sends SIGKILL and waits for the process to end, also on an interrupted thread. */
    static void kill(Process process) {
        process.destroyForcibly();
        // For a process that has ended, onExit() waits for whichever process or thread has its id now.
        if (process.isAlive()) {
            process.onExit().join();
        }
    }

    public static Path temporaryDirectory(String prefix) {
        try {
            Path directory = Files.createTempDirectory(prefix);
            DIRECTORIES.add(directory);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a directory of {@link #temporaryDirectory}. Files that disappear in the meantime are ignored. */
    public static void delete(Path directory) {
        try {
            Files.walkFileTree(directory, new Deletion());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        DIRECTORIES.remove(directory);
    }

    private static void run() {
        PROCESSES.forEach(Cleanup::kill);
        DIRECTORIES.forEach(Cleanup::deleteWithRetries);
    }

    /** Tries again when a thread of this JVM creates a file in a directory that is being deleted. */
    private static void deleteWithRetries(Path directory) {
        for (int attempt = 0; attempt < 10 && Files.exists(directory); attempt++) {
            try {
                delete(directory);
            } catch (UncheckedIOException e) {
                Thread.onSpinWait();
            }
        }
    }

    private static final class Deletion extends SimpleFileVisitor<Path> {

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) {
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e) throws IOException {
            Files.deleteIfExists(directory);
            return FileVisitResult.CONTINUE;
        }
    }
}
