package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.support.KafkaAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/**
 * The result of checking whether the {@code kafka} description store can use or create one of its topics, for
 * {@code topoxy doctor}.
 *
 * @param text what was found; for an unusable topic, a colon and the fix follow
 */
public record TopicCheck(boolean isFleetTopic, boolean isUsable, String text) {

    /**
     * Checks the topics of a store with these settings. Blocks, and changes nothing in the cluster.
     *
     * @param forSidecars whether a new fleet topic would get an index for sidecars
     */
    public static List<TopicCheck> of(Map<String, String> storeConfig, KafkaAccess cluster, boolean forSidecars)
            throws InterruptedException {
        List<TopicSettings> topics = new ArrayList<>(List.of(TopicSettings.of(storeConfig, cluster)));
        TopicSettings.fleet(storeConfig, cluster, forSidecars).ifPresent(topics::add);
        List<TopicCheck> checks = new ArrayList<>();
        for (TopicSettings topic : topics) {
            checks.add(of(topic));
        }
        return checks;
    }

    private static TopicCheck of(TopicSettings topic) throws InterruptedException {
        boolean isFleetTopic = topic.purpose() == TopicSettings.Purpose.FLEET;
        try (var setup = new TopicSetup(topic)) {
            return new TopicCheck(isFleetTopic, true, setup.dryRun());
        } catch (TopicUnusableException e) {
            return new TopicCheck(isFleetTopic, false, String.valueOf(e.getMessage()));
        } catch (ExecutionException | KafkaException e) {
            // Only the kind of failure, because Kafka's messages may quote a malformed login.
            String kind = Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
            return new TopicCheck(
                    isFleetTopic,
                    false,
                    "topic " + topic.topic() + " cannot be checked (" + kind + "): check plugin.config");
        }
    }
}
