package dev.topoxy.testkit.incident;

import dev.topoxy.monitor.recording.WireEvent;
import dev.topoxy.monitor.recording.WireEvent.Closed;
import dev.topoxy.monitor.recording.WireEvent.Opened;
import dev.topoxy.monitor.recording.WireEvent.Request;
import dev.topoxy.monitor.recording.WireEvent.Response;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.link.ForwardedConnection;
import dev.topoxy.testkit.link.Forwarder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * The network between one instance of an application and its proxy. It shows all frames to a recorder, and can be cut. The
 * instance stays on it, because the tap replaces the ports in responses with its own. Thread-safe.
 */
final class ClientTap implements AutoCloseable {

    private static final Set<ApiKeys> WITH_PORTS = Set.of(
            ApiKeys.METADATA, ApiKeys.FIND_COORDINATOR, ApiKeys.DESCRIBE_CLUSTER, ApiKeys.PRODUCE, ApiKeys.FETCH);

    private final int instance;
    private final Optional<String> user;
    private final Optional<Recorder> recorder;
    private final int bootstrapPort;

    /** The listeners by the port of the proxy to which they lead. */
    private final Map<Integer, Forwarder> listeners = new ConcurrentHashMap<>();

    private volatile boolean isCut;

    ClientTap(Proxy proxy, int instance, Optional<String> user, Optional<Recorder> recorder) {
        this.instance = instance;
        this.user = user;
        this.recorder = recorder;
        bootstrapPort = port(WireEvent.BOOTSTRAP, Utils.getPort(proxy.process().bootstrap()));
    }

    String bootstrap() {
        return "127.0.0.1:" + bootstrapPort;
    }

    /** Ends all connections and rejects new ones. For the proxy, the instance has been killed. */
    void cut() {
        isCut = true;
        listeners.values().forEach(listener -> listener.connections().forEach(ForwardedConnection::close));
    }

    /** Accepts connections again. */
    void mend() {
        isCut = false;
    }

    /** Returns the port of this tap that leads to a port of the proxy. */
    private int port(int broker, int proxyPort) {
        return proxyPort <= 0
                ? proxyPort
                : Utils.getPort(listeners
                        .computeIfAbsent(proxyPort, first -> listen(broker, proxyPort))
                        .address());
    }

    private Forwarder listen(int broker, int proxyPort) {
        try {
            return Forwarder.between(0, proxyPort, client -> {
                if (isCut) {
                    throw new IOException("cut");
                }
                return connection -> new Link().start(connection, broker);
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a response that names this tap wherever it named the proxy. */
    private Response withOwnPorts(Response response) {
        if (!WITH_PORTS.contains(response.api())) {
            return response;
        }
        ApiMessage body = response.body();
        if (body instanceof MetadataResponseData metadata) {
            metadata.brokers().forEach(node -> node.setPort(port(node.nodeId(), node.port())));
        } else if (body instanceof FindCoordinatorResponseData found) {
            found.setPort(port(found.nodeId(), found.port()));
            found.coordinators().forEach(node -> node.setPort(port(node.nodeId(), node.port())));
        } else if (body instanceof DescribeClusterResponseData cluster) {
            cluster.brokers().forEach(node -> node.setPort(port(node.brokerId(), node.port())));
        } else if (body instanceof ProduceResponseData produced) {
            produced.nodeEndpoints().forEach(node -> node.setPort(port(node.nodeId(), node.port())));
        } else if (body instanceof FetchResponseData fetched) {
            fetched.nodeEndpoints().forEach(node -> node.setPort(port(node.nodeId(), node.port())));
        }
        return response.withBody(body);
    }

    @Override
    public void close() {
        listeners.values().forEach(listener -> Utils.closeQuietly(listener, "listener"));
        cut();
    }

    /** One connection of a client, and its continuation to the proxy. */
    private final class Link {

        private final int id = recorder.map(Recorder::nextConnection).orElse(0);

        /** The requests without a response, by correlation id. */
        private final Map<Integer, Request> pending = new ConcurrentHashMap<>();

        private boolean isClosed;

        void start(ForwardedConnection connection, int broker) {
            record(at -> new Opened(at, id, instance, broker, connection.clientPort(), user));
            connection.ended().thenAccept(this::closed);
            connection.forwardFrames(frame -> Optional.of(request(frame)), frame -> Optional.of(response(frame)));
            if (isCut) {
                connection.close();
            }
        }

        private ByteBuffer request(ByteBuffer frame) {
            ApiKeys api = ApiKeys.forId(frame.getShort(0));
            short version = frame.getShort(Short.BYTES);
            Request request = new Request(0, id, api, version, frame);
            pending.put(request.correlationId(), request);
            record(at -> new Request(at, id, api, version, frame));
            return request.bytes();
        }

        private ByteBuffer response(ByteBuffer frame) {
            Request request = Objects.requireNonNull(pending.remove(frame.getInt(0)));
            // Brokers reject an unknown version of ApiVersions in version 0.
            boolean isRejected = request.api() == ApiKeys.API_VERSIONS
                    && frame.getShort(Integer.BYTES) == Errors.UNSUPPORTED_VERSION.code();
            short version = isRejected ? 0 : request.version();
            record(at -> new Response(at, id, request.api(), version, frame));
            return withOwnPorts(new Response(0, id, request.api(), version, frame))
                    .bytes();
        }

        private synchronized void record(LongFunction<WireEvent> event) {
            if (!isClosed) {
                recorder.ifPresent(present -> present.add(event));
            }
        }

        private synchronized void closed(boolean byClient) {
            record(at -> new Closed(at, id, byClient));
            isClosed = true;
        }
    }
}
