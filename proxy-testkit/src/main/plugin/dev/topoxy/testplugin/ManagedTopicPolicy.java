package dev.topoxy.testplugin;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/**
 * Refuses {@code compression.type} like Confluent Cloud, {@code segment.ms} like MSK Serverless, and more than 32
 * partitions like Event Hubs.
 */
public final class ManagedTopicPolicy implements CreateTopicPolicy {

    @Override
    public void validate(RequestMetadata request) {
        if (List.of("__consumer_offsets", "__transaction_state").contains(request.topic())) {
            return;
        }
        if (request.configs().containsKey("compression.type")) {
            throw new PolicyViolationException("The request does not satisfy the configured policy.");
        }
        if (request.configs().containsKey("segment.ms")) {
            throw new PolicyViolationException("Cannot set segment.ms. Allowed are [max.message.bytes, retention.ms].");
        }
        if (request.numPartitions() != null && request.numPartitions() > 32) {
            throw new PolicyViolationException("The number of partitions is too high.");
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
