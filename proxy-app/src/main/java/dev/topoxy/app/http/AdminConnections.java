package dev.topoxy.app.http;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Limits the open connections of the admin port, and the memory that they hold. Must be used only on the event loop of
 * the admin port.
 *
 * <p>A new connection is always accepted, so that nobody can lock out other users or block health checks. If
 * connections or memory run out, the {@link Party} that uses the most loses a connection. A party is a token, a user,
 * or the IP address of a caller without a login. Parties without a login lose their connections first, as long as they
 * together use more than a sixth of the capacity.
 *
 * <p>For example, the limit is 128 connections. One address without a login has 30 of them, and a token has 98. When
 * another connection arrives, one of the 30 is closed. Once only 21 connections without a login are left, one of the
 * token's connections is closed instead.
 */
final class AdminConnections {

    /**
     * The connection limit is the admin port's heap budget ({@code share}) divided by this value. The value covers the
     * memory that a connection uses without reserving it.
     */
    private static final int SHARE_BYTES_PER_CONNECTION = 16 * 1024;

    private static final int MIN_LIMIT = 128;
    private static final int MAX_LIMIT = 2_048;

    /**
     * Parties without a login lose connections first, until they use only a sixth of the capacity. They need that much,
     * because a connection has no login until its first request, and browsers load the web page without one.
     */
    private static final int NO_LOGIN_DIVISOR = 6;

    /** The time that a client has to read a response. Slower clients are disconnected when memory is low. */
    private static final long MAX_READ_NANOS = Duration.ofSeconds(2).toNanos();

    /** The bytes of a response that need no memory reservation, so that health checks and errors can always be sent. */
    private static final int FREE_BYTES = 4 * 1024;

    private final HeapShare share;
    private final int limit;
    private final Set<Connection> open = new HashSet<>();
    private final RateLimitedLog warnings;

    AdminConnections(HeapShare share, RateLimitedLog warnings) {
        this.share = share;
        this.limit = (int) Math.max(MIN_LIMIT, Math.min(share.capacity() / SHARE_BYTES_PER_CONNECTION, MAX_LIMIT));
        this.warnings = warnings;
    }

    /** An open connection. */
    final class Connection {
        private final Channel channel;
        private final InetAddress address;
        private Party party;
        private long usedNanos = System.nanoTime();
        private long heldBytes;
        private boolean idle;
        private boolean responding;

        private Connection(Channel channel) {
            this.channel = channel;
            SocketAddress remote = channel.remoteAddress();
            this.address =
                    remote instanceof InetSocketAddress socket ? socket.getAddress() : InetAddress.getLoopbackAddress();
            this.party = Party.of(Caller.UNKNOWN, address);
        }

        /** Records that the head of a request has arrived. */
        void requestedBy(Caller caller) {
            usedNanos = System.nanoTime();
            party = Party.of(caller, address);
            idle = false;
        }

        /**
         * Records that all requests have their response, so that the client loses nothing if the connection is closed.
         */
        void allResponsesSent() {
            idle = true;
        }

        InetAddress address() {
            return address;
        }

        Party party() {
            return party;
        }

        boolean isResponding() {
            return responding;
        }

        /**
         * Reserves bytes of the heap budget until {@link #release} is called or the connection ends. Returns false if
         * the budget has no room.
         */
        boolean tryAcquire(long bytes) {
            if (bytes > 0 && !(open.contains(this) && acquireFor(this, bytes))) {
                return false;
            }
            heldBytes += bytes;
            return true;
        }

        void release(long bytes) {
            long released = Math.min(bytes, heldBytes);
            heldBytes -= released;
            share.release(released);
        }

        /**
         * Sends a message, and reserves its size in the heap budget until the write has succeeded or failed. Returns
         * empty and sends nothing if the budget has no room.
         */
        Optional<ChannelFuture> send(HttpContent message) {
            long bytes = Math.max(0, message.content().readableBytes() - FREE_BYTES);
            if (!tryAcquire(bytes)) {
                message.release();
                return Optional.empty();
            }
            usedNanos = System.nanoTime();
            responding = true;
            return Optional.of(channel.writeAndFlush(message).addListener(written -> {
                responding = false;
                release(bytes);
            }));
        }

        /**
         * Closes the socket at once, bypassing the TLS handler, which would first wait for the client to read the
         * pending data.
         */
        private void abort() {
            Optional.ofNullable(channel.pipeline().firstContext())
                    .ifPresentOrElse(ChannelHandlerContext::close, channel::close);
            remove();
        }

        private void remove() {
            open.remove(this);
            release(heldBytes);
        }
    }

    /** Returns the number of connections that can be open. */
    int limit() {
        return limit;
    }

    /** Returns whether connections hold more than half of the heap budget for their requests. */
    boolean holdMuchMemory() {
        long bytes = open.stream()
                .filter(connection -> !connection.responding)
                .mapToLong(connection -> connection.heldBytes)
                .sum();
        return bytes > share.capacity() / 2;
    }

    /** Adds a new connection, and removes it when it is closed. */
    Connection add(Channel channel) {
        if (open.size() >= limit) {
            closeOne();
        }
        Connection connection = new Connection(channel);
        open.add(connection);
        channel.closeFuture().addListener(closed -> connection.remove());
        return connection;
    }

    /**
     * Closes a connection of the party with the most connections. Prefers idle connections, and then the least recently
     * used one.
     */
    private void closeOne() {
        long now = System.nanoTime();
        Connection closed = Collections.min(
                ofLargestParty(connection -> 1, limit),
                Comparator.comparing((Connection connection) -> !connection.idle)
                        .thenComparing(connection -> connection.usedNanos - now));
        if (!closed.idle) {
            warnings.warn(
                    "full",
                    "The admin port has {} connections. Closed one from {} to accept another one.",
                    open.size(),
                    closed.address.getHostAddress());
        }
        closed.abort();
    }

    /**
     * Reserves memory for a connection. If too little is left, first closes the connections of slow readers, and then
     * connections of parties that hold more memory than this connection's party.
     */
    private boolean acquireFor(Connection needy, long bytes) {
        if (share.tryAcquireQuietly(bytes)) {
            return true;
        }
        closeSlowReaders(needy);
        while (!share.tryAcquireQuietly(bytes)) {
            List<Connection> largest =
                    ofLargestParty(each -> each.heldBytes + (each == needy ? bytes : 0), share.capacity());
            if (largest.contains(needy)) {
                return share.tryAcquire(bytes);
            }
            Collections.max(largest, Comparator.comparingLong(each -> each.heldBytes))
                    .abort();
        }
        return true;
    }

    /**
     * Returns the connections of the party that must give way when a resource runs out. At least one connection must be
     * using that resource.
     */
    private List<Connection> ofLargestParty(ToLongFunction<Connection> use, long capacity) {
        ToLongFunction<List<Connection>> total =
                connections -> connections.stream().mapToLong(use).sum();
        Map<Boolean, List<Connection>> byLogin = open.stream()
                .filter(connection -> use.applyAsLong(connection) > 0)
                .collect(Collectors.partitioningBy(connection -> connection.party.hasLogin()));
        List<Connection> with = byLogin.getOrDefault(true, List.of());
        List<Connection> without = byLogin.getOrDefault(false, List.of());
        List<Connection> candidates =
                with.isEmpty() || total.applyAsLong(without) > capacity / NO_LOGIN_DIVISOR ? without : with;
        return Collections.max(
                candidates.stream()
                        .collect(Collectors.groupingBy(Connection::party))
                        .values(),
                Comparator.comparingLong(total));
    }

    private void closeSlowReaders(Connection except) {
        long now = System.nanoTime();
        open.stream()
                .filter(each -> each != except && each.responding && now - each.usedNanos > MAX_READ_NANOS)
                .toList()
                .forEach(Connection::abort);
    }

    void closeAll() {
        List.copyOf(open).forEach(connection -> connection.channel.close());
    }
}
