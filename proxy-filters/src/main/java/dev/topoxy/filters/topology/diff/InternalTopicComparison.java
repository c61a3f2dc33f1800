package dev.topoxy.filters.topology.diff;

import static dev.topoxy.filters.topology.diff.Consequence.name;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.diff.Consequence.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Finds existing internal topics that lack the settings that a new version of a topology needs. The difference would
 * remain after the deployment, because neither Kafka Streams nor the broker changes the settings of an existing topic.
 */
final class InternalTopicComparison {

    /**
     * Settings with which the broker deletes records too early if the value is too low. A negative value means no
     * limit.
     */
    private static final Set<String> MINIMUMS = Set.of(
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.RETENTION_BYTES_CONFIG,
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG);

    private final String applicationId;
    private final InternalTopicSettings topics;
    private final List<Consequence> consequences = new ArrayList<>();

    /** For each changed setting, the existing topics to which the change will not be applied. */
    private final Map<String, List<String>> ignored = new TreeMap<>();

    InternalTopicComparison(String applicationId, InternalTopicSettings topics) {
        this.applicationId = applicationId;
        this.topics = topics;
    }

    List<Consequence> consequences() {
        new TreeMap<>(topics.after()).forEach((topic, needed) -> {
            Map<String, String> existing = topics.before().get(topic);
            if (existing != null) {
                compare(topic, existing, needed);
            }
        });
        ignored.forEach((setting, names) -> consequences.add(new Consequence(
                Severity.INFO,
                "`%s` has no effect on existing topics".formatted(setting),
                "Kafka Streams does not change these topics: " + String.join(", ", names))));
        return consequences;
    }

    private void compare(String topic, Map<String, String> existing, Map<String, String> needed) {
        String store = InternalTopics.store(applicationId, topic);
        List<String> stores = store.equals(topic) ? List.of() : List.of(store);
        // Settings that the new version does not request are left as they are.
        for (String setting : new TreeSet<>(needed.keySet())) {
            String before = existing.getOrDefault(setting, "");
            String after = needed.getOrDefault(setting, "");
            if (before.equals(after)) {
                continue;
            }
            String requested = before.isEmpty() ? "the default" : LogText.escapeName(before);
            if (setting.equals(TopicConfig.CLEANUP_POLICY_CONFIG)) {
                consequences.add(ChangeRule.STORE_TYPE_CHANGED
                        .ofTopic(topic, LogText.escapeName(after), requested)
                        .withStores(stores));
                // Do not report the remaining settings, because they follow from the store's type.
                return;
            } else if (setting.equals(TopicConfig.RETENTION_MS_CONFIG)
                    && !stores.isEmpty()
                    && hasWindows(existing)
                    && hasWindows(needed)) {
                consequences.add(ChangeRule.WINDOWS_CHANGED
                        .ofStore(store, LogText.escapeName(after), requested)
                        .withTopics(List.of(topic)));
            } else if (MINIMUMS.contains(setting) && limit(setting, before) < limit(setting, after)) {
                consequences.add(ChangeRule.RETENTION_TOO_SHORT
                        .ofTopic(topic, setting, LogText.escapeName(after), requested)
                        .withStores(stores));
            } else {
                ignored.computeIfAbsent(LogText.escapeName(setting + "=" + after), unknown -> new ArrayList<>())
                        .add(name(topic));
            }
        }
    }

    /** Returns whether a changelog belongs to a windowed aggregation or join. Other changelogs are only compacted. */
    private static boolean hasWindows(Map<String, String> settings) {
        return settings.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains(TopicConfig.CLEANUP_POLICY_DELETE);
    }

    private static double limit(String setting, String value) {
        if (value.isEmpty()) {
            // By default, brokers limit the time but not the size.
            return setting.equals(TopicConfig.RETENTION_BYTES_CONFIG) ? Double.POSITIVE_INFINITY : 0;
        }
        try {
            double limit = Double.parseDouble(value);
            return limit < 0 ? Double.POSITIVE_INFINITY : limit;
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
