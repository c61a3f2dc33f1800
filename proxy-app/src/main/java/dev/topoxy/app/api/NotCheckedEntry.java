package dev.topoxy.app.api;

import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.judge.risk.UncheckedRisks;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Part of the API response about an application: kinds of risks that Topoxy could not check, and why. The application
 * may have these risks, although they are not listed.
 *
 * @param right the permission that Topoxy's Kafka user lacks, such as {@code DESCRIBE_CONFIGS on the topic}
 */
@NullMarked
public record NotCheckedEntry(
        String cause,
        List<String> kinds,
        List<String> topics,
        String reason,
        @Nullable String right) {

    public static NotCheckedEntry of(UncheckedRisks omitted) {
        return new NotCheckedEntry(
                JsonRecords.word(omitted.cause()),
                omitted.kinds().stream().map(JsonRecords::word).toList(),
                omitted.topics(),
                omitted.reason(),
                omitted.right().orElse(null));
    }
}
