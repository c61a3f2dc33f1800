package dev.topoxy.monitor.model.discovery;

import dev.topoxy.filters.topology.InternalTopics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Attributes internal topics to groups by their prefix.
 *
 * <p>Nothing says where the id ends in {@code orders-eu-totals-changelog}. So {@code orders} gets the named stores of
 * {@code orders-eu} if the brokers do not list that group.
 */
final class InternalTopicOwners {

    private static final Pattern GENERATED_NAME =
            Pattern.compile("(.+?)-(?:KSTREAM|KTABLE|COGROUPKSTREAM)-[A-Z-]+\\d{10}");

    private InternalTopicOwners() {}

    /**
     * Returns the internal topics of each group that has any.
     *
     * @param topics the partition counts of topics
     */
    static Map<String, Map<String, Integer>> of(Map<String, Integer> topics, Set<String> groups) {
        Map<String, Map<String, Integer>> owned = new HashMap<>();
        Set<String> candidates = new HashSet<>(groups);
        // An application whose group is hidden or deleted still owns its topics.
        topics.keySet().forEach(topic -> applicationInName(topic).ifPresent(candidates::add));
        topics.forEach((topic, partitions) -> owner(topic, candidates)
                .filter(groups::contains)
                .ifPresent(group ->
                        owned.computeIfAbsent(group, first -> new HashMap<>()).put(topic, partitions)));
        return owned;
    }

    /** Returns the application id of a topic whose name Kafka Streams has generated, which shows where the id ends. */
    private static Optional<String> applicationInName(String topic) {
        Matcher name = GENERATED_NAME.matcher(topic);
        return name.lookingAt() ? Optional.of(name.group(1)) : Optional.empty();
    }

    /** The longest id wins, so that {@code orders} does not get the topics of {@code orders-eu}. */
    private static Optional<String> owner(String topic, Set<String> groups) {
        for (int end = topic.lastIndexOf('-'); end > 0; end = topic.lastIndexOf('-', end - 1)) {
            String group = topic.substring(0, end);
            if (groups.contains(group)
                    && (InternalTopics.isChangelog(group, topic)
                            || InternalTopics.looksInternal(topic.substring(end + 1)))) {
                return Optional.of(group);
            }
        }
        return Optional.empty();
    }
}
