package dev.topoxy.monitor.observe.query;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** A broker on a loopback port, whose groups have no offsets. It accepts any login with PLAIN. */
final class SocketBroker implements AutoCloseable {

    private static final String HOST = "127.0.0.1";

    final List<ApiKeys> requests = new CopyOnWriteArrayList<>();
    final AtomicInteger connections = new AtomicInteger();

    /** The time that each request takes. */
    volatile Duration delay = Duration.ZERO;

    /** Whether the next response with offsets declares a size of 2 GB. */
    volatile boolean isNextHuge;

    private final int id;
    private final List<SocketBroker> cluster;
    private final ToIntFunction<String> coordinators;
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Starts a broker, and adds it to the cluster. Its node id is its place in that list. */
    SocketBroker(List<SocketBroker> cluster, ToIntFunction<String> coordinators) throws IOException {
        this.id = cluster.size();
        this.cluster = cluster;
        this.coordinators = coordinators;
        cluster.add(this);
        threads.execute(this::accept);
    }

    String address() {
        return HOST + ":" + server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                connections.incrementAndGet();
                threads.execute(() -> serve(client));
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    private void serve(Socket client) {
        try (client) {
            var in = new DataInputStream(client.getInputStream());
            var out = new DataOutputStream(client.getOutputStream());
            while (true) {
                ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(request);
                requests.add(header.apiKey());
                Thread.sleep(delay.toMillis());
                if (isNextHuge && header.apiKey() == ApiKeys.OFFSET_FETCH) {
                    isNextHuge = false;
                    out.writeInt(Integer.MAX_VALUE);
                } else {
                    ResponseHeader reply = header.toResponseHeader();
                    ByteBuffer response = RequestUtils.serialize(
                            reply.data(), reply.headerVersion(), respond(header, request), header.apiVersion());
                    out.writeInt(response.remaining());
                    out.write(response.array(), response.arrayOffset(), response.remaining());
                }
            }
        } catch (IOException | InterruptedException e) {
            // The client has closed the connection, or the test has ended.
        }
    }

    private ApiMessage respond(RequestHeader header, ByteBuffer request) {
        var body = new ByteBufferAccessor(request);
        short version = header.apiVersion();
        return switch (header.apiKey()) {
            case SASL_HANDSHAKE -> new SaslHandshakeResponseData().setMechanisms(List.of("PLAIN"));
            case SASL_AUTHENTICATE -> new SaslAuthenticateResponseData();
            case METADATA -> metadata();
            case FIND_COORDINATOR -> coordinators(new FindCoordinatorRequestData(body, version));
            case OFFSET_FETCH -> offsets(new OffsetFetchRequestData(body, version));
            case DESCRIBE_SHARE_GROUP_OFFSETS -> offsets(new DescribeShareGroupOffsetsRequestData(body, version));
            default -> versions();
        };
    }

    private static ApiVersionsResponseData versions() {
        var response = new ApiVersionsResponseData();
        Stream.of(
                        ApiKeys.API_VERSIONS,
                        ApiKeys.SASL_HANDSHAKE,
                        ApiKeys.SASL_AUTHENTICATE,
                        ApiKeys.METADATA,
                        ApiKeys.FIND_COORDINATOR,
                        ApiKeys.OFFSET_FETCH,
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS)
                .forEach(api -> response.apiKeys().add(ApiVersionsResponse.toApiVersion(api)));
        return response;
    }

    private MetadataResponseData metadata() {
        var response = new MetadataResponseData().setClusterId("cluster");
        cluster.forEach(broker -> response.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(broker.id)
                        .setHost(HOST)
                        .setPort(broker.server.getLocalPort())));
        return response;
    }

    private FindCoordinatorResponseData coordinators(FindCoordinatorRequestData request) {
        return new FindCoordinatorResponseData()
                .setCoordinators(request.coordinatorKeys().stream()
                        .map(group -> new FindCoordinatorResponseData.Coordinator()
                                .setKey(group)
                                .setNodeId(coordinators.applyAsInt(group)))
                        .toList());
    }

    private OffsetFetchResponseData offsets(OffsetFetchRequestData request) {
        return new OffsetFetchResponseData()
                .setGroups(request.groups().stream()
                        .map(group -> new OffsetFetchResponseData.OffsetFetchResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(errorOf(group.groupId())))
                        .toList());
    }

    private DescribeShareGroupOffsetsResponseData offsets(DescribeShareGroupOffsetsRequestData request) {
        return new DescribeShareGroupOffsetsResponseData()
                .setGroups(request.groups().stream()
                        .map(group -> new DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(errorOf(group.groupId())))
                        .toList());
    }

    private short errorOf(String group) {
        return (coordinators.applyAsInt(group) == id ? Errors.NONE : Errors.NOT_COORDINATOR).code();
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
