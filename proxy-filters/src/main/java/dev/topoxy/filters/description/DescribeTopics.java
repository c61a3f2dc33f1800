package dev.topoxy.filters.description;

/** Which clients may read a description, which contains topic names. */
public enum DescribeTopics {
    /** Clients that may describe the group, as in Kafka 4.4. */
    GROUP,
    /** Clients that may describe the group and every topic in the description. */
    AUTHORIZED
}
