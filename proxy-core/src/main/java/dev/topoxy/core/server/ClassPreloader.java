package dev.topoxy.core.server;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.core.wire.ErrorCodes;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Speeds up startup. Loads the classes that every proxy needs, more than a thousand, on a background thread. Start
 * it early, for instance before the configuration is read.
 *
 * <p>Other classes contribute too: {@link ErrorCodes} avoids loading {@link Errors} before the first response, and the
 * records {@link HostPort} and {@link ApiVersionRange} define their methods, because generating them at runtime takes
 * time.
 */
public final class ClassPreloader {

    private static final String SELECTOR_PROVIDER = "java.nio.channels.spi.SelectorProvider";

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
            setSelectorProvider();
            transport.complete(Transport.ready());
        } catch (RuntimeException | Error e) {
            transport.completeExceptionally(e);
        }
        // Loads a thousand classes.
        ApiKeys.API_VERSIONS.latestVersion();
    }

    /**
     * Loads {@link Errors}, so that no event loop has to wait for it later. It creates a lambda and loads an exception
     * class for each error. Called when the proxy accepts clients.
     */
    public static void loadErrors() {
        Errors.forCode(ErrorCodes.NONE);
    }

    /**
     * Sets the class name of Java's selector provider. Netty's epoll transport opens a Java selector when it loads. If
     * the name is not set, Java first searches every jar for a provider, which takes a twentieth of the startup time.
     */
    private static void setSelectorProvider() {
        try {
            String provider = Class.forName("sun.nio.ch.EPollSelectorProvider").getName();
            if (System.getProperty(SELECTOR_PROVIDER) == null) {
                System.setProperty(SELECTOR_PROVIDER, provider);
            }
        } catch (ClassNotFoundException e) {
            // Not Linux, or a JDK in which the class has another name.
        }
    }

    /**
     * Returns the transport. Blocks until its classes are loaded, because two threads that initialize Netty's classes
     * at the same time can deadlock.
     */
    static Transport transport() {
        return transport.join();
    }
}
