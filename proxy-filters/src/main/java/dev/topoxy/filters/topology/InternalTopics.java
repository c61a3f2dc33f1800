package dev.topoxy.filters.topology;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * The internal topics in a topology description, such as repartition topics. A description does not mark these topics.
 * This class counts a topic as internal if the application both writes and reads it, and its name has a form that Kafka
 * Streams generates.
 */
public final class InternalTopics {

    private static final String FOREIGN_KEY_JOIN = "KTABLE-FK-JOIN-";
    private static final String CHANGELOG = "-changelog";
    private static final int MAX_TOPIC_CHARS = 249;

    private final Set<String> topics = new HashSet<>();

    private InternalTopics(StreamsGroupTopologyDescription description) {
        topics.addAll(TopologyNames.sourceTopics(description.subtopologies()));
        topics.retainAll(TopologyNames.sinkTopics(description.subtopologies()));
        topics.removeIf(topic -> !looksInternal(topic));
    }

    public static InternalTopics of(StreamsGroupTopologyDescription description) {
        return new InternalTopics(description);
    }

    /** Leaves out the user's own topics that only end like internal ones, because they lack the application's prefix. */
    public static InternalTopics of(String applicationId, StreamsGroupTopologyDescription description) {
        InternalTopics internal = new InternalTopics(description);
        internal.topics.removeIf(topic -> !isRepartitionTopic(applicationId, topic));
        return internal;
    }

    /** Returns whether Kafka Streams generates such names for internal topics. Other topics may have such names too. */
    public static boolean looksInternal(String topic) {
        return topic.endsWith("-repartition")
                || topic.endsWith("-subscription-registration-topic")
                || topic.endsWith("-subscription-response-topic")
                || (topic.endsWith("-topic") && topic.contains(FOREIGN_KEY_JOIN));
    }

    /** Returns whether a topic is named like a changelog or repartition topic of any application. */
    public static boolean mayBelongToApplication(String topic) {
        return topic.endsWith(CHANGELOG) || looksInternal(topic);
    }

    public boolean contains(String topic) {
        return topics.contains(topic);
    }

    /** Returns the given topics without the internal ones, in the same order. */
    public List<String> excludeFrom(Collection<String> names) {
        return names.stream().filter(name -> !contains(name)).toList();
    }

    /** Returns all internal topics in no particular order. */
    public Collection<String> all() {
        return Set.copyOf(topics);
    }

    /**
     * Returns the name of a store's changelog topic. An application id that is too long for any topic name is
     * truncated. Otherwise a client could make the proxy copy an id of 32 KB for each of thousands of stores.
     */
    public static String changelog(String applicationId, String store) {
        String prefix = applicationId.substring(0, Math.min(applicationId.length(), MAX_TOPIC_CHARS));
        return prefix + "-" + store + CHANGELOG;
    }

    /** Returns whether a topic has the name of a changelog topic of the application. Allocates nothing. */
    public static boolean isChangelog(String applicationId, String topic) {
        return topic.startsWith(applicationId)
                && topic.startsWith("-", applicationId.length())
                && topic.endsWith(CHANGELOG)
                && topic.length() > applicationId.length() + 1 + CHANGELOG.length();
    }

    /** Returns whether a topic has the name of a repartition topic of the application. */
    public static boolean isRepartitionTopic(String applicationId, String topic) {
        return looksInternal(topic) && topic.startsWith(applicationId + "-");
    }

    /** Returns the name that {@code Repartitioned.as} needs to produce the given repartition topic. */
    public static String repartitionName(String applicationId, String topic) {
        return isRepartitionTopic(applicationId, topic)
                ? topic.substring(applicationId.length() + 1).replaceFirst("-repartition$", "")
                : topic;
    }

    /** Returns the name of the store with the given changelog topic. */
    public static String store(String applicationId, String changelog) {
        return isChangelog(applicationId, changelog)
                ? changelog.substring(applicationId.length() + 1, changelog.length() - CHANGELOG.length())
                : changelog;
    }
}
