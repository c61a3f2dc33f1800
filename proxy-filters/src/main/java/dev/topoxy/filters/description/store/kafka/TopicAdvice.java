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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The commands that give a topic of the {@code kafka} description store the settings with which Topoxy would have
 * created it. Like the commands of problems, they take the brokers and the login from the shell's variables.
 *
 * <p>The suggested command omits {@code segment.ms} and {@code max.compaction.lag.ms} unless Topoxy has AlterConfigs on
 * the topic to validate them. According to Amazon's documentation, MSK Serverless and MSK Express allow no low values,
 * and Express starts compaction only at 256 MB.
 */
final class TopicAdvice {

    private static final String CONNECTION =
            " --bootstrap-server \"$BOOTSTRAP_SERVERS\" --command-config \"${COMMAND_CONFIG:-/dev/null}\"";

    /** Compaction after this time is soon enough. Managed services may not allow less. */
    private static final Duration TOLERATED_COMPACTION_LAG = Duration.ofHours(6);

    private static final Pattern AMAZON_MSK = Pattern.compile("\\.kafka(-serverless)?\\.[\\w-]+\\.amazonaws\\.com");

    private TopicAdvice() {}

    /**
     * Returns whether the cluster may refuse the settings for early compaction, judging by its address. Serverless and
     * Express clusters of Amazon MSK do, and an address does not tell Express from Standard brokers.
     */
    private static boolean mayRefuseEarlyCompaction(TopicSettings settings) {
        return AMAZON_MSK
                .matcher(String.valueOf(settings.admin().get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)))
                .find();
    }

    /** Returns the command that creates the topic. */
    static String create(TopicSettings settings) {
        TopicCreationRequest request = TopicCreationRequest.preferred(settings);
        Map<String, String> configs = new TreeMap<>(request.configs());
        if (mayRefuseEarlyCompaction(settings)) {
            configs.keySet().removeAll(TopicCreationRequest.EARLY_COMPACTION.keySet());
        }
        return "kafka-topics.sh" + CONNECTION + " --create --topic " + settings.topic() + " --partitions "
                + request.partitions()
                + request.replicas()
                        .map(count -> " --replication-factor " + count)
                        .orElse("")
                + " --config " + join(configs, " --config ");
    }

    /**
     * Returns the exception to the advice to grant rights on a shared topic, or an empty text for a store that has
     * {@code team} set. With those rights, one team's login could read and change the records of the others.
     */
    static String unlessLoginOfTeam(TopicSettings settings) {
        return settings.teams().isOfOneTeam() || settings.teams().readsAll()
                ? ""
                : ". But if each team has its own topics, grant nothing: set team in plugin.config or kafka.copy,"
                        + " or pass --team to doctor. In the chart, set store.topicsPerNamespace, also with a plugin";
    }

    /**
     * Returns what to change about an existing topic, if anything.
     *
     * @param config returns the value of a setting of the topic, or an empty string if the cluster does not tell it
     * @param accepted whether the cluster accepts each setting for early compaction, as far as it has told
     */
    static Optional<Flaw> review(TopicSettings settings, UnaryOperator<String> config, Map<String, Boolean> accepted) {
        List<String> problems = new ArrayList<>();
        Map<String, String> changes = new TreeMap<>();
        boolean isCompacted = settings.purpose().retention().isEmpty();
        List<String> fixes = new ArrayList<>();
        if (isCompactedLate(settings, config)) {
            problems.add("is compacted late, so each starting proxy fetches many outdated records");
            changes.putAll(TopicCreationRequest.EARLY_COMPACTION);
            changes.keySet().removeIf(name -> !accepted.getOrDefault(name, !mayRefuseEarlyCompaction(settings)));
            if (changes.isEmpty()) {
                fixes.add("see docs/stores.md#late-compaction, because this cluster may not allow earlier compaction");
            }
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
        if (!changes.isEmpty()) {
            fixes.add("run kafka-configs.sh" + CONNECTION + " --alter --entity-type topics --entity-name " + topic
                    + " --add-config " + join(changes, ","));
        }
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(Flaw.certain(
                        "topic " + topic + " " + String.join(", and ", problems), String.join(", and ", fixes)));
    }

    static boolean isCompactedLate(TopicSettings settings, UnaryOperator<String> config) {
        return settings.purpose().retention().isEmpty()
                && lowest(config, TopicCreationRequest.EARLY_COMPACTION.keySet()) > TOLERATED_COMPACTION_LAG.toMillis();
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
