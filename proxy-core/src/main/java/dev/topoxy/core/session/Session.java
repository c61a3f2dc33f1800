package dev.topoxy.core.session;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.ListenerEndpoint;
import dev.topoxy.core.broker.BrokerConnection;
import dev.topoxy.core.broker.StandIns;
import dev.topoxy.core.broker.UnreachableException;
import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.event.Side;
import dev.topoxy.core.identity.ClientInfo;
import dev.topoxy.core.limit.ConnectionMemory;
import dev.topoxy.core.log.ConnectionId;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client connection and its broker connection. Both connections use the same event loop, and the session runs on that
 * event loop. A session goes through these phases:
 *
 * <pre>
 * Silent --first byte--> Connecting --broker connected--> Relaying --broker disconnected or error--> Closing --> Closed
 *     \                       \                               \-----------client disconnected-------------------/
 *      \-----------------------\-------------------------------------------------------------------------------/
 * </pre>
 *
 * <p>Only this class changes the phase. Other classes can end a session in one of three ways: after all pending
 * requests have been answered ({@link #closeWhenIdle}), after the responses that have already arrived have been
 * delivered ({@link #close}), or at once ({@link #abort}).
 */
public final class Session {

    private static final Logger log = LoggerFactory.getLogger(Session.class);

    /** Reasons to drop pending responses: the client cannot receive them, or there is no memory for them. */
    private static final Set<CloseReason.Kind> ABORTS = EnumSet.of(
            CloseReason.Kind.CLIENT_IO_ERROR, CloseReason.Kind.CLIENT_VANISHED, CloseReason.Kind.OUT_OF_MEMORY);

    private static final CloseReason EVICTED = new CloseReason(
            CloseReason.Kind.TOO_MANY_CONNECTIONS,
            "a new connection needed its memory, and the broker had not accepted the client yet");

    /**
     * The time after which a broker that has not sent its first response is reported. This is shorter than any client's
     * timeout for that response.
     */
    private static final Duration NO_RESPONSE = Duration.ofSeconds(5);

    private sealed interface Phase {
        record Silent() implements Phase {}

        record Connecting(CompletableFuture<BrokerConnection> broker) implements Phase {}

        record Relaying(Relay relay) implements Phase {}

        /** The broker's connection is closed. The client still gets the responses received before that. */
        record Closing(Relay relay) implements Phase {}

        record Closed() implements Phase {}
    }

    private final ConnectionId id;
    private final SessionReporter reporter;
    private final Channel client;
    private final ClientInfo clientInfo;
    private final SessionSettings settings;
    private final ConnectionMemory.Lease memory;
    private final ProgressTimeout idleTimeout;
    private final ProgressTimeout closeTimeout;
    private Phase phase = new Phase.Silent();
    private int reads;
    private volatile boolean wasBrokerActive;
    private @Nullable Future<?> firstRequestTimeout;
    private @Nullable Future<?> firstResponseTimeout;

    /**
     * The reason why the session was asked to end after its last response. This reason is reported, unless an
     * unexpected event ends the session first.
     */
    private @Nullable CloseReason requestedReason;

    /**
     * Whether the session is part of a graceful shutdown, which has its own deadline. Otherwise, {@link #closeTimeout}
     * limits the time until the session ends.
     */
    private boolean draining;

    private Session(
            ConnectionId id,
            Channel client,
            ClientInfo clientInfo,
            SessionSettings settings,
            ConnectionMemory.Lease memory) {
        this.id = id;
        this.client = client;
        this.clientInfo = clientInfo;
        this.settings = settings;
        this.memory = memory;
        reporter = new SessionReporter(id, clientInfo, settings);
        idleTimeout = new ProgressTimeout(client.eventLoop(), settings.limits().maxIdle());
        closeTimeout = new ProgressTimeout(client.eventLoop(), settings.limits().requestStallTimeout());
    }

    /**
     * Starts a session for an accepted connection. No Kafka request may have been read from the connection yet. The
     * session connects to a broker when the client sends its first bytes. A port check therefore causes no broker
     * connection.
     *
     * @param clientInfo the client and the endpoint that it connected to
     * @param memory the heap that is reserved for the connection; the caller releases it
     * @param onClosed the callback that runs once, when the client's connection is closed
     */
    public static Session open(
            ConnectionId id,
            Channel client,
            ClientInfo clientInfo,
            SessionSettings settings,
            ConnectionMemory.Lease memory,
            Consumer<Session> onClosed) {
        Session session = new Session(id, client, clientInfo, settings, memory);
        session.start();
        client.closeFuture().addListener(closed -> {
            session.abort(new CloseReason(CloseReason.Kind.CLIENT_CLOSED, "the client closed the connection"));
            onClosed.accept(session);
        });
        return session;
    }

    private void start() {
        log.debug("Connection {}: accepted from {} at {}", id, clientInfo.address(), clientInfo.endpoint());
        settings.listener().connectionOpened();
        memory.onEviction(() -> eventLoop().execute(() -> abort(EVICTED)));
        client.pipeline().addLast(new EarlyInputBuffer(this));
        idleTimeout.start(() -> reads, this::closeIfIdle);
        limitFirstRequest();
    }

    /** Connects to a broker after the client has sent its first bytes. */
    void connect() {
        if (!(phase instanceof Phase.Silent)) {
            return;
        }
        long start = System.nanoTime();
        List<HostPort> candidates = settings.addresses().candidates(clientInfo.endpoint());
        CompletableFuture<BrokerConnection> connecting = settings.connector()
                .connect(
                        client.eventLoop(),
                        candidates,
                        StandIns.of(settings.addresses(), endpoint()),
                        clientInfo.address(),
                        (InetSocketAddress) client.localAddress());
        enter(new Phase.Connecting(connecting));
        checkLater(() -> reporter.stillConnecting(candidates));
        var unused = connecting.whenComplete((broker, failure) -> {
            if (failure == null) {
                connected(broker, System.nanoTime() - start);
            } else {
                connectFailed(failure);
            }
        });
    }

    private void connectFailed(Throwable failure) {
        CloseReason.Kind kind = CloseReason.Kind.BROKER_UNREACHABLE;
        if (failure instanceof UnreachableException attempts) {
            reporter.allFailed(attempts.attempts());
            if (attempts.hasFailedLogin()) {
                kind = CloseReason.Kind.BROKER_LOGIN_FAILED;
            }
        }
        close(new CloseReason(kind, String.valueOf(failure.getMessage())));
    }

    private void connected(BrokerConnection broker, long nanos) {
        settings.listener().brokerConnected(nanos);
        log.debug("Connection {}: connected to broker {}", id, broker.address());
        Relay relay = new Relay(this, client, broker);
        enter(new Phase.Relaying(relay));
        expectFirstResponse(relay.diagnostics(), false);
        relay.start();
        EarlyInputBuffer earlyInput = client.pipeline().get(EarlyInputBuffer.class);
        if (earlyInput != null) {
            earlyInput.handOver();
        }
    }

    /**
     * Checks every five seconds whether the broker has sent its first response, and reports the broker each time that
     * it has not. The same goes for the login and the first Metadata request. The checks continue for as long as the
     * client waits.
     *
     * @param wasWaiting whether the client was waiting at the last check; if not, its request may be brand new
     */
    private void expectFirstResponse(ConnectionDiagnostics connection, boolean wasWaiting) {
        checkLater(() -> {
            Optional<Short> overdue = connection.unansweredBeforeAcceptance().filter(SessionReporter::isAnsweredAtOnce);
            if (connection.awaitsApiVersions()) {
                reporter.noResponse(connection, "there was no response");
            } else if (overdue.isEmpty()) {
                return;
            } else if (wasWaiting) {
                reporter.unanswered(connection, overdue.get());
            }
            expectFirstResponse(connection, true);
        });
    }

    /** Schedules the next check of the way to the first response, in place of an earlier one. */
    private void checkLater(Runnable check) {
        if (firstResponseTimeout != null) {
            firstResponseTimeout.cancel(false);
        }
        firstResponseTimeout = eventLoop().schedule(check, NO_RESPONSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void enter(Phase next) {
        assert eventLoop().inEventLoop();
        phase = next;
    }

    private void limitFirstRequest() {
        firstRequestTimeout = client.eventLoop()
                .schedule(
                        this::checkFirstRequest, settings.firstRequestTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Closes the connection if the client has not sent a complete request in time. */
    private void checkFirstRequest() {
        if (phase instanceof Phase.Connecting) {
            // The proxy is still connecting to a broker. That delay is not the client's fault, so restart the timer.
            limitFirstRequest();
        } else if (!(phase instanceof Phase.Relaying relaying && relaying.relay.hasReadRequest())) {
            close(new CloseReason(
                    CloseReason.Kind.NO_REQUEST,
                    "no complete request within handshake.timeout.ms of "
                            + settings.firstRequestTimeout().toMillis()));
        }
    }

    /**
     * Ends the session. Stops reading from both sides, but still sends the client the responses that have been
     * received.
     */
    public void close(CloseReason cause) {
        assert eventLoop().inEventLoop();
        if (phase instanceof Phase.Relaying relaying) {
            enter(new Phase.Closing(relaying.relay));
            CloseReason reason = reasonToReport(cause);
            relaying.relay.stop();
            report(relaying.relay, reason);
            limitClosing(reason);
            relaying.relay.deliverReceivedResponses();
        } else if (!(phase instanceof Phase.Closing)) {
            abort(cause);
        }
    }

    /** Ends the session and drops all unsent data. */
    public void abort(CloseReason cause) {
        assert eventLoop().inEventLoop();
        Phase before = phase;
        if (before instanceof Phase.Closed) {
            return;
        }
        enter(new Phase.Closed());
        closeTimeout.cancel();
        if (before instanceof Phase.Closing closing) {
            closing.relay.release();
        } else if (before instanceof Phase.Relaying relaying) {
            relaying.relay.stop();
            relaying.relay.release();
            report(relaying.relay, reasonToReport(cause));
        } else {
            if (before instanceof Phase.Connecting connecting) {
                connecting.broker.cancel(false);
            }
            report(null, reasonToReport(cause));
        }
        UnsentData.closeAndDrop(client);
    }

    private CloseReason reasonToReport(CloseReason cause) {
        return requestedReason == null || cause.kind().isUnexpected() ? cause : requestedReason;
    }

    /** Cancels the timers, and reports the end of the session. Called once, when the session stops relaying. */
    private void report(@Nullable Relay relay, CloseReason reason) {
        if (firstRequestTimeout != null) {
            firstRequestTimeout.cancel(false);
        }
        if (firstResponseTimeout != null) {
            firstResponseTimeout.cancel(false);
        }
        idleTimeout.cancel();
        wasBrokerActive = false;
        reporter.ended(relay, reason);
    }

    /**
     * Ends the session after the last pending response. No more requests are accepted until then. Can be called from
     * any thread.
     */
    public void closeWhenIdle(CloseReason reason) {
        client.eventLoop().execute(() -> {
            if (!isClosed()) {
                requestedReason = reason;
                limitClosing(reason);
                stopRequests(reason);
            }
        });
    }

    /**
     * Ends the session like {@link #closeWhenIdle}, but without a time limit. The caller sets the limit by calling
     * {@link #close}. Can be called from any thread.
     */
    public void drain(CloseReason reason) {
        client.eventLoop().execute(() -> {
            requestedReason = reason;
            draining = true;
            closeTimeout.cancel();
            stopRequests(reason);
        });
    }

    private void stopRequests(CloseReason reason) {
        if (phase instanceof Phase.Relaying relaying) {
            relaying.relay.stopRequests();
        } else {
            close(reason);
        }
    }

    /** Limits the time until the session ends. Called after one side has closed its connection or failed. */
    void expectEnd(CloseReason reason) {
        if (!isClosed()) {
            limitClosing(reason);
        }
    }

    /** Ends the session if it makes no progress. A peer that is still sending or receiving bytes is not cut off. */
    private void limitClosing(CloseReason reason) {
        if (!draining) {
            closeTimeout.start(this::progress, () -> {
                if (isClosed()) {
                    abort(reason);
                } else {
                    close(reason);
                }
            });
        }
    }

    private Relay.Progress progress() {
        Relay relay = relay();
        return relay == null ? Relay.Progress.NONE : relay.progress();
    }

    /** Ends the session after an error on the channel of the given side. */
    void failed(Throwable cause, Side side) {
        assert eventLoop().inEventLoop();
        CloseReason reason = ChannelEvents.closeReason(cause, side);
        if (reason.kind() == CloseReason.Kind.INTERNAL_ERROR && !isClosed()) {
            reporter.internalError(cause);
        }
        if (ABORTS.contains(reason.kind())) {
            abort(reason);
        } else {
            close(reason);
        }
        if (reason.kind() == CloseReason.Kind.OUT_OF_MEMORY) {
            settings.directMemory().freeMemory();
        }
    }

    /** Returns whether the session has stopped relaying. The client may still be receiving its last responses. */
    public boolean isClosed() {
        return phase instanceof Phase.Closing || phase instanceof Phase.Closed;
    }

    ConnectionId id() {
        return id;
    }

    /** Returns the event loop on which the session runs. */
    public EventLoop eventLoop() {
        return client.eventLoop();
    }

    SessionReporter reporter() {
        return reporter;
    }

    SessionSettings settings() {
        return settings;
    }

    ConnectionMemory.Lease memory() {
        return memory;
    }

    ClientInfo clientInfo() {
        return clientInfo;
    }

    /** Restarts the idle timeout after bytes have arrived from either side. */
    void countRead() {
        reads++;
    }

    /** Records that the broker has sent part of a response. */
    void brokerIsActive() {
        if (!wasBrokerActive && !isClosed()) {
            wasBrokerActive = true;
        }
    }

    /** Returns whether the broker has responded since the last call, and is still connected. Can be called from any thread. */
    public boolean getAndResetBrokerActivity() {
        boolean wasActive = wasBrokerActive;
        wasBrokerActive = false;
        return wasActive;
    }

    private void closeIfIdle() {
        if (pendingRequests() == 0 && !(phase instanceof Phase.Connecting)) {
            closeWhenIdle(new CloseReason(
                    CloseReason.Kind.IDLE,
                    "idle for limits.connections.max.idle.ms of "
                            + settings.limits().maxIdle().toMillis()));
        }
    }

    /** Returns the number of bytes not yet sent to either side. */
    public long unsentBytes() {
        assert eventLoop().inEventLoop();
        return progress().unsent();
    }

    private @Nullable Relay relay() {
        if (phase instanceof Phase.Relaying relaying) {
            return relaying.relay;
        }
        return phase instanceof Phase.Closing closing ? closing.relay : null;
    }

    /** Returns the number of client requests without a complete response. */
    public int pendingRequests() {
        assert eventLoop().inEventLoop();
        return phase instanceof Phase.Relaying relaying ? relaying.relay.pendingRequests() : 0;
    }

    /** Returns the endpoint that the client connected to. */
    public ListenerEndpoint endpoint() {
        return clientInfo.endpoint();
    }

    /**
     * Ends the session if a node's new address shows that it leads to the wrong broker, or if it is still connecting to
     * that node's previous address. Can be called from any thread.
     */
    public void closeIfMisdirected(AddressBook.NodeMoved moved) {
        eventLoop().execute(() -> {
            boolean isMisdirected = phase instanceof Phase.Relaying relaying
                    ? relaying.relay.router().isAtOtherNode()
                    : phase instanceof Phase.Connecting
                            && settings.addresses().nodeAt(endpoint()).equals(Optional.of(moved.nodeId()));
            if (isMisdirected) {
                closeWhenIdle(new CloseReason(CloseReason.Kind.BROKER_MOVED, "the broker has another address now"));
            }
        });
    }

    /**
     * Asks the broker for its cluster, with the client's login. Can be called from any thread.
     *
     * @return a future that completes if the broker responds as part of the known cluster. It fails if the broker cannot
     *     be asked or the connection ends, and has no timeout
     */
    public CompletableFuture<Void> askForCluster() {
        return CompletableFuture.completedFuture(this)
                .thenComposeAsync(
                        any -> phase instanceof Phase.Relaying relaying
                                ? relaying.relay.router().askForCluster()
                                : CompletableFuture.failedFuture(new IllegalStateException("No broker is connected.")),
                        eventLoop());
    }
}
