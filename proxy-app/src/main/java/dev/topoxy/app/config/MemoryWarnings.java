package dev.topoxy.app.config;

import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.app.config.cluster.TopologySection;
import dev.topoxy.core.limit.ClientLimits;
import dev.topoxy.core.limit.ConnectionMemory;
import dev.topoxy.core.limit.DecodeBudget;
import java.util.ArrayList;
import java.util.List;

/**
 * Warns of configured limits, such as {@code max.connections}, that the proxy can never reach because its heap or
 * direct memory would be full first.
 */
public final class MemoryWarnings {
    private static final long MIB = 1 << 20;

    /**
     * The bytes of heap that decoding a client's request needs for each byte of a typical topology description. See
     * {@link DecodeBudget#cost}.
     */
    private static final long HEAP_PER_DESCRIPTION_BYTE = 20;

    private MemoryWarnings() {}

    /**
     * Returns one line for each limit that cannot be reached, with the fix.
     *
     * @param directMemory the maximum direct memory in bytes
     */
    public static List<String> of(ProxyConfig config, Heap heap, long directMemory) {
        List<String> warnings = new ArrayList<>();
        long connections = heap.connections().capacity() / ConnectionMemory.BYTES_PER_CONNECTION;
        ClientLimits limits = config.relay().limits();
        if (limits.maxConnections() > connections) {
            warnings.add(tooMany("limits.", limits.maxConnections(), connections));
        }
        if (limits.queuedMaxRequestBytes() > directMemory) {
            warnings.add("limits.queued.max.request.bytes is " + limits.queuedMaxRequestBytes()
                    + ", but direct memory is limited to " + directMemory / MIB
                    + " MiB: raise -XX:MaxDirectMemorySize, or lower the limit");
        }
        DecodeBudget requests = new DecodeBudget(heap.requests());
        for (ClusterConfig cluster : config.clusters()) {
            String prefix = "cluster '" + cluster.name() + "': ";
            if (cluster.maxConnections() > connections) {
                warnings.add(tooMany(prefix, cluster.maxConnections(), connections));
            }
            cluster.topologyDescription()
                    .filter(settings -> !requests.canHold(HEAP_PER_DESCRIPTION_BYTE * settings.maxBytes(), true))
                    .ifPresent(settings ->
                            warnings.add(prefix + TopologySection.MAX_BYTES.name() + " is " + settings.maxBytes()
                                    + ", but the heap is too small to decode such a description: raise -Xmx,"
                                    + " or lower the limit"));
        }
        return warnings;
    }

    private static String tooMany(String prefix, int limit, long connections) {
        return prefix + "max.connections is " + limit + ", but the heap holds " + connections
                + " connections, and fewer with TLS: raise -Xmx, or lower the limit";
    }
}
