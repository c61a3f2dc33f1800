package dev.topoxy.testkit.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.FetchRequestData;

/** Clients that fetch a complete partition and read one kilobyte per second. */
public final class SlowReaders implements AutoCloseable {

    public static final int FETCH_VERSION = 12;

    private static final int KILOBYTE = 1024;

    private final List<RawClient> clients = new ArrayList<>();
    private volatile boolean stopped;
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

    private SlowReaders() {}

    /** Starts all readers at once. */
    public static SlowReaders begin(String address, int count, String topic) throws IOException {
        return begin(address, count, topic, false);
    }

    /** Starts each reader when the response to the previous one has begun, so that they never outpace the proxy. */
    public static SlowReaders beginOneByOne(String address, int count, String topic) throws IOException {
        return begin(address, count, topic, true);
    }

    private static SlowReaders begin(String address, int count, String topic, boolean waitsForEach) throws IOException {
        SlowReaders readers = new SlowReaders();
        for (int i = 0; i < count; i++) {
            RawClient client = RawClient.over(narrowSocket(address), "slow-reader");
            readers.clients.add(client);
            client.apiVersions(3);
            client.send(wholeOf(topic), FETCH_VERSION);
            if (waitsForEach) {
                awaitResponse(client);
            }
        }
        readers.reading = CompletableFuture.runAsync(readers::readOn);
        return readers;
    }

    private static void awaitResponse(RawClient client) {
        try {
            client.socket().getInputStream().readNBytes(1);
        } catch (IOException e) {
            // The proxy has closed the connection.
        }
    }

    /** Connects a socket with a small receive buffer. */
    private static Socket narrowSocket(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4 * KILOBYTE);
        socket.connect(
                new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
        return socket;
    }

    static FetchRequestData wholeOf(String topic) {
        return new FetchRequestData()
                .setMaxWaitMs(100)
                .setMinBytes(1)
                .setMaxBytes(Integer.MAX_VALUE)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(0)
                                .setPartitionMaxBytes(Integer.MAX_VALUE)))));
    }

    /** Returns a fetch that the broker delays for the given time, because it waits for more records. */
    public static FetchRequestData waitingAtEndOf(String topic, long endOffset, Duration wait) {
        FetchRequestData fetch = wholeOf(topic).setMinBytes(Integer.MAX_VALUE).setMaxWaitMs((int) wait.toMillis());
        fetch.topics().get(0).partitions().get(0).setFetchOffset(endOffset);
        return fetch;
    }

    private void readOn() {
        byte[] kilobyte = new byte[KILOBYTE];
        while (!stopped) {
            long next = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            for (RawClient client : clients) {
                try {
                    InputStream in = client.socket().getInputStream();
                    in.readNBytes(kilobyte, 0, Math.min(KILOBYTE, in.available()));
                } catch (IOException e) {
                    // The proxy has closed the connection.
                }
            }
            LockSupport.parkNanos(next - System.nanoTime());
        }
    }

    @Override
    public void close() throws IOException {
        stopped = true;
        reading.join();
        for (RawClient client : clients) {
            client.close();
        }
    }
}
