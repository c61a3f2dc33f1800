package dev.topoxy.core.server;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Speeds up startup by loading classes on a background thread. These are the classes of Netty and Kafka that every
 * proxy needs. Start the preloading early, for instance before the configuration is read.
 */
public final class ClassPreloader {
    private static final CompletableFuture<Transport> transport = new CompletableFuture<>();

    static {
        Thread thread = new Thread(ClassPreloader::load, "class-preloader");
        thread.setDaemon(true);
        thread.start();
    }

    private ClassPreloader() {}

    /** Starts the preloading. Has no effect if it has already started. */
    public static void start() {
        // The call initializes the class, and the static initializer starts the thread.
    }

    private static void load() {
        try {
            transport.complete(Transport.ready());
        } catch (RuntimeException | Error e) {
            transport.completeExceptionally(e);
        }
        // These calls load the classes for each API and each error. Otherwise, an event loop would have to wait while
        // they load.
        ApiKeys.API_VERSIONS.latestVersion();
        Errors.forCode(Errors.NONE.code());
    }

    /**
     * Returns the transport. Blocks until its classes are loaded, because two threads that initialize Netty's classes
     * at the same time can deadlock.
     */
    static Transport transport() {
        return transport.join();
    }
}
