package dev.topoxy.filters.description;

import dev.topoxy.filters.topology.SerializedDescription;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Loads the stored descriptions for one response within the limits of the heap. Each load reserves room for the objects
 * of the description, and afterwards keeps only what its serialized form needs. If the size of the description is not
 * known yet, the load reserves room for the largest one. Thread-safe.
 */
final class DescriptionLoader {

    /** The heap per byte of the message, for the objects of the loaded description and for the message. */
    private static final int HEAP_PER_BYTE = 7;

    /** The time after which no further description is loaded. Clients wait 30 s for a response by default. */
    private static final long MAX_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int MAX_WAIT_MS = 10_000;

    /**
     * Two responses that both wait for memory while they hold some would block each other, so these waits are short.
     */
    private static final int MAX_WAIT_WITH_MEMORY_MS = 500;

    private final DescriptionMemory memory;
    private final AuthorizableRequestContext client;
    private final long maxBytesPerLoad;
    private final long startNanos = System.nanoTime();
    private final AtomicLong held = new AtomicLong();
    private volatile boolean waited;
    private volatile boolean gaveUp;

    /**
     * @param maxBytes the maximum size of a description, in bytes; 0 for no limit
     */
    DescriptionLoader(DescriptionMemory memory, int maxBytes, AuthorizableRequestContext client) {
        this.memory = memory;
        this.client = client;
        this.maxBytesPerLoad = reservation(maxBytes > 0 ? maxBytes : TopologyDescriptionSettings.DEFAULT_MAX_BYTES);
    }

    /**
     * Returns the heap to reserve for a description. Very large ones need more, but could then only be loaded while
     * nothing else uses the memory.
     */
    private long reservation(long descriptionBytes) {
        return Math.min(memory.max(), HEAP_PER_BYTE * descriptionBytes);
    }

    /**
     * Returns the number of descriptions that one response may load in parallel. Half of the memory remains for other
     * responses.
     */
    int maxParallelLoads() {
        return (int) Math.max(1, memory.max() / maxBytesPerLoad);
    }

    /**
     * Loads a description as soon as there is enough room.
     *
     * @param knownBytes the size of the serialized description, or 0 if it is not known
     * @param stored reads the description from the plugin
     * @return a future that fails with {@link CoordinatorLoadInProgressException} if the client should retry this group
     */
    CompletableFuture<Optional<SerializedDescription>> load(
            int knownBytes,
            Supplier<CompletableFuture<Optional<StreamsGroupTopologyDescription>>> stored,
            Function<StreamsGroupTopologyDescription, SerializedDescription> serialize) {
        if (System.nanoTime() - startNanos > MAX_NANOS) {
            return CompletableFuture.failedFuture(
                    waited || held.get() > 0
                            ? new CoordinatorLoadInProgressException(
                                    "Loading the other topology descriptions took too long. Try again for this group.")
                            : new TimeoutException("The plugin is too slow for so many groups."));
        }
        long reserved = knownBytes == 0 ? maxBytesPerLoad : reservation(knownBytes);
        CompletableFuture<Boolean> acquired = memory.acquire(reserved, maxWaitMs());
        waited |= !acquired.isDone();
        return acquired.thenCompose(enough -> {
            if (!enough) {
                gaveUp = true;
                memory.reject(reserved);
                throw new CoordinatorLoadInProgressException(
                        "The proxy currently has no memory for this topology description. Try again.");
            }
            return load(stored)
                    .thenApply(description -> description.map(serialize))
                    .whenComplete((loaded, failure) -> {
                        long kept = failure != null || loaded.isEmpty()
                                ? 0
                                : loaded.get().heapBytes();
                        held.addAndGet(kept);
                        memory.release(reserved - kept);
                    });
        });
    }

    private int maxWaitMs() {
        if (gaveUp) {
            return 0;
        }
        return held.get() > 0 ? MAX_WAIT_WITH_MEMORY_MS : MAX_WAIT_MS;
    }

    private static CompletableFuture<Optional<StreamsGroupTopologyDescription>> load(
            Supplier<CompletableFuture<Optional<StreamsGroupTopologyDescription>>> stored) {
        try {
            return stored.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Releases the heap of all loaded descriptions. Called after the response has been sent. */
    void release() {
        memory.release(held.getAndSet(0));
    }
}
