package dev.topoxy.filters.description;

/**
 * The values of the setting {@code describe.topics}, which says which clients may read a group's topology description.
 * The setting exists because a description reveals topic names.
 */
public enum DescribeTopics {
    /** Any client that may describe the group can read the description, as in Kafka 4.4. */
    GROUP,
    /** A client must be allowed to describe both the group and every topic in the description. */
    AUTHORIZED
}
