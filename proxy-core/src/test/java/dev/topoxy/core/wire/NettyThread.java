package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.FutureTask;

/** Runs test code on a new thread that has its own {@link SpareBuffers}, like an event loop. */
final class NettyThread {

    private NettyThread() {}

    static void run(Runnable test) {
        FutureTask<Void> task = new FutureTask<>(test, null);
        Thread thread = new FastThreadLocalThread(task);
        thread.start();
        // The thread returns its spares after the task, and the next test must not see that.
        assertThatCode(thread::join).doesNotThrowAnyException();
        assertThatCode(task::get).doesNotThrowAnyException();
    }
}
