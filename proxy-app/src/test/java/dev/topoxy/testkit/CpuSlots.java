package dev.topoxy.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Limits how many integration test classes run at once in all JVMs of a build, so that none times out for lack of CPU.
 * Classes with the tag {@code light} mostly wait, and need no slot. A slot is a lock on one byte of a file.
 */
final class CpuSlots implements TestExecutionListener {

    private static final int SLOTS = Runtime.getRuntime().availableProcessors() + 1;

    private final Map<TestIdentifier, FileChannel> held = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        if (!needsSlot(test)) {
            return;
        }
        try {
            FileChannel file = FileChannel.open(Workspace.target("it").resolve("slots.lock"), CREATE, WRITE);
            held.put(test, file);
            // Keeps a JVM that has just released its slot from overtaking one that waits.
            try (FileLock firstInLine = file.lock(SLOTS, 1, false)) {
                Awaitility.await()
                        .forever()
                        .pollInSameThread()
                        .dontCatchUncaughtExceptions()
                        .until(() -> tryLockSlot(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean needsSlot(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof ClassSource source
                && source.getClassName().endsWith("IT")
                && !test.getTags().contains(TestTag.create("light"));
    }

    private static boolean tryLockSlot(FileChannel file) throws IOException {
        for (int slot = 0; slot < SLOTS; slot++) {
            if (file.tryLock(slot, 1, false) != null) {
                return true;
            }
        }
        return false;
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
