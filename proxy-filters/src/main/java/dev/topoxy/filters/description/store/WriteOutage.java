package dev.topoxy.filters.description.store;

import dev.topoxy.filters.support.Backoff;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the writes of a description store fail. An outage begins with a failed write, and ends when a test write
 * succeeds, because the next real write may be days away. Test writes are only made during an outage, on a thread of their
 * own. An outage is only reported, and keeps no real write from being tried. Thread-safe.
 *
 * <p>Test writes are retried with a backoff of up to 15 seconds. The {@code file} store is also unavailable while a
 * read or write has taken more than 10 seconds.
 */
public final class WriteOutage implements AutoCloseable {

    private static final Backoff BACKOFF = Backoff.of(1_000, 15_000, 0.2);

    /** A write that changes no description. It blocks, and throws if it fails. */
    @FunctionalInterface
    public interface TestWrite {
        void run() throws IOException, ExecutionException, InterruptedException;
    }

    private final TestWrite testWrite;
    private final AtomicReference<@Nullable String> reason = new AtomicReference<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    public WriteOutage(TestWrite testWrite) {
        this.testWrite = testWrite;
    }

    /** Begins an outage, or replaces the reason of the current one. Does not block. */
    public void onFailedWrite(String why) {
        if (reason.getAndSet(why) == null) {
            var thread = new Thread(this::testUntilWritable, "store-write-test");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Returns why the last write has failed. Empty if there is no outage. */
    public Optional<String> reason() {
        return Optional.ofNullable(reason.get());
    }

    private void testUntilWritable() {
        try {
            for (int attempt = 0; !closed.await(BACKOFF.delayMs(attempt), TimeUnit.MILLISECONDS); attempt++) {
                if (isWritable()) {
                    reason.set(null);
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isWritable() throws InterruptedException {
        try {
            testWrite.run();
            return true;
        } catch (IOException | ExecutionException | RuntimeException e) {
            return false;
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
