package dev.topoxy.plugin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the methods that a subclass of {@link TopologyDescriptionStore} implements. Converts their exceptions and null
 * results to failed futures.
 */
final class StoreCalls {

    private StoreCalls() {}

    static <T extends @Nullable Object> CompletableFuture<T> of(StoreCall<T> call) {
        try {
            CompletableFuture<T> future = call.run();
            return future != null
                    ? future
                    : CompletableFuture.failedFuture(new IllegalStateException("the store returned null"));
        } catch (Throwable failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    static <T extends @Nullable Object> void of(
            StoreCall<T> call, BiConsumer<? super T, ? super @Nullable Throwable> outcome) {
        CompletableFuture<T> unused = of(call).whenComplete(outcome);
    }

    /** Returns the original exception of a failed future, without the exceptions that wrap it. */
    static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    @FunctionalInterface
    interface StoreCall<T extends @Nullable Object> {
        CompletableFuture<T> run();
    }
}
