package dev.topoxy.core.server;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.log.RateLimitedLog;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import org.slf4j.LoggerFactory;

/**
 * The listening sockets of one cluster. When the configuration changes, the cluster's new listeners take over the
 * sockets of the old ones, so those ports never stop accepting connections. Not thread-safe: used only by the thread
 * that starts, changes and stops the proxy.
 */
final class Listeners implements AutoCloseable {

    private final String cluster;
    private final String host;
    private final ObjIntConsumer<Channel> receiver;
    private final Map<HostPort, Listener> listeners = new LinkedHashMap<>();
    private final Map<HostPort, Listener> inheritable = new HashMap<>();

    /**
     * @param receiver callback for new connections and the port they were accepted on; runs on the connection's event
     *     loop
     */
    Listeners(String cluster, String host, ObjIntConsumer<Channel> receiver) {
        this.cluster = cluster;
        this.host = host;
        this.receiver = receiver;
    }

    /**
     * Lets this cluster reuse the sockets of a cluster that it replaces. The sockets change their owner at the next
     * call of {@link #takeOver}.
     */
    void inheritFrom(Listeners other) {
        inheritable.putAll(other.listeners);
    }

    /** Returns whether another cluster has a socket with one of these ports, but for another address. */
    boolean conflictsWith(Listeners other, List<Integer> ports) {
        return !host.equals(other.host)
                && other.listeners.keySet().stream().anyMatch(address -> ports.contains(address.port()));
    }

    /**
     * Binds all ports that are not bound or inherited yet.
     *
     * @throws BindFailedException if a port cannot be bound; the other ports stay bound until {@link #close}
     */
    void bindAll(ServerBootstrap template, List<Integer> ports) throws BindFailedException {
        Optional<Map.Entry<Integer, Throwable>> failure =
                bind(template, ports).entrySet().stream().findFirst();
        if (failure.isPresent()) {
            Throwable cause = failure.get().getValue();
            throw new BindFailedException(
                    cannotListen(failure.get().getKey()) + cause.getMessage()
                            + ": free the port, or set listen or brokers.ports to free ports",
                    cause);
        }
    }

    /**
     * Binds all ports that can be bound. Returns the remaining ports, grouped by the reason why they could not be
     * bound.
     */
    Map<String, List<Integer>> bindPossible(ServerBootstrap template, List<Integer> ports) throws BindFailedException {
        Map<String, List<Integer>> unbound = new TreeMap<>();
        bind(template, ports)
                .forEach((port, cause) -> unbound.computeIfAbsent(
                                String.valueOf(cause.getMessage()), reason -> new ArrayList<>())
                        .add(port));
        return unbound;
    }

    /**
     * Binds all ports and returns those that failed, with the cause. The ports are bound concurrently, because each
     * bind waits for an event loop.
     */
    private Map<Integer, Throwable> bind(ServerBootstrap template, List<Integer> ports) throws BindFailedException {
        Map<Listener, ChannelFuture> binding = new LinkedHashMap<>();
        for (int port : ports) {
            HostPort address = new HostPort(host, port);
            Listener inherited = inheritable.get(address);
            if (inherited != null) {
                listeners.put(address, inherited);
            }
            if (listeners.containsKey(address)) {
                continue;
            }
            InetSocketAddress socket = new InetSocketAddress(host, port);
            if (socket.isUnresolved()) {
                throw new BindFailedException(
                        cannotListen(port) + "the host is unknown: set listen to an address of this machine", null);
            }
            Listener listener = new Listener(port, this);
            binding.put(
                    listener,
                    template.clone()
                            .option(ChannelOption.AUTO_READ, false)
                            .childHandler(listener)
                            .bind(socket));
        }
        Map<Integer, Throwable> failures = new LinkedHashMap<>();
        binding.forEach((listener, future) -> {
            if (future.awaitUninterruptibly().isSuccess()) {
                future.channel().pipeline().addLast(new AcceptFailureLogger(listener));
                listener.socket = Optional.of(future.channel());
                listeners.put(new HostPort(host, listener.port), listener);
            } else {
                failures.put(listener.port, future.cause());
            }
        });
        return failures;
    }

    private String cannotListen(int port) {
        return "cluster " + cluster + ": cannot listen on " + new HostPort(host, port) + ": ";
    }

    /**
     * Starts to accept connections on all sockets, including the inherited sockets. Before this call, connections to
     * newly bound sockets wait in the kernel's accept queue.
     */
    void takeOver() {
        for (Listener listener : listeners.values()) {
            listener.owner = this;
            listener.socket.ifPresent(socket -> socket.config().setAutoRead(true));
        }
        inheritable.clear();
    }

    /**
     * Stops accepting connections and keeps the existing ones open. Sockets that another cluster has taken over stay
     * open. Returns when the ports are free.
     */
    @Override
    public void close() {
        List<Channel> sockets = listeners.values().stream()
                .filter(listener -> listener.owner == this)
                .flatMap(listener -> listener.socket.stream())
                .toList();
        sockets.forEach(Channel::close);
        sockets.forEach(socket -> socket.closeFuture().awaitUninterruptibly());
        listeners.clear();
    }

    /** Passes the connections of one socket to the cluster that owns the socket. */
    private static final class Listener extends ChannelInitializer<Channel> {

        private final int port;
        private volatile Listeners owner;
        private Optional<Channel> socket = Optional.empty();

        Listener(int port, Listeners owner) {
            this.port = port;
            this.owner = owner;
        }

        @Override
        protected void initChannel(Channel client) {
            owner.receiver.accept(client, port);
        }
    }

    /**
     * Logs that a listener cannot accept connections, most likely because the process has no file descriptors left.
     * This is the last handler in a listener's pipeline. The preceding handler, which is Netty's, resumes accepting
     * after a second.
     */
    private static final class AcceptFailureLogger extends ChannelInboundHandlerAdapter {

        private static final RateLimitedLog log =
                new RateLimitedLog(LoggerFactory.getLogger(AcceptFailureLogger.class), Duration.ofSeconds(10));

        private final Listener listener;

        AcceptFailureLogger(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            String clusterName = listener.owner.cluster;
            log.warn(
                    clusterName,
                    "Cluster {}: cannot accept connections at {}: {}. If file descriptors have run out, raise ulimit -n"
                            + " (LimitNOFILE in systemd) or lower limits.max.connections.",
                    clusterName,
                    ctx.channel().localAddress(),
                    String.valueOf(cause.getMessage()));
        }
    }
}
