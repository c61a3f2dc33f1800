package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.testkit.Wire;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to a peer with a small socket buffer, which only reads when the test tells it to. */
class WriteCoalescerTest {

    private static final int SOCKET_BUFFER = 4096;

    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Random random = new Random(1331);
    private Channel channel;
    private Wire peer;

    @BeforeEach
    void connect() throws Exception {
        try (ServerSocket server = new ServerSocket()) {
            server.setReceiveBufferSize(SOCKET_BUFFER);
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            channel = new Bootstrap()
                    .group(eventLoops)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER)
                    .handler(new WriteCoalescer())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            peer = new Wire(server.accept());
        }
    }

    @AfterEach
    void close() throws Exception {
        peer.close();
        eventLoops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }

    /** Writes random bytes in chunks, and returns them. */
    private byte[] write(int total, IntSupplier chunkBytes, int writesPerFlush) throws Exception {
        byte[] bytes = new byte[total];
        random.nextBytes(bytes);
        channel.eventLoop()
                .submit(() -> {
                    int offset = 0;
                    for (int writes = 1; offset < total; writes++) {
                        int length = Math.min(chunkBytes.getAsInt(), total - offset);
                        channel.write(
                                channel.alloc().buffer().writeBytes(bytes, offset, length), channel.voidPromise());
                        offset += length;
                        if (writes % writesPerFlush == 0) {
                            channel.flush();
                        }
                    }
                    channel.flush();
                })
                .get();
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 10_000})
    void tiny_writes_for_a_peer_that_does_not_read_wait_in_a_few_buffers(int writesPerFlush) throws Exception {
        byte[] written = write(100_000, () -> 20, writesPerFlush);

        assertThat(channel.eventLoop().submit(() -> UnsentData.buffers(channel)).get())
                .isBetween(1, 8);
        assertThat(peer.readBytes(written.length)).isEqualTo(written);
    }

    @Test
    void writes_of_all_sizes_arrive_in_order() throws Exception {
        for (int writesPerFlush : new int[] {1, 2, 7, 50}) {
            byte[] written = write(300_000, () -> 1 << random.nextInt(17), writesPerFlush);

            assertThat(peer.readBytes(written.length)).isEqualTo(written);
        }
    }

    @Test
    void a_write_with_a_promise_completes_after_all_earlier_writes_are_sent() throws Exception {
        byte[] written = write(100_000, () -> 20, 1);

        channel.writeAndFlush(channel.alloc().buffer(0)).addListener(sent -> channel.close());

        assertThat(peer.readBytes(written.length)).isEqualTo(written);
        assertThat(peer.ended()).isTrue();
    }
}
