package dev.topoxy.filters.description.store;

import dev.topoxy.core.log.LogText;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the reads and writes of the {@code file} description store, and tells whether its disk hangs or is full.
 *
 * <p>A thread cannot be freed from a disk that hangs, so each call runs on another thread, and its caller gives up after a
 * timeout. Until that call has returned, all new ones fail at once. A late write therefore never replaces a newer one.
 * Thread-safe.
 */
final class DirectoryAccess implements AutoCloseable {

    private static final String HANGS = "the disk does not respond";

    @FunctionalInterface
    interface Read<T> {
        T from(DocumentDirectory directory) throws IOException;
    }

    @FunctionalInterface
    interface Write {
        void to(DocumentDirectory directory) throws IOException;
    }

    private final DocumentDirectory directory;
    private final Executor threads = Executors.newCachedThreadPool(new DefaultThreadFactory("store-disk", true));
    private final Set<CompletableFuture<?>> overdue = ConcurrentHashMap.newKeySet();
    private final WriteOutage writeOutage;

    /** The size of the last write that has failed. A nearly full disk would take a smaller one. */
    private volatile long failedBytes;

    /** Takes over an open directory, and tests whether it can be written. Blocks. */
    DirectoryAccess(DocumentDirectory directory) {
        this.directory = directory;
        writeOutage = new WriteOutage(() -> directory.testWrite(failedBytes));
        try {
            directory.testWrite(0);
        } catch (IOException e) {
            onFailedWrite(0, e);
        }
    }

    <T> T read(Read<T> call) throws IOException {
        if (hangs()) {
            throw new IOException(HANGS);
        }
        var result = new CompletableFuture<T>();
        threads.execute(() -> {
            try {
                result.complete(call.from(directory));
            } catch (Throwable failure) {
                result.completeExceptionally(failure);
            }
        });
        try {
            return result.copy()
                    .orTimeout(HistoryStore.DOCUMENT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                overdue.add(result);
                throw new IOException(HANGS, e);
            }
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Runs a change that needs no free space, such as a deletion. */
    void change(Write call) throws IOException {
        read(opened -> {
            call.to(opened);
            return true;
        });
    }

    /** Runs a write of about this size. If the disk refuses it, an outage begins. */
    void write(long bytes, Write call) throws IOException {
        change(opened -> {
            try {
                call.to(opened);
            } catch (IOException e) {
                onFailedWrite(bytes, e);
                throw e;
            }
        });
    }

    private void onFailedWrite(long bytes, IOException failure) {
        failedBytes = bytes;
        writeOutage.onFailedWrite("writes fail with " + LogText.quotedCause(failure)
                + ". Check the free space and the permissions of " + directory.path());
    }

    private boolean hangs() {
        overdue.removeIf(CompletableFuture::isDone);
        return !overdue.isEmpty();
    }

    /** Returns why the directory cannot be used, as the end of a sentence. Does not block. */
    Optional<String> problem() {
        return hangs() ? Optional.of(HANGS + ". Check the volume of " + directory.path()) : writeOutage.reason();
    }

    /** See {@link DocumentDirectory#assign}. */
    void assign(String clusterId) {
        directory.assign(clusterId);
    }

    boolean hasUnreadable() {
        return directory.hasUnreadable();
    }

    @Override
    public void close() throws IOException {
        writeOutage.close();
        directory.close();
    }
}
