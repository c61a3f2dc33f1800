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
 * connections or memory run out, the {@link Party} (a token, a user, or an address without a login) that uses the most
 * loses a connection. Parties without a login lose theirs first, as long as they together use more than a sixth of the
 * capacity.
 *
 * <p>For example, the limit is 128 connections. One address without a login has 30 of them, and a token has 98. The
 * next connection closes one of the 30. Once connections without a login are down to 21, the token loses one instead.
 */
final class AdminConnections {

    /** The number of connections grows with the heap share. This covers what one holds without being charged. */
    private static final int SHARE_BYTES_PER_CONNECTION = 16 * 1024;

    private static final int MIN_LIMIT = 128;
    private static final int MAX_LIMIT = 2_048;

    /**
     * Parties without a login give way first, until they have only the capacity divided by this. They need that much,
     * because every connection starts without a login, and so does every page.
     */
    private static final int NO_LOGIN_DIVISOR = 6;

    /** Time to read a response. Slower clients are disconnected when memory is low. */
    private static final long MAX_READ_NANOS = Duration.ofSeconds(2).toNanos();

    /** Size that any response may have without a reservation, so health checks and errors never need one. */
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

        /** Records that all requests have their response, so that the client loses nothing if the connection is closed. */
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

        /** Charges the heap share until {@link #release} or the end of the connection. Returns false if it has no room. */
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
         * Sends a message, whose content is charged to the heap share until the write has succeeded or failed. Returns
         * empty, and sends nothing, if the share has no room for it.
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

        /** Closes the socket at once. The TLS handler would first wait for the client to read what was sent. */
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

    /** Returns whether connections hold more than half of the heap share for their requests. */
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

    /** Closes the least recently used connection of the party that has most. Idle ones come first. */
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

    /** Acquires memory. If there is none, takes it from slow readers, and then from parties that hold more. */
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

    /** Returns the connections of the party that must give way when a resource runs out. One must use some of it. */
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
