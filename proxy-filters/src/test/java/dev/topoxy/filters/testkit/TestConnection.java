package dev.topoxy.filters.testkit;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** What the client connections of tests have in common: a cluster, an event loop that runs tasks at once, and frames. */
public abstract class TestConnection implements ClientConnection {

    public static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";

    private static final AtomicInteger connections = new AtomicInteger();

    private final ConnectionId id = new ConnectionId("c" + connections.incrementAndGet());

    private Optional<Broker> broker = Optional.of(brokerWithId(1));
    private EventExecutor eventLoop = ImmediateEventExecutor.INSTANCE;
    private boolean loggingIn;

    /** Returns a broker of tests and replays, with an address such as {@code kafka-2:9092}. */
    public static Broker brokerWithId(int id) {
        return new Broker(id, new HostPort("kafka-" + id, 9092));
    }

    /** Makes the connection lead to another broker than 1. Call it before the first request. */
    public final void leadTo(int nodeId) {
        broker = Optional.of(brokerWithId(nodeId));
    }

    /** Replaces the event loop, for filters that schedule tasks. */
    public final void runOn(EventExecutor other) {
        eventLoop = other;
    }

    public final void startLogin() {
        loggingIn = true;
    }

    abstract BrokerApis apis();

    final ByteBuf requestFrame(ApiMessage request, int version) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion((short) version)
                .setClientId(client().id());
        return copy(Messages.requestFrame(ByteBufAllocator.DEFAULT, header, request));
    }

    static ByteBuf responseFrame(ApiMessage response, int version) {
        ApiKeys api = ApiKeys.forId(response.apiKey());
        return copy(Messages.responseFrame(ByteBufAllocator.DEFAULT, api, (short) version, 0, response));
    }

    /** Returns a buffer that need not be released. */
    private static ByteBuf copy(ByteBuf frame) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return Unpooled.wrappedBuffer(bytes);
    }

    @Override
    public final ConnectionId id() {
        return id;
    }

    @Override
    public final Optional<Broker> broker() {
        return broker;
    }

    @Override
    public final String clusterName() {
        return "main";
    }

    @Override
    public final boolean isJavaClient() {
        return true;
    }

    @Override
    public final EventExecutor eventLoop() {
        return eventLoop;
    }

    @Override
    public final boolean isLoggingIn() {
        return loggingIn;
    }

    @Override
    public final CompletableFuture<BrokerApis> brokerApis() {
        return CompletableFuture.completedFuture(apis());
    }

    @Override
    public final Optional<BrokerApis> knownBrokerApis() {
        return Optional.of(apis());
    }

    @Override
    public final CompletableFuture<String> clusterId() {
        return CompletableFuture.completedFuture(CLUSTER_ID);
    }
}
