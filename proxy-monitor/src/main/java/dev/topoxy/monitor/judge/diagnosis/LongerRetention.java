package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.monitor.observe.query.CleanupPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;

/**
 * A change to a topic's retention settings that Topoxy suggests as a fix. The change starts from the topic's current
 * settings, and no method can shorten the retention. So the suggested command cannot delete data. This is the only kind
 * of settings change that a {@link ShellCommand} accepts. Immutable.
 */
public final class LongerRetention {

    private static final String UNLIMITED = "-1";

    private final CleanupPolicy present;
    private final List<String> settings;

    private LongerRetention(CleanupPolicy present, List<String> settings) {
        this.present = present;
        this.settings = settings;
    }

    /** Returns a change that sets nothing yet. */
    public static LongerRetention than(CleanupPolicy present) {
        return new LongerRetention(present, List.of());
    }

    /** Raises the retention time to the given age, unless it is already that long. */
    public LongerRetention atLeast(Duration age) {
        boolean isShorter =
                present.retention().filter(kept -> kept.compareTo(age) < 0).isPresent();
        return isShorter ? and(TopicConfig.RETENTION_MS_CONFIG, age.toMillis()) : this;
    }

    public LongerRetention anyAge() {
        return present.retention().isPresent() ? and(TopicConfig.RETENTION_MS_CONFIG, UNLIMITED) : this;
    }

    public LongerRetention anySize() {
        return present.retentionBytes().isPresent() ? and(TopicConfig.RETENTION_BYTES_CONFIG, UNLIMITED) : this;
    }

    /**
     * Turns off compaction. Also removes the time and size limits, which a compacted topic ignores and which would
     * otherwise take effect.
     */
    public LongerRetention everyRecord() {
        return than(present)
                .and(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE)
                .and(TopicConfig.RETENTION_MS_CONFIG, UNLIMITED)
                .and(TopicConfig.RETENTION_BYTES_CONFIG, UNLIMITED);
    }

    private LongerRetention and(String name, Object value) {
        return new LongerRetention(
                present,
                Stream.concat(settings.stream(), Stream.of(name + "=" + value)).toList());
    }

    /** Returns sentences with the present values, and with the cost of the change. */
    public FindingText explanation() {
        List<String> values = new ArrayList<>();
        if (present.compacts()) {
            values.add(TopicConfig.CLEANUP_POLICY_CONFIG + (present.deletes() ? "=compact,delete" : "=compact"));
        }
        present.retention().ifPresent(age -> values.add(TopicConfig.RETENTION_MS_CONFIG + "=" + age.toMillis()));
        present.retentionBytes().ifPresent(size -> values.add(TopicConfig.RETENTION_BYTES_CONFIG + "=" + size));
        return FindingText.of("The topic now has " + String.join(" and ", values) + ".")
                .caution(
                        Caution.DISK_SPACE,
                        String.join(" and ", settings),
                        settings.stream().anyMatch(each -> each.endsWith(UNLIMITED)) ? " without a limit" : "");
    }

    /** Returns the new settings in the format of {@code kafka-configs.sh}. */
    @Override
    public String toString() {
        return String.join(",", settings);
    }
}
