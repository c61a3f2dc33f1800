package dev.topoxy.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Limits how many integration test classes run at once in all JVMs of a build, so that none times out for lack of CPU.
 * One class more than there are cores may always run. A further one starts when the running ones leave CPU time unused,
 * as those do that mostly wait. Each running class holds a lock on one byte of a file.
 */
final class CpuSlots implements TestExecutionListener {

    private static final int ALWAYS_ALLOWED = Runtime.getRuntime().availableProcessors() + 1;

    /** More than a build has JVMs. */
    private static final int SLOTS = 64;

    /** Long enough that a class which has just started shows its load. */
    private static final Duration MEASUREMENT = Duration.ofSeconds(6);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private static final double SPARE_CPU = 0.15;

    private final Map<TestIdentifier, FileChannel> held = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        if (!(test.getSource().orElse(null) instanceof ClassSource source
                && source.getClassName().endsWith("IT"))) {
            return;
        }
        try {
            FileChannel file = FileChannel.open(Workspace.target("it").resolve("slots.lock"), CREATE, WRITE);
            held.put(test, file);
            // Keeps a JVM that has just released its slot from overtaking one that waits.
            try (FileLock firstInLine = file.lock(SLOTS, 1, false)) {
                awaitTurn(file);
                lockSlot(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitTurn(FileChannel file) throws IOException, InterruptedException {
        SpareCpu spare;
        do {
            spare = new SpareCpu();
            for (int poll = 0; poll < MEASUREMENT.dividedBy(POLL_INTERVAL); poll++) {
                if (runningClasses(file) < ALWAYS_ALLOWED) {
                    return;
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        } while (spare.share() <= SPARE_CPU);
    }

    private static int runningClasses(FileChannel file) throws IOException {
        int running = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            try (FileLock free = file.tryLock(slot, 1, false)) {
                running += free == null ? 1 : 0;
            }
        }
        return running;
    }

    private static void lockSlot(FileChannel file) throws IOException {
        for (int slot = 0; slot < SLOTS; slot++) {
            if (file.tryLock(slot, 1, false) != null) {
                return;
            }
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        FileChannel file = held.remove(test);
        if (file != null) {
            try {
                file.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
