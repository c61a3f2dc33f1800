package dev.topoxy.core.session;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;

/**
 * Measures and drops the data that was written to a channel but still waits in Netty's outbound buffer, usually because
 * the peer reads slowly.
 */
final class UnsentData {

    private UnsentData() {}

    static long bytes(Channel channel) {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent == null ? 0 : unsent.totalPendingWriteBytes();
    }

    /** Returns the number of buffers that were flushed, but did not fit into the socket. */
    static int buffers(Channel channel) {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent == null ? 0 : unsent.size();
    }

    /**
     * Closes a channel and drops its unsent data. {@link Channel#close()} does not always do that: the TLS handler then
     * waits up to three seconds for a slow peer, and the data uses memory until then.
     */
    static void closeAndDrop(Channel channel) {
        if (bytes(channel) == 0) {
            channel.close();
        } else {
            channel.unsafe().close(channel.voidPromise());
        }
    }
}
