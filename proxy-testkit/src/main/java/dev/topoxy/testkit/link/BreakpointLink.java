package dev.topoxy.testkit.link;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.NextBroker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.awaitility.Awaitility;

/**
 * A {@link Forwarder} to a broker that stops connections at chosen messages. A test can then kill the proxy or the broker at
 * exactly this moment.
 */
public final class BreakpointLink implements AutoCloseable {

    /** A message at which one connection stops. Neither this message nor any later one in its direction is forwarded. */
    public static final class Breakpoint {

        private final String clientId;
        private final List<ApiKeys> requests;
        private final boolean atResponse;
        private volatile boolean reached;

        private Breakpoint(String clientId, List<ApiKeys> requests, boolean atResponse) {
            this.clientId = clientId;
            this.requests = requests;
            this.atResponse = atResponse;
        }

        /** Waits until a connection has stopped here. */
        public void awaitReached() {
            Awaitility.await(clientId + " at " + requests)
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> reached);
        }
    }

    private record Cut(
            String clientId, Predicate<StreamsGroupHeartbeatResponseData> response, CompletableFuture<Void> done) {}

    private record Delay(String clientId, ApiKeys api, Duration time) {}

    private final Forwarder forwarder;
    private final List<Breakpoint> breakpoints = new CopyOnWriteArrayList<>();
    private final List<Cut> cuts = new CopyOnWriteArrayList<>();
    private final List<Delay> delays = new CopyOnWriteArrayList<>();

    private final Semaphore heartbeatResponses = new Semaphore(Integer.MAX_VALUE);

    private final BiFunction<RequestHeader, ByteBuffer, ByteBuffer> changeOfStreamsResponses;

    private BreakpointLink(KafkaBroker broker, BiFunction<RequestHeader, ByteBuffer, ByteBuffer> change)
            throws IOException {
        changeOfStreamsResponses = change;
        forwarder = Forwarder.between(
                broker.linkPort(),
                broker.port(KafkaBroker.LINKED),
                client -> forwarded -> new Connection(forwarded).start());
    }

    /** Forwards to the {@link KafkaBroker#LINKED} listener of a broker. */
    public static BreakpointLink before(KafkaBroker broker) throws IOException {
        return new BreakpointLink(broker, (request, response) -> response);
    }

    /** Forwards like {@link #before}, and changes the broker's responses to those of the {@link NextBroker}. */
    public static BreakpointLink beforeNextReleaseOf(KafkaBroker broker) throws IOException {
        return new BreakpointLink(broker, new NextBroker()::change);
    }

    public String address() {
        return forwarder.address();
    }

    /**
     * Stops a connection at the last of these requests, which the broker does not receive.
     *
     * @param clientId the first characters of the client id in the requests
     * @param requests requests of one connection, in this order; there may be others between them
     */
    public Breakpoint atRequest(String clientId, ApiKeys... requests) {
        return add(new Breakpoint(clientId, List.of(requests), false));
    }

    /** Stops a connection at the response to the last of these requests, after the broker has handled it. */
    public Breakpoint atResponse(String clientId, ApiKeys... requests) {
        return add(new Breakpoint(clientId, List.of(requests), true));
    }

    /** Closes a connection instead of forwarding the next heartbeat response that matches. Completes when it has. */
    public CompletableFuture<Void> cutAt(String clientId, Predicate<StreamsGroupHeartbeatResponseData> response) {
        Cut cut = new Cut(clientId, response, new CompletableFuture<>());
        cuts.add(cut);
        return cut.done();
    }

    /** Completes at the next heartbeat response that matches. */
    public CompletableFuture<Void> watch(String clientId, Predicate<StreamsGroupHeartbeatResponseData> response) {
        CompletableFuture<Void> seen = new CompletableFuture<>();
        var unused = cutAt(clientId, each -> {
            if (response.test(each)) {
                seen.complete(null);
            }
            return false;
        });
        return seen;
    }

    /** Delays the next requests of an API, and all that follow them on their connections. */
    public void delay(String clientId, ApiKeys api, int requests, Duration time) {
        delays.addAll(Collections.nCopies(requests, new Delay(clientId, api, time)));
    }

    /** Returns the number of delays that have not begun yet. */
    public int remainingDelays() {
        return delays.size();
    }

    /** Delays the responses to heartbeats, and all that follow them, until they are released. */
    public void holdHeartbeatResponses() {
        heartbeatResponses.drainPermits();
    }

    public boolean holdsHeartbeatResponse() {
        return heartbeatResponses.hasQueuedThreads();
    }

    public void releaseHeartbeatResponses() {
        heartbeatResponses.release(Integer.MAX_VALUE);
    }

    private Breakpoint add(Breakpoint breakpoint) {
        breakpoints.add(breakpoint);
        return breakpoint;
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Forwards messages up to the first at which the direction stops, and discards the rest. */
    private static ForwardedConnection.Frames until(Predicate<ByteBuffer> stopsAt) {
        var stopped = new AtomicBoolean();
        return message -> {
            stopped.set(stopped.get() || stopsAt.test(message.duplicate()));
            return stopped.get() ? Optional.empty() : Optional.of(message);
        };
    }

    private final class Connection {

        private final ForwardedConnection forwarded;

        private final Map<Breakpoint, Integer> matched = new HashMap<>();
        private final Map<Integer, Breakpoint> stoppedResponses = new ConcurrentHashMap<>();
        private final Map<Integer, RequestHeader> streamsRequests = new ConcurrentHashMap<>();

        Connection(ForwardedConnection forwarded) {
            this.forwarded = forwarded;
        }

        void start() {
            ForwardedConnection.Frames responses = until(this::isStoppedResponse);
            forwarded.forwardFrames(until(this::isStoppedRequest), response -> responses.pass(changed(response)));
        }

        private ByteBuffer changed(ByteBuffer response) {
            RequestHeader request = streamsRequests.get(response.getInt(0));
            return request == null ? response : changeOfStreamsResponses.apply(request, response);
        }

        private boolean isStoppedRequest(ByteBuffer request) {
            ApiKeys api = ApiKeys.forId(request.getShort(0));
            int correlationId = request.getInt(4);
            String clientId = StandardCharsets.UTF_8
                    .decode(request.slice(10, Math.max(0, request.getShort(8))))
                    .toString();
            if (api == ApiKeys.STREAMS_GROUP_HEARTBEAT || api == ApiKeys.STREAMS_GROUP_DESCRIBE) {
                streamsRequests.put(correlationId, RequestHeader.parse(request.duplicate()));
            }
            delays.stream()
                    .filter(delay -> delay.api() == api && clientId.startsWith(delay.clientId()))
                    .findFirst()
                    .filter(delays::remove)
                    .ifPresent(delay -> pause(delay.time()));
            for (Breakpoint each : List.copyOf(breakpoints)) {
                int next = matched.getOrDefault(each, 0);
                if (!clientId.startsWith(each.clientId) || each.requests.get(next) != api) {
                    continue;
                }
                matched.put(each, next + 1);
                if (next + 1 == each.requests.size() && breakpoints.remove(each)) {
                    if (!each.atResponse) {
                        each.reached = true;
                        return true;
                    }
                    stoppedResponses.put(correlationId, each);
                }
            }
            return false;
        }

        private boolean isStoppedResponse(ByteBuffer response) {
            Breakpoint breakpoint = stoppedResponses.get(response.getInt(0));
            if (breakpoint != null) {
                breakpoint.reached = true;
            }
            return breakpoint != null || tryCut(response);
        }

        private boolean tryCut(ByteBuffer response) {
            RequestHeader request = streamsRequests.remove(response.getInt(0));
            if (request == null || request.apiKey() != ApiKeys.STREAMS_GROUP_HEARTBEAT) {
                return false;
            }
            heartbeatResponses.acquireUninterruptibly();
            var heartbeat = (StreamsGroupHeartbeatResponseData)
                    AbstractResponse.parseResponse(response, request).data();
            for (Cut cut : cuts) {
                if (request.clientId().startsWith(cut.clientId())
                        && cut.response().test(heartbeat)) {
                    forwarded.close();
                    cut.done().complete(null);
                    return cuts.remove(cut);
                }
            }
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        forwarder.close();
    }
}
