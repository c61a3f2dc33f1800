package dev.topoxy.app.api;

import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.model.restore.Restore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Part of the API response about an application: how far one thread has restored its state stores from their topics. A
 * thread has a separate entry for each role, such as its active tasks and its standby tasks.
 *
 * @param thread the number of the stream thread; null for global tables
 * @param remaining the number of offsets left to restore. In a compacted topic, fewer records than that are left.
 */
public record RestoreEntry(
        String role,
        String instance,
        @Nullable Integer thread,
        @Nullable String member,
        Instant since,
        List<String> stores,
        List<String> tasks,
        long remaining,
        double progress,
        @Nullable Long timeLeftMs,
        boolean stuck,
        String reason) {

    static RestoreEntry of(Restore restore) {
        return new RestoreEntry(
                JsonRecords.word(restore.role()),
                restore.instance(),
                Numbers.boxed(restore.thread()),
                restore.member().orElse(null),
                restore.since().truncatedTo(ChronoUnit.SECONDS),
                restore.stores(),
                restore.tasks(),
                restore.remaining(),
                Restore.percent(restore.parts()) / 100.0,
                Numbers.millis(restore.timeLeft()),
                restore.isStuck(),
                JsonRecords.word(restore.reason()));
    }
}
