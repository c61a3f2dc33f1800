package dev.topoxy.filters.support;

import org.apache.kafka.common.internals.Topic;

/** Kafka's rule for the names of topics, which is not part of its public API. */
public final class LegalTopicNames {

    private LegalTopicNames() {}

    /** Returns whether a broker can have a topic with this name. Clients can send any text as a name. */
    public static boolean isLegal(String name) {
        return Topic.isValid(name);
    }
}
