package dev.topoxy.it.monitor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.RequestHeader;

/** Counts the connections and the Kafka requests that reach brokers through links. Thread-safe. */
final class RequestCounter {

    /** What was counted. The key of the requests is the client id and the API, as in "orders-producer PRODUCE". */
    record Counts(int connections, Map<String, Integer> requests) {

        int requestsOf(String clientIdPrefix) {
            return requests.entrySet().stream()
                    .filter(each -> each.getKey().startsWith(clientIdPrefix))
                    .mapToInt(Map.Entry::getValue)
                    .sum();
        }
    }

    private final Map<String, Integer> requests = new TreeMap<>();
    private int connections;

    /** Counts a connection, and returns the tap for its bytes. */
    synchronized Consumer<ByteBuffer> connected() {
        connections++;
        ByteBuf unread = Unpooled.buffer();
        return bytes -> {
            unread.discardReadBytes().writeBytes(bytes);
            while (unread.readableBytes() >= Integer.BYTES
                    && unread.readableBytes() - Integer.BYTES >= unread.getInt(unread.readerIndex())) {
                count(RequestHeader.parse(unread.readSlice(unread.readInt()).nioBuffer()));
            }
        };
    }

    private synchronized void count(RequestHeader request) {
        requests.merge(request.clientId() + " " + request.apiKey(), 1, Integer::sum);
    }

    /** Waits for this time, and returns what has arrived meanwhile. */
    Counts during(Duration time) throws InterruptedException {
        reset();
        Thread.sleep(time.toMillis());
        return reset();
    }

    private synchronized Counts reset() {
        var counts = new Counts(connections, new TreeMap<>(requests));
        connections = 0;
        requests.clear();
        return counts;
    }
}
