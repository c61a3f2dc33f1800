package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.kafka.TopicCheck.Flaw;
import dev.topoxy.filters.description.store.kafka.batch.BatchReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The commands that give a topic of the {@code kafka} description store the settings with which Topoxy would have
 * created it. Like the commands of problems, they take the brokers and the login from the shell's variables.
 */
final class TopicAdvice {

    private static final String CONNECTION =
            " --bootstrap-server \"$BOOTSTRAP_SERVERS\" --command-config \"${COMMAND_CONFIG:-/dev/null}\"";

    /** Compaction after this time is soon enough. Managed services may not allow less. */
    private static final Duration TOLERATED_COMPACTION_LAG = Duration.ofHours(6);

    private TopicAdvice() {}

    /** Returns the command that creates the topic. */
    static String create(TopicSettings settings) {
        TopicCreationRequest request = TopicCreationRequest.preferred(settings);
        return "kafka-topics.sh" + CONNECTION + " --create --topic " + settings.topic() + " --partitions "
                + request.partitions()
                + request.replicas()
                        .map(count -> " --replication-factor " + count)
                        .orElse("")
                + " --config " + join(request.configs(), " --config ");
    }

    /**
     * Returns what to change about an existing topic, if anything.
     *
     * @param config returns the value of a setting of the topic, or an empty string if the cluster does not tell it
     */
    static Optional<Flaw> review(TopicSettings settings, UnaryOperator<String> config) {
        List<String> problems = new ArrayList<>();
        Map<String, String> changes = new TreeMap<>();
        boolean isCompacted = settings.purpose().retention().isEmpty();
        long lagMs = lowest(config, TopicCreationRequest.EARLY_COMPACTION.keySet());
        if (isCompacted && lagMs > TOLERATED_COMPACTION_LAG.toMillis()) {
            problems.add("is compacted late, so each starting proxy fetches many outdated records");
            changes.putAll(TopicCreationRequest.EARLY_COMPACTION);
        }
        if (isCompacted
                && config.apply(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG).equals("CreateTime")) {
            problems.add("takes its timestamps from the proxies, so one wrong clock can expire all groups");
            changes.putAll(TopicCreationRequest.BROKER_TIME);
        }
        // A consumer holds a whole batch in memory before it can look at it.
        int safeBytes = Math.max(settings.maxMessageBytes(), BatchReader.READABLE_WITH_ANY_HEAP);
        if (lowest(config, Set.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG)) > safeBytes) {
            problems.add("accepts records that can fill the heap of a small proxy");
            changes.put(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Integer.toString(safeBytes));
        }
        String topic = settings.topic();
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(Flaw.certain(
                        "topic " + topic + " " + String.join(", and ", problems),
                        "run kafka-configs.sh" + CONNECTION + " --alter --entity-type topics --entity-name " + topic
                                + " --add-config " + join(changes, ",")));
    }

    /** Returns the lowest value of the numeric settings, or 0 if none is known. */
    private static long lowest(UnaryOperator<String> config, Set<String> names) {
        return names.stream()
                .map(config)
                .filter(value -> value.matches("\\d+"))
                .mapToLong(Long::parseLong)
                .min()
                .orElse(0);
    }

    private static String join(Map<String, String> configs, String separator) {
        return new TreeMap<>(configs)
                .entrySet().stream()
                        .map(config -> config.getKey() + "=" + config.getValue())
                        .collect(Collectors.joining(separator));
    }
}
