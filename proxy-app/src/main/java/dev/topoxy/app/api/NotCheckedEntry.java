package dev.topoxy.app.api;

import dev.topoxy.app.json.Records;
import dev.topoxy.monitor.judge.risk.NotChecked;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Part of the API response about an application: kinds of risks that Topoxy could not check, and why. The application
 * may have these risks, although they are not listed.
 *
 * @param right what Topoxy's user lacks
 */
@NullMarked
public record NotCheckedEntry(
        String cause,
        List<String> kinds,
        List<String> topics,
        String reason,
        @Nullable String right) {

    public static NotCheckedEntry of(NotChecked omitted) {
        return new NotCheckedEntry(
                Records.word(omitted.cause()),
                omitted.kinds().stream().map(Records::word).toList(),
                omitted.topics(),
                omitted.reason(),
                omitted.right().orElse(null));
    }
}
