package dev.topoxy.tools.bench;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A connection that sends requests at fixed times. Latency is measured from the scheduled time of a request. Otherwise,
 * one slow response would hide the delay of the requests after it (coordinated omission).
 */
final class PacedClient {

    private static final int CORRELATION_ID_AT = 8;

    private final RawClient client;
    private final byte[] frame;
    private final long[] latencies;
    private final long intervalNanos;
    private final CountDownLatch done = new CountDownLatch(2);
    private volatile @Nullable Exception failure;
    private long startNanos;

    PacedClient(RawClient client, RequestKind kind, String topic, int requests, long intervalNanos) throws IOException {
        this.client = client;
        this.frame = RawClient.frame(kind.request(topic), (short) kind.version, 0, BenchApplication.PRODUCER);
        this.latencies = new long[requests];
        this.intervalNanos = intervalNanos;
        // Excludes the cost of opening the connection from the measurement.
        client.apiVersions(3);
        client.sendBytes(frame);
        client.readFrame();
    }

    /** Starts at the given {@link System#nanoTime()}. */
    void start(long nanos) {
        startNanos = nanos;
        run("bench-sender", this::send);
        run("bench-reader", this::read);
    }

    private interface Work {
        void run() throws IOException;
    }

    private void run(String name, Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | RuntimeException e) {
                        failure = e;
                    } finally {
                        done.countDown();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }

    private long due(int request) {
        return startNanos + request * intervalNanos;
    }

    private void send() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(frame);
        for (int i = 0; i < latencies.length; i++) {
            for (long wait = due(i) - System.nanoTime(); wait > 0; wait = due(i) - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            bytes.putInt(CORRELATION_ID_AT, i);
            client.sendBytes(frame);
        }
    }

    private void read() throws IOException {
        for (int i = 0; i < latencies.length; i++) {
            int correlationId = ByteBuffer.wrap(client.readFrame()).getInt();
            if (correlationId != i) {
                throw new IllegalStateException("Received response " + correlationId + " instead of " + i);
            }
            latencies[i] = System.nanoTime() - due(i);
        }
    }

    /** Waits for the last response and returns the latencies. */
    long[] await() {
        try {
            done.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while sending requests", e);
        }
        if (failure != null) {
            throw new IllegalStateException("A connection failed: " + failure, failure);
        }
        return latencies;
    }

    void close() {
        try {
            client.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
