package dev.topoxy.filters.support;

import org.apache.kafka.common.internals.Topic;

/** Checks whether a topic name is legal. Wraps Kafka's own check, which is not part of Kafka's public API. */
public final class LegalTopicNames {

    private LegalTopicNames() {}

    /** Returns whether a broker can have a topic with this name. Clients can send any text as a name. */
    public static boolean isLegal(String name) {
        return Topic.isValid(name);
    }
}
