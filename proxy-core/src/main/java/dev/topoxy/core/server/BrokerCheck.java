package dev.topoxy.core.server;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.AddressCheck;
import dev.topoxy.core.broker.CheckResult;
import dev.topoxy.core.broker.CheckResult.Cause;
import dev.topoxy.core.broker.CheckResult.Failed;
import dev.topoxy.core.broker.CheckResult.Responded;
import dev.topoxy.core.broker.HostResolver;
import dev.topoxy.core.broker.UpstreamException;
import dev.topoxy.core.tls.BrokerTls;
import dev.topoxy.core.tls.BrokerTlsSettings;
import dev.topoxy.core.tls.TlsFileException;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Checks whether brokers respond in Kafka's protocol on connections like the relay's. The start, a reload of TLS files,
 * the readiness check and {@code topoxy doctor} all use it, so that they agree with the relay and with each other.
 *
 * <p>Each call tries all IP addresses of all brokers at once, and blocks. It has an event loop of its own, so that it can
 * run before the proxy opens any port. It does not authenticate.
 *
 * <p>For readiness, the proxy only opens a connection if no relayed connection has had a response for ten seconds.
 *
 * @param name identifies the settings in errors, such as {@code "cluster main"}
 * @param tls TLS settings; empty for plaintext connections
 * @param timeout how long the brokers may be silent. It starts again for a broker that has refused the first TLS handshake
 */
public record BrokerCheck(String name, Optional<BrokerTlsSettings> tls, Duration timeout) {

    private static final int TIMEOUT_STEPS = 20;

    /** Replaces the timeouts that would also count the proxy's own work. */
    private static final Duration NEVER = Duration.ofDays(1);

    /** A check ends long before TCP has to detect a dead peer. */
    private static final TcpTimeouts TCP =
            new TcpTimeouts(Duration.ofHours(1), Duration.ofHours(1), 1, Duration.ZERO, Duration.ZERO);

    /**
     * Sends ApiVersions, and returns the first response. If there is none, returns the failure that says most.
     *
     * @param brokers at least one address
     * @throws TlsFileException if a key file cannot be used
     */
    public CheckResult any(List<HostPort> brokers) throws TlsFileException {
        return run(
                brokers.stream().distinct().toList(),
                fromFiles(),
                new ApiVersionsRequestData(),
                (short) 0,
                BrokerCheck::best);
    }

    /** Like {@link #any(List)}, but with files that have already been loaded. */
    CheckResult any(List<HostPort> brokers, BrokerTls loaded) {
        var method = new Method(Optional.of(loaded), false, AddressCheck::diagnose);
        return run(brokers, method, new ApiVersionsRequestData(), (short) 0, BrokerCheck::best);
    }

    /**
     * Sends a request that needs no login, and returns the result of each broker, in their order.
     *
     * @throws TlsFileException if a key file cannot be used
     */
    public List<CheckResult> each(List<HostPort> brokers, ApiMessage request, short version) throws TlsFileException {
        return run(brokers, fromFiles(), request, version, BrokerCheck::all);
    }

    /**
     * Returns the SASL mechanisms of a broker: none if it needs no login, and empty if it does not respond. Asks for a
     * mechanism that does not exist, to which a broker responds with those that it has.
     */
    public Optional<List<String>> saslMechanisms(HostPort broker) {
        var request = new SaslHandshakeRequestData().setMechanism("NONE");
        try {
            return each(List.of(broker), request, (short) 1).get(0) instanceof Responded responded
                    ? Optional.of(((SaslHandshakeResponseData) responded.response()).mechanisms())
                    : Optional.empty();
        } catch (TlsFileException e) {
            return Optional.empty();
        }
    }

    /** Returns the result of each broker with the keys that a running relay uses, which may differ from the files. */
    List<CheckResult> each(List<HostPort> brokers, BrokerTls inUse, boolean sendsProxyHeader) {
        var method = new Method(Optional.of(inUse), sendsProxyHeader, AddressCheck::check);
        return run(brokers, method, new ApiVersionsRequestData(), (short) 0, BrokerCheck::all);
    }

    /** How a run connects to each address. */
    private record Method(
            Optional<BrokerTls> tls,
            boolean sendsProxyHeader,
            Function<AddressCheck, CompletableFuture<CheckResult>> start) {}

    private Method fromFiles() throws TlsFileException {
        // Loading the files initializes Netty's classes, which has to wait for the preloader.
        ClassPreloader.transport();
        Optional<BrokerTls> loaded = tls.isPresent()
                ? Optional.of(BrokerTls.loadOnce(name + ": upstream.tls", tls.get()))
                : Optional.empty();
        return new Method(loaded, false, AddressCheck::diagnose);
    }

    private <T> T run(
            List<HostPort> brokers,
            Method method,
            ApiMessage request,
            short version,
            Function<List<CompletableFuture<CheckResult>>, CompletableFuture<T>> combine) {
        Transport transport = ClassPreloader.transport();
        // A pool would keep memory for this event loop.
        Bootstrap connections = transport
                .brokerConnections(TCP, NEVER)
                .option(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT);
        EventLoopGroup group = transport.eventLoops(1);
        EventLoop eventLoop = group.next();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Supplier<CompletableFuture<Void>> newTimeout =
                () -> afterIdleTime(eventLoop, timeout).runAfterEither(ended, () -> {});
        CompletableFuture<Void> expired = newTimeout.get();
        try (var resolver = new HostResolver("check", NEVER)) {
            var run = new AddressCheck.Run(
                    eventLoop,
                    connections,
                    resolver,
                    method.tls,
                    method.sendsProxyHeader,
                    request,
                    version,
                    expired,
                    newTimeout);
            return combine.apply(brokers.stream()
                            .map(broker -> lookUp(broker, resolver, expired)
                                    .thenComposeAsync(
                                            addresses -> best(addresses.stream()
                                                    .map(address -> new AddressCheck(run, broker, address))
                                                    .map(method.start)
                                                    .toList()),
                                            eventLoop)
                                    .exceptionally(failure -> new Failed(
                                            broker, Cause.UNKNOWN_HOST, UpstreamException.reasonOf(failure))))
                            .toList())
                    .join();
        } finally {
            // In this order, because a check may try again if it finds its connection closed.
            eventLoop.execute(() -> {
                ended.complete(null);
                group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            });
        }
    }

    /**
     * Completes when the event loop has been idle for about this long. With a low CPU limit, the first handshake of a JVM
     * keeps it busy for seconds, which must not pass for an outage. So this counts short pauses instead of reading a clock.
     */
    static CompletableFuture<Void> afterIdleTime(EventLoopGroup eventLoop, Duration timeout) {
        CompletableFuture<Void> expired = new CompletableFuture<>();
        AtomicInteger steps = new AtomicInteger();
        long pause = timeout.toNanos() / TIMEOUT_STEPS;
        eventLoop.scheduleWithFixedDelay(
                () -> {
                    if (steps.incrementAndGet() == TIMEOUT_STEPS) {
                        expired.complete(null);
                    }
                },
                pause,
                pause,
                TimeUnit.NANOSECONDS);
        return expired;
    }

    private static CompletableFuture<List<InetAddress>> lookUp(
            HostPort broker, HostResolver resolver, CompletableFuture<Void> expired) {
        CompletableFuture<List<InetAddress>> lookup = resolver.resolve(broker.host());
        var unused = expired.thenRun(
                () -> lookup.completeExceptionally(new UnknownHostException("its name was not resolved in time")));
        return lookup;
    }

    /** Completes at the first response, or else with the failure that says most. */
    private static CompletableFuture<CheckResult> best(List<CompletableFuture<CheckResult>> checks) {
        CompletableFuture<CheckResult> best = new CompletableFuture<>();
        List<CompletableFuture<CheckResult>> watched = checks.stream()
                .map(check -> check.whenComplete((result, failure) -> {
                    if (result instanceof Responded) {
                        best.complete(result);
                    }
                }))
                .toList();
        var unused = all(watched)
                .thenAccept(results -> results.stream()
                        .flatMap(result -> result.failure().stream())
                        .max(Comparator.comparing(Failed::cause))
                        .ifPresent(best::complete));
        return best;
    }

    private static CompletableFuture<List<CheckResult>> all(List<CompletableFuture<CheckResult>> checks) {
        return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> checks.stream().map(CompletableFuture::join).toList());
    }
}
