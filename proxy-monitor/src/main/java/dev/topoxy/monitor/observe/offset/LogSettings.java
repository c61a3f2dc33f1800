package dev.topoxy.monitor.observe.offset;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a topic that are in effect. Managed services hide some of them.
 *
 * @param hasOwnRetention whether {@code retention.ms} is set on the topic, and is not the default of the brokers
 * @param hasOwnTimestampType likewise for {@code message.timestamp.type}; only for older proxies, which expect it
 * @param isTiered whether older records are in remote storage
 * @param maxBatchBytes the most that one offset can take
 */
@NullMarked
public record LogSettings(
        CleanupPolicy cleanup,
        boolean hasOwnRetention,
        boolean hasOwnTimestampType,
        Optional<Integer> minInSyncReplicas,
        Optional<Boolean> uncleanElections,
        boolean isTiered,
        Optional<Integer> maxBatchBytes) {}
