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
 * Finds the group that owns each internal topic of Kafka Streams, by matching the prefix of the topic's name with the
 * group ids.
 *
 * <p>The result can be wrong, because a name such as {@code orders-eu-totals-changelog} does not show where the
 * application id ends. If the brokers do not list the group {@code orders-eu}, this topic is attributed to the group
 * {@code orders}.
 */
public final class InternalTopicOwners {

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

    /**
     * Returns the application id in a topic name that Kafka Streams has generated. The generated part shows where the
     * id ends.
     */
    private static Optional<String> applicationInName(String topic) {
        Matcher name = GENERATED_NAME.matcher(topic);
        return name.lookingAt() ? Optional.of(name.group(1)) : Optional.empty();
    }

    /** Returns whether the name of a group's changelog also fits a longer id, whose group may be gone. */
    public static boolean mayBelongToLongerId(String group, String changelog) {
        return InternalTopics.store(group, changelog).contains("-")
                && !applicationInName(changelog).equals(Optional.of(group));
    }

    /**
     * Returns the group that owns a topic. The longest matching id wins, so that {@code orders} does not get the topics
     * of {@code orders-eu}.
     */
    public static Optional<String> owner(String topic, Set<String> groups) {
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
