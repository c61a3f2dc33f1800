package dev.topoxy.tools.bench;

import dev.topoxy.testkit.process.Workspace;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ResourceLeakDetector;
import java.io.File;
import java.net.InetAddress;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Utils;

/**
 * The least that a relay with Netty and TLS on both sides does, which is the limit for Topoxy. It reads no message, and
 * does not even slow down a fast sender. Its arguments are its port, the broker's port, and a PEM file with the key and
 * the certificate of both.
 */
final class NettyRelay {

    static final String NAME = "bare Netty";

    private NettyRelay() {}

    /** Starts the relay with the libraries of the distribution, and with the Java options of a gateway. */
    static BenchRoute start(int port, String tcpBroker, Path pem, Path directory) {
        Path lib = Workspace.distribution().resolve("lib");
        String command = "'%s' '@%s' '-Djava.library.path=%s' -cp '%s' %s {port} %d '%s'"
                .formatted(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        lib.resolve("options/default"),
                        lib.resolve("native"),
                        lib.resolve("*") + File.pathSeparator + Workspace.target("classes"),
                        NettyRelay.class.getName(),
                        Utils.getPort(tcpBroker),
                        pem);
        return CommandProxy.start(NAME, command, port, tcpBroker, tcpBroker, directory.resolve("netty.log"));
    }

    public static void main(String[] args) throws Exception {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        File pem = new File(args[2]);
        SslContext forClients = SslContextBuilder.forServer(pem, pem)
                .sslProvider(SslProvider.OPENSSL)
                .build();
        SslContext forBroker = SslContextBuilder.forClient()
                .trustManager(pem)
                .sslProvider(SslProvider.OPENSSL)
                .build();
        new ServerBootstrap()
                .group(new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()))
                .channel(EpollServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new Connect(forClients, forBroker, Integer.parseInt(args[1])))
                .bind(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]))
                .sync();
    }

    private static final class Connect extends ChannelInitializer<Channel> {
        private final SslContext forClients;
        private final SslContext forBroker;
        private final int brokerPort;

        Connect(SslContext forClients, SslContext forBroker, int brokerPort) {
            this.forClients = forClients;
            this.forBroker = forBroker;
            this.brokerPort = brokerPort;
        }

        @Override
        protected void initChannel(Channel client) {
            ChannelFuture connected = new Bootstrap()
                    .group(client.eventLoop())
                    .channel(EpollSocketChannel.class)
                    .option(ChannelOption.ALLOCATOR, client.alloc())
                    .handler(forBroker.newHandler(client.alloc(), "localhost", brokerPort))
                    .connect(InetAddress.getLoopbackAddress(), brokerPort);
            Channel broker = connected.channel();
            broker.pipeline().addLast(new Forward(client));
            client.pipeline().addLast(forClients.newHandler(client.alloc()), new Forward(broker));
            connected.addListener(done -> client.config().setAutoRead(true));
        }
    }

    private static final class Forward extends ChannelInboundHandlerAdapter {
        private final Channel to;

        Forward(Channel to) {
            this.to = to;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            to.write(bytes, to.voidPromise());
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            to.flush();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            to.close();
        }
    }
}
