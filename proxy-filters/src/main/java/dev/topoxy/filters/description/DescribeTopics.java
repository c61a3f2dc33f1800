package dev.topoxy.filters.description;

/**
 * The values of the setting {@code describe.topics}, which says which clients may read a group's topology description.
 * A description reveals topic names.
 */
public enum DescribeTopics {
    /** Clients that may describe the group, as in Kafka 4.4. */
    GROUP,
    /** Clients that may describe the group and every topic in the description. */
    AUTHORIZED
}
