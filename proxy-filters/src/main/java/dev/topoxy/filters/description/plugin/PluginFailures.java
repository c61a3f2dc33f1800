package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.description.plugin.PluginCallException.Reason;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.StoreFullException;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/** Classifies the failures of plugins, and converts them to log messages and to errors for clients. */
final class PluginFailures {

    /**
     * The message for unexpected failures. The plugin's own message is not returned, because it may contain secrets.
     */
    static final String UNEXPECTED = "The topology description plugin failed. See the proxy log.";

    private PluginFailures() {}

    /** Returns the plugin's exception, without the exceptions that wrap it. */
    static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while (isWrapper(cause) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    private static boolean isWrapper(Throwable failure) {
        return failure instanceof CompletionException
                || failure instanceof ExecutionException
                || (failure instanceof PluginCallException call && call.reason() == Reason.THREW);
    }

    /**
     * Returns whether the call failed before it reached the plugin, or was aborted because the plugin is closing. Such
     * a failure says nothing about the plugin's data.
     */
    static boolean wasNotCalled(@Nullable Throwable failure) {
        return failure != null
                && cause(failure) instanceof PluginCallException call
                && (call.reason() == Reason.REFUSED || call.reason() == Reason.CLOSED);
    }

    /** Returns whether a built-in store, or a plugin with the interface of KIP-1331, has rejected a description. */
    static boolean isRejection(Throwable failure) {
        Throwable cause = cause(failure);
        return cause instanceof InvalidRequestException || cause instanceof TopologyDescriptionTooLargeException;
    }

    /**
     * Returns a future that has failed with the error for the client. An {@code InvalidRequestException} of the plugin
     * is kept. Any other failure becomes STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, with the plugin's exception as the
     * cause.
     */
    static CompletableFuture<Void> toClientError(Throwable failure) {
        Throwable cause = cause(failure);
        if (cause instanceof InvalidRequestException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
        boolean safeForClients = cause instanceof TopologyDescriptionTooLargeException
                || cause instanceof StoreFullException
                || cause instanceof DescriptionStoreException
                || cause instanceof PluginCallException;
        String message = safeForClients ? cause.getMessage() : UNEXPECTED;
        ApiException failed = new PushFailedException(reason(cause), message);
        failed.initCause(cause);
        return CompletableFuture.failedFuture(failed);
    }

    static PushFailedException.Reason reason(Throwable cause) {
        if (cause instanceof TopologyDescriptionTooLargeException) {
            return PushFailedException.Reason.TOO_LARGE;
        }
        boolean isSlow = cause instanceof PluginCallException call
                && (call.reason() == Reason.TIMED_OUT || call.reason() == Reason.REFUSED);
        return isSlow ? PushFailedException.Reason.TOO_SLOW : PushFailedException.Reason.BROKEN;
    }

    /**
     * Returns the class, message and origin of an exception for a log line. The stack trace is left out, because it
     * would write text from clients to the log unescaped and over many lines.
     */
    static String describe(Throwable failure) {
        if (failure instanceof PluginCallException || failure instanceof DescriptionStoreException) {
            return String.valueOf(failure.getMessage());
        }
        StackTraceElement[] trace = failure.getStackTrace();
        return failure.getClass().getName()
                + (failure.getMessage() == null ? "" : ": " + LogText.quoted(failure.getMessage()))
                + (trace.length == 0 ? "" : " at " + trace[0]);
    }
}
