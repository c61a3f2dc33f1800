package dev.topoxy.core.broker;

import dev.topoxy.core.address.ConnectFailures;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.broker.CheckResult.Cause;
import dev.topoxy.core.broker.CheckResult.Failed;
import dev.topoxy.core.broker.CheckResult.Responded;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.tls.BrokerTls;
import dev.topoxy.core.tls.TlsProvider;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends a request to one IP address of a broker, and explains a failure. Connects with a {@link BrokerConnector}, as the
 * relay does, but does not log in. Runs on one event loop.
 *
 * <p>A completed handshake would prove too little, because with TLS 1.3 the broker checks the client certificate
 * afterwards, and a load balancer may have no broker behind it.
 *
 * <p>If a handshake fails in a way that may be due to BoringSSL, the check tries the JDK's TLS.
 */
public final class AddressCheck {

    /**
     * How many more handshakes of each provider must confirm that only the JDK's TLS works. With a single one, a load
     * balancer that alternates between a dead and a healthy broker would look the same.
     */
    private static final int CONFIRMATIONS = 4;

    /** How many comparisons must agree if some handshakes of the JDK's TLS fail too. */
    private static final int ROUNDS = 3;

    private static final Duration NO_TIMEOUT = Duration.ZERO;

    /**
     * What the checks of one run share.
     *
     * @param template options of the connections, without event loop and handler
     * @param request a request that brokers respond to before authentication
     * @param expired completes on the event loop when the time is up or the caller stops waiting, which closes the
     *     connections
     * @param newTimeout starts another future like {@code expired}, for an address that has shown that it is not silent
     */
    public record Run(
            EventLoop eventLoop,
            Bootstrap template,
            HostResolver resolver,
            Optional<BrokerTls> tls,
            boolean sendsProxyHeader,
            ApiMessage request,
            short version,
            CompletableFuture<Void> expired,
            Supplier<CompletableFuture<Void>> newTimeout) {}

    /** The outcome of one connection. */
    private record Outcome(CheckResult result, boolean mayDependOnProvider) {}

    private final Run run;
    private final HostPort broker;
    private final InetAddress address;

    public AddressCheck(Run run, HostPort broker, InetAddress address) {
        this.run = run;
        this.broker = broker;
        this.address = address;
    }

    /** Checks the address. The future never fails. */
    public CompletableFuture<CheckResult> check() {
        return ask(TlsProvider.PREFERRED, run.expired).thenCompose(this::tryJdkAfter);
    }

    /** Like {@link #check}, but also finds out whether TLS fails because the port does not use it, and whether the port is a controller's. */
    public CompletableFuture<CheckResult> diagnose() {
        return ask(TlsProvider.PREFERRED, run.expired).thenCompose(first -> {
            CompletableFuture<CheckResult> withTls =
                    tryJdkAfter(first).thenApply(result -> unlessController(result, result));
            if (!mayLackTls(first.result)) {
                return withTls;
            }
            var noTls = new Failed(
                    broker,
                    Cause.PORT_HAS_NO_TLS,
                    "this port does not use TLS: correct the port, or security.protocol");
            CompletableFuture<CheckResult> plain = send(Optional.empty(), Optional.empty(), run.expired);
            return withTls.thenCompose(result -> result instanceof Failed failed
                            && !failed.cause().isDefinite()
                    ? plain.thenApply(other -> other instanceof Responded ? unlessController(other, noTls) : result)
                    : withTls);
        });
    }

    /** Returns {@code conclusion}, unless {@code observed} is the response of a controller. */
    private CheckResult unlessController(CheckResult observed, CheckResult conclusion) {
        return observed instanceof Responded responded && ControllerPort.hasSent(responded.response())
                ? new Failed(
                        broker,
                        Cause.PORT_OF_CONTROLLER,
                        "this is the port of a KRaft controller: " + ControllerPort.FIX)
                : conclusion;
    }

    /** A broker without TLS just closes the connection, and so does a load balancer whose brokers are down. */
    private boolean mayLackTls(CheckResult result) {
        return run.tls.isPresent()
                && result instanceof Failed failed
                && (failed.cause() == Cause.CLOSED || failed.cause() == Cause.NOT_KAFKA);
    }

    private CompletableFuture<CheckResult> tryJdkAfter(Outcome first) {
        if (!first.mayDependOnProvider || !run.tls.orElseThrow().hasChoiceOfProvider()) {
            return CompletableFuture.completedFuture(first.result);
        }
        boolean wasRefused = first.result.failure().orElseThrow().cause().isDefinite();
        return ask(TlsProvider.JDK, wasRefused ? run.newTimeout.get() : run.expired)
                .thenCompose(second -> second.result instanceof Responded responded
                        ? confirm(responded)
                        : CompletableFuture.completedFuture(second.result));
    }

    private CompletableFuture<CheckResult> confirm(Responded withJdk) {
        return onlyJdkWorks(ROUNDS, run.newTimeout.get())
                .thenApply(
                        confirmed -> confirmed ? withJdk : new Responded(broker, withJdk.response(), Optional.empty()));
    }

    /**
     * Tries both providers at the same time, so that an outage hits both or neither. Up to half of the JDK's handshakes
     * may fail, because the address may be a load balancer that still sends connections to a dead broker.
     */
    private CompletableFuture<Boolean> onlyJdkWorks(int rounds, CompletableFuture<Void> deadline) {
        return count(TlsProvider.PREFERRED, deadline, Outcome::mayDependOnProvider)
                .thenCombine(
                        count(TlsProvider.JDK, deadline, outcome -> outcome.result instanceof Responded),
                        (boringSslFailures, jdkResponses) -> boringSslFailures == CONFIRMATIONS ? jdkResponses : 0)
                .thenCompose(forJdk -> {
                    boolean isLikely = forJdk >= CONFIRMATIONS / 2;
                    return isLikely && forJdk < CONFIRMATIONS && rounds > 1
                            ? onlyJdkWorks(rounds - 1, deadline)
                            : CompletableFuture.completedFuture(isLikely);
                });
    }

    private CompletableFuture<Integer> count(
            TlsProvider provider, CompletableFuture<Void> deadline, Predicate<Outcome> expected) {
        return Stream.generate(() -> ask(provider, deadline).thenApply(outcome -> expected.test(outcome) ? 1 : 0))
                .limit(CONFIRMATIONS)
                .reduce((one, other) -> one.thenCombine(other, Integer::sum))
                .orElseThrow();
    }

    private CompletableFuture<Outcome> ask(TlsProvider provider, CompletableFuture<Void> deadline) {
        AtomicBoolean mayDependOnProvider = new AtomicBoolean();
        Optional<TlsHandshake.Factory> handshakes = run.tls.map(tls -> (allocator, peer) -> new TlsHandshake(
                tls.newHandler(provider, allocator, peer.host()),
                failure -> mayDependOnProvider.set(failure.mayDependOnProvider())));
        return send(handshakes, run.tls.map(tls -> provider), deadline)
                .thenApply(result -> new Outcome(result, mayDependOnProvider.get()));
    }

    private CompletableFuture<CheckResult> send(
            Optional<TlsHandshake.Factory> tls, Optional<TlsProvider> provider, CompletableFuture<Void> deadline) {
        CompletableFuture<CheckResult> result =
                deadline.thenApply(expired -> new Failed(broker, Cause.SILENT, "there was no response"));
        if (result.isDone()) {
            return result;
        }
        CompletableFuture<BrokerConnection> connecting = connector(tls).connectAt(run.eventLoop, broker, address);
        var unusedResponse = connecting
                .thenCompose(connection -> Probe.send(connection, run.request, run.version))
                .handle((response, failure) -> result.complete(
                        failure == null ? new Responded(broker, response, provider) : explain(failure)));
        return result.whenComplete((done, failure) -> {
            connecting.cancel(false);
            var unusedClose =
                    connecting.thenAccept(connection -> connection.channel().close());
        });
    }

    /** Returns a connector that shares no state with the relay, so that a check changes no metric or reported problem. */
    private BrokerConnector connector(Optional<TlsHandshake.Factory> tls) {
        return new BrokerConnector(
                run.template,
                run.resolver,
                new BrokerHandshake.Steps(tls, Optional.empty(), run.sendsProxyHeader, NO_TIMEOUT),
                new ConnectFailures(System::nanoTime),
                new LoopGuard(new OwnListeners(), any -> false),
                RelayListener.NONE);
    }

    private Failed explain(Throwable failure) {
        TlsFailure ofTls = TlsFailure.of(failure);
        if (ofTls != TlsFailure.CLOSED) {
            return new Failed(broker, ofTls.cause(), TlsFailure.describe(failure));
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnreachableException unreachable) {
                return new Failed(
                        broker,
                        unreachable.getCause() == null ? Cause.UNREACHABLE : Cause.CLOSED,
                        unreachable.attempts().get(0).reason());
            }
            if (cause instanceof MalformedFrameException) {
                String reason = String.valueOf(cause.getMessage());
                return new Failed(
                        broker, cause instanceof TlsPortException ? Cause.PORT_HAS_TLS : Cause.NOT_KAFKA, reason);
            }
        }
        return new Failed(broker, Cause.CLOSED, "the connection was accepted, but ended without a response");
    }
}
