package dev.topoxy.core.broker;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows the addresses on which the proxy accepts clients, for all clusters, so that {@link LoopGuard} can tell whether
 * a broker's address is the proxy's own. Add this handler to the pipeline of each listening socket. Thread-safe.
 */
@ChannelHandler.Sharable
public final class OwnListeners extends ChannelInboundHandlerAdapter {

    private final Set<InetSocketAddress> bound = ConcurrentHashMap.newKeySet();

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        InetSocketAddress address = (InetSocketAddress) ctx.channel().localAddress();
        bound.add(address);
        ctx.channel().closeFuture().addListener(closed -> bound.remove(address));
        ctx.fireChannelActive();
    }

    /** Returns whether one of the sockets would accept a connection to this address. */
    boolean accept(InetSocketAddress target) {
        return bound.stream()
                .filter(own -> own.getPort() == target.getPort())
                .anyMatch(own -> reaches(target.getAddress(), own.getAddress()));
    }

    private static boolean reaches(InetAddress target, InetAddress own) {
        if (target.isAnyLocalAddress()) {
            // A connection to the wildcard address goes to the loopback address.
            return own.isAnyLocalAddress() || own.isLoopbackAddress();
        }
        return own.isAnyLocalAddress() ? isOfThisMachine(target) : own.equals(target);
    }

    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            // No file descriptor is left to list the network interfaces, so the connection to the target will fail too.
            return false;
        }
    }
}
