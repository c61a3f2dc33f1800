package dev.topoxy.monitor.observe.query;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * The compaction and retention settings of a topic. Proxies exchange this record, so do not rename its components.
 *
 * @param retention empty unless records are deleted because of their age
 * @param retentionBytes empty unless records are deleted because of the size of their partition
 */
public record CleanupPolicy(boolean compacts, Optional<Duration> retention, OptionalLong retentionBytes) {

    /**
     * A retention of this length or more is unlimited. Older releases of Kafka Streams set the largest number, not -1.
     */
    private static final Duration FOREVER = Duration.ofDays(36_500);

    /** Reads the settings of a topic. A retention setting that is missing or not a number counts as unlimited. */
    public static CleanupPolicy of(Map<String, String> settings) {
        List<String> policy = Arrays.stream(
                        settings.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE)
                                .split(","))
                .map(String::strip)
                .toList();
        boolean deletes = policy.contains(TopicConfig.CLEANUP_POLICY_DELETE);
        Optional<Long> millis = limit(settings.get(TopicConfig.RETENTION_MS_CONFIG));
        Optional<Long> bytes = limit(settings.get(TopicConfig.RETENTION_BYTES_CONFIG));
        return new CleanupPolicy(
                policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                millis.map(Duration::ofMillis).filter(time -> deletes && time.compareTo(FOREVER) < 0),
                bytes.stream()
                        .mapToLong(Long::longValue)
                        .filter(size -> deletes && size < Long.MAX_VALUE)
                        .findFirst());
    }

    private static Optional<Long> limit(@Nullable String value) {
        try {
            return Optional.ofNullable(value)
                    .map(text -> Long.valueOf(text.strip()))
                    .filter(number -> number >= 0);
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the broker deletes old records, even if they are the last of their key. */
    public boolean deletes() {
        return retention.isPresent() || retentionBytes.isPresent();
    }
}
