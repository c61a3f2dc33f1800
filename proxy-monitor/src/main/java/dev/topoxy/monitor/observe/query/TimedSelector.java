package dev.topoxy.monitor.observe.query;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * A selector that knows how long each connection has been waiting for its broker, and records the {@link ResponseTimes}.
 * A connection has the node id of its broker, and one request at a time. Only the admin client's thread may use this
 * class, except for {@link #takeWasKeptWaiting}.
 */
final class TimedSelector extends Selector {

    private final ResponseTimes times;
    private final Metrics metrics;

    /** When each waiting connection has sent its request, or has begun to connect. */
    private final Map<String, Long> waitingSince = new HashMap<>();

    private final Set<String> answered = new HashSet<>();
    private final AtomicBoolean wasKeptWaiting = new AtomicBoolean();

    /** Creates a selector that closes the metrics and the channel builder when it is closed. */
    TimedSelector(
            int maxResponseBytes,
            long maxIdleMs,
            Metrics metrics,
            ChannelBuilder channels,
            ResponseTimes times,
            LogContext logContext) {
        super(maxResponseBytes, maxIdleMs, metrics, Time.SYSTEM, "queries", Map.of(), false, channels, logContext);
        this.metrics = metrics;
        this.times = times;
    }

    @Override
    public void connect(String id, InetSocketAddress address, int sendBufferSize, int receiveBufferSize)
            throws IOException {
        super.connect(id, address, sendBufferSize, receiveBufferSize);
        waitingSince.put(id, Time.SYSTEM.nanoseconds());
        answered.remove(id);
    }

    @Override
    public void send(NetworkSend request) {
        waitingSince.put(request.destinationId(), Time.SYSTEM.nanoseconds());
        super.send(request);
    }

    @Override
    public void poll(long timeoutMs) throws IOException {
        super.poll(timeoutMs);
        for (NetworkReceive response : completedReceives()) {
            times.responded(response.source(), waited(response.source()));
            waitingSince.remove(response.source());
            answered.add(response.source());
        }
        waitingSince.keySet().removeIf(id -> !isOpen(id));
        answered.removeIf(id -> !isOpen(id));
        if (waiting().stream().anyMatch(id -> isAccepted(id) && waited(id).compareTo(ResponseTimes.SLOW) >= 0)) {
            wasKeptWaiting.set(true);
        }
    }

    /** Returns the connections that are being set up, or wait for a response. */
    List<String> waiting() {
        return List.copyOf(waitingSince.keySet());
    }

    /** Returns zero for a connection that is not waiting. */
    Duration waited(String id) {
        long now = Time.SYSTEM.nanoseconds();
        return Duration.ofNanos(now - waitingSince.getOrDefault(id, now));
    }

    /** Returns whether a connection exists, or is being set up. */
    boolean isOpen(String id) {
        return channel(id) != null;
    }

    /** Returns whether the broker has accepted the TCP connection. */
    boolean isAccepted(String id) {
        KafkaChannel channel = channel(id);
        return channel != null && channel.isConnected();
    }

    /** Returns whether the handshakes are over, and the broker has responded to the first request. */
    boolean hasAnswered(String id) {
        return isOpen(id) && answered.contains(id);
    }

    /** See {@link QueryClient#takeWasKeptWaiting}. */
    boolean takeWasKeptWaiting() {
        return wasKeptWaiting.getAndSet(false);
    }

    @Override
    public void close() {
        try {
            super.close();
        } finally {
            metrics.close();
        }
    }
}
