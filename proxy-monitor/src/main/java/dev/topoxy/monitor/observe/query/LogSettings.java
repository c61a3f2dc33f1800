package dev.topoxy.monitor.observe.query;

import java.util.Optional;

/**
 * The effective configuration of a topic, as DescribeConfigs returns it. Managed services hide some settings.
 *
 * @param hasOwnRetention whether {@code retention.ms} is set on the topic, and is not the default of the brokers
 * @param hasOwnTimestampType whether {@code message.timestamp.type} is set on the topic, as on all that Kafka
 *     Streams creates
 * @param isTiered whether older records are in remote storage
 * @param maxBatchBytes {@code max.message.bytes}, the size of the largest record batch that the topic accepts
 */
public record LogSettings(
        CleanupPolicy cleanup,
        boolean hasOwnRetention,
        boolean hasOwnTimestampType,
        Optional<Integer> minInSyncReplicas,
        Optional<Boolean> uncleanElections,
        boolean isTiered,
        Optional<Integer> maxBatchBytes) {}
