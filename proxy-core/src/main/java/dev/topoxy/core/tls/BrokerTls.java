package dev.topoxy.core.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Provides TLS for connections to brokers. Reloads the key and certificate files when they change. Thread-safe.
 *
 * <p>Detecting that a broker needs the JDK's TLS causes five failed handshakes at the broker, and is repeated about
 * once an hour. After any single failed handshake, no session with that broker is resumed for an hour.
 *
 * <p>Such a failure happens behind an SNI router that reads only the first packet, if the session ticket is large. The
 * client then retries.
 */
public final class BrokerTls implements AutoCloseable {

    /** Decides whether changed files, which could be loaded, replace those in use. */
    @FunctionalInterface
    public interface ChangeCheck {

        /** Throws to keep the files in use. The check is then repeated later. May block. */
        void run(BrokerTls changed) throws IOException;
    }

    /** The JDK's session cache cannot be turned off, but it ignores a peer without a port. */
    private static final int NO_PORT = -1;

    private final Supplier<BrokerContexts> client;
    private final Runnable stopWatching;

    private BrokerTls(Supplier<BrokerContexts> client, Runnable stopWatching) {
        this.client = client;
        this.stopWatching = stopWatching;
    }

    /**
     * Loads the files once. Neither watches them nor warns that a certificate expires.
     *
     * @param name identifies this configuration in logs and metrics
     * @throws TlsFileException if the files cannot be used
     */
    public static BrokerTls loadOnce(String name, BrokerTlsSettings settings) throws TlsFileException {
        try {
            return of(BrokerContexts.load(settings));
        } catch (IOException e) {
            throw new TlsFileException(name + ": " + e.getMessage(), e);
        }
    }

    static BrokerTls of(BrokerContexts contexts) {
        return new BrokerTls(() -> contexts, () -> {});
    }

    /** Like {@link #loadOnce}, but watches the settings and their files, and applies the changes that pass a check. */
    public static BrokerTls open(String name, BrokerTlsSource source, TlsReloader reloader, ChangeCheck check)
            throws TlsFileException {
        Reloadable<BrokerContexts> client =
                reloader.watch(name, List.of(), new BrokerTlsLoader(source, check), BrokerContexts::expires);
        return new BrokerTls(client::current, () -> reloader.unwatch(client));
    }

    /**
     * Checks that the files can be loaded and that the settings work together.
     *
     * @throws IOException if the check fails, with a message for the user
     */
    public static void checkFiles(BrokerTlsSettings settings) throws IOException {
        BrokerContexts.load(settings);
    }

    /** Stops watching the files. Existing connections are not affected. */
    @Override
    public void close() {
        stopWatching.run();
    }

    /** Returns how often changed files have been applied. */
    public int version() {
        return client.get().version();
    }

    /** Returns the heap that TLS adds to a connection. */
    public int bytesPerConnection(TlsProvider provider) {
        return SslContexts.bytesPerConnection(client.get().of(provider).fresh());
    }

    /**
     * Returns a host name without a trailing dot, which is the form that SNI and certificates use (RFC 6066). With the
     * dot, Netty would send no SNI.
     */
    public static String peerName(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Returns whether the providers differ. If not, only one implementation can work with the settings. */
    public boolean hasChoiceOfProvider() {
        return client.get().providers().size() > 1;
    }

    /** Creates the engine for a new connection of one of Topoxy's own Kafka clients, which use the JDK's TLS. */
    public SSLEngine newEngine(String host, int port) {
        return client.get()
                .of(TlsProvider.JDK)
                .resuming()
                .newEngine(UnpooledByteBufAllocator.DEFAULT, peerName(host), port);
    }

    /** Loads the files once, for a caller that needs the JDK's {@code SSLContext}. */
    public static JdkSslContext loadJdkContext(BrokerTlsSettings settings) throws IOException {
        return (JdkSslContext) BrokerContexts.load(settings, SslProvider.JDK);
    }

    /** Creates the handler for a new connection, which resumes an earlier session if there is one. */
    public SslHandler newResumingHandler(TlsProvider provider, ByteBufAllocator allocator, String host, int port) {
        return client.get().of(provider).resuming().newHandler(allocator, peerName(host), port);
    }

    /** Creates the handler for a new connection, which makes a full handshake. */
    public SslHandler newHandler(TlsProvider provider, ByteBufAllocator allocator, String host) {
        return client.get().of(provider).fresh().newHandler(allocator, peerName(host), NO_PORT);
    }
}
