package dev.topoxy.filters.description.store.kafka;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks up to which offset this proxy has read each partition of a {@link SharedTopic}, so that a writer can wait
 * until its own record has been read back. Thread-safe.
 */
final class ReadPositions {

    private final ConcurrentHashMap<Integer, Long> last = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Position, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();

    /** Marks all records up to and including the given offset as read. Called only by the reader thread. */
    void read(int partition, long offset) {
        // The offset can be lower than before if the topic is read again from its beginning.
        last.merge(partition, offset, Math::max);
        CompletableFuture<Boolean> future = waiting.remove(new Position(partition, offset));
        if (future != null) {
            future.complete(true);
        }
    }

    boolean isRead(int partition, long offset) {
        return last.getOrDefault(partition, -1L) >= offset;
    }

    /**
     * Resets the positions, for example because the topic was created again. Callers that wait for a record keep
     * waiting.
     */
    void startOver() {
        last.clear();
    }

    /**
     * Completes with true when the record has been read. The caller can complete the future with another value to stop
     * waiting.
     */
    CompletableFuture<Boolean> awaitRead(int partition, long offset) {
        var position = new Position(partition, offset);
        var future = new CompletableFuture<Boolean>();
        waiting.put(position, future);
        // Check only after registering the wait. Otherwise a record that is read between the two steps would be missed.
        if (isRead(partition, offset)) {
            future.complete(true);
        }
        CompletableFuture<Boolean> unused = future.whenComplete((read, failure) -> waiting.remove(position, future));
        return future;
    }

    private record Position(int partition, long offset) {}
}
