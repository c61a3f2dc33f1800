package dev.topoxy.filters.description.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks for each group id one at a time, in the order of their submission. Tasks of different groups do not
 * wait for each other.
 */
final class SerialExecutor {

    private final ConcurrentHashMap<String, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    /**
     * Runs the task when all earlier tasks of the group have completed. If the group has no pending task, the task runs
     * on the calling thread. Otherwise it runs on the thread that completes the previous task.
     *
     * @param work the task; may block, but must complete, or all later tasks of the group wait forever
     */
    <T extends @Nullable Object> CompletableFuture<T> submit(String groupId, Supplier<CompletableFuture<T>> work) {
        var result = new CompletableFuture<T>();
        CompletableFuture<?> before = last.put(groupId, result);
        CompletableFuture<?> start = before == null ? CompletableFuture.completedFuture(null) : before;
        CompletableFuture<Void> unused = start.handle((done, failure) -> null)
                .thenCompose(turn -> work.get())
                .handle((value, failure) -> {
                    last.remove(groupId, result);
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                    return null;
                });
        return result;
    }
}
