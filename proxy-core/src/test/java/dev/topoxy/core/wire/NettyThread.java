package dev.topoxy.core.wire;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.CompletableFuture;

/** Runs test code on a new thread that has its own {@link SpareBuffers}, like an event loop. */
final class NettyThread {

    private NettyThread() {}

    static void run(Runnable test) {
        CompletableFuture.runAsync(test, work -> new FastThreadLocalThread(work).start())
                .join();
    }
}
