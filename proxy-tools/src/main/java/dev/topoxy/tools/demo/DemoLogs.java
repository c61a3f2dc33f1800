package dev.topoxy.tools.demo;

import dev.topoxy.testkit.process.Cleanup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of the demo. They are deleted at the end, except after a failure. */
final class DemoLogs {

    private final Path directory;
    private volatile boolean kept;

    private DemoLogs(Path directory) {
        this.directory = directory;
    }

    /** Call this before anything logs, because the logging configuration writes to {@code demo.log}. */
    static DemoLogs create() {
        try {
            DemoLogs logs = new DemoLogs(Files.createTempDirectory("topoxy-demo-"));
            System.setProperty("demo.log", logs.file("demo.log").toString());
            Runtime.getRuntime().addShutdownHook(new Thread(logs::deleteUnlessKept, "demo-logs"));
            return logs;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Keeps the files after the end. */
    void keep() {
        kept = true;
    }

    /** Copies a log that is about to be deleted. */
    void save(Path log) {
        try {
            Files.copy(log, file(log.getFileName().toString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path directory() {
        return directory;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    private void deleteUnlessKept() {
        if (!kept) {
            Cleanup.delete(directory);
        }
    }
}
