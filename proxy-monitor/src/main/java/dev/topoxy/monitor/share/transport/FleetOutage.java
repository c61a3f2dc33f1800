package dev.topoxy.monitor.share.transport;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the fleet topic accepts no writes. The fleet topic is the Kafka topic through which proxies exchange
 * messages. A consumer cannot tell a broken topic from a topic to which nobody writes, so a proxy checks whether its
 * own writes are acknowledged. If the proxy is not authorized to write, it assumes an outage when no records arrive and
 * some replicas of the topic are out of sync. Thread-safe.
 */
final class FleetOutage {

    /** How long a write may stay unacknowledged, or an expected message may be late, before an outage is suspected. */
    private static final Duration DELAY = Duration.ofSeconds(8);

    /**
     * A partition is no longer checked if nothing was written to it for this time, which exceeds the producer's
     * timeouts.
     */
    private static final Duration UNUSED = Duration.ofMinutes(3);

    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(10);

    /** The times of the first and the last write since a partition was known to work. */
    private record Unanswered(long first, long last) {}

    private final String topic;
    private final Duration interval;
    private final Supplier<CompletableFuture<List<Integer>>> lookup;
    private final LongSupplier nanoTime;
    private final Map<Integer, Unanswered> unanswered = new HashMap<>();
    private List<Integer> outOfSync = List.of();
    private boolean isDenied;
    private long readNanos;
    private long lookupNanos;

    /**
     * Starts without an outage.
     *
     * @param interval time between two messages of a proxy
     * @param lookup asks for the brokers whose replicas of the topic are out of sync
     */
    FleetOutage(
            String topic, Duration interval, Supplier<CompletableFuture<List<Integer>>> lookup, LongSupplier nanoTime) {
        this.topic = topic;
        this.interval = interval;
        this.lookup = lookup;
        this.nanoTime = nanoTime;
        readNanos = nanoTime.getAsLong();
        lookupNanos = readNanos - LOOKUP_INTERVAL.toNanos();
    }

    synchronized void writing(int partition) {
        long now = nanoTime.getAsLong();
        unanswered.merge(partition, new Unanswered(now, now), (known, next) -> new Unanswered(known.first, now));
    }

    synchronized void written(int partition, @Nullable Throwable failure) {
        if (failure == null
                || failure instanceof AuthorizationException
                || failure instanceof RecordTooLargeException) {
            unanswered.remove(partition);
            isDenied = failure instanceof AuthorizationException;
        }
    }

    synchronized void read(int partition) {
        unanswered.remove(partition);
        readNanos = nanoTime.getAsLong();
    }

    synchronized boolean mayWrite() {
        return !isDenied;
    }

    /** Returns why no messages can arrive, as sentences for the user, or empty if they can. */
    Optional<String> reason() {
        if (startLookup()) {
            var unused = lookup.get().thenAccept(this::found);
        }
        return describe();
    }

    private synchronized boolean startLookup() {
        if (!isUnanswered() && !isSilent()) {
            outOfSync = List.of();
            return false;
        }
        boolean isDue = hasPassed(LOOKUP_INTERVAL, lookupNanos);
        lookupNanos = isDue ? nanoTime.getAsLong() : lookupNanos;
        return isDue;
    }

    private synchronized void found(List<Integer> brokers) {
        outOfSync = brokers;
    }

    private synchronized Optional<String> describe() {
        if (!isUnanswered() && (!isSilent() || outOfSync.isEmpty())) {
            return Optional.empty();
        }
        String ids = outOfSync.stream().map(String::valueOf).collect(Collectors.joining(", "));
        String cause = switch (outOfSync.size()) {
            case 0 -> "Check the brokers.";
            case 1 -> "Broker " + ids + " is down or out of sync.";
            default -> "Brokers " + ids + " are down or out of sync.";
        };
        return Optional.of(
                "This proxy is cut off from the others, because nothing gets through topic " + topic + ". " + cause);
    }

    private boolean isUnanswered() {
        return unanswered.values().stream()
                .anyMatch(writes -> hasPassed(DELAY, writes.first) && !hasPassed(UNUSED, writes.last));
    }

    private boolean isSilent() {
        return isDenied && hasPassed(interval.plus(DELAY), readNanos);
    }

    private boolean hasPassed(Duration time, long since) {
        return nanoTime.getAsLong() - since >= time.toNanos();
    }
}
