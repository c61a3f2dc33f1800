package dev.topoxy.filters.description.store;

import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Adds versions to the history of a group's topology descriptions, and drops the oldest versions when the history has
 * too many versions or too many bytes. Logs the dropped versions.
 *
 * <p>Partial and published topologies have a separate history of the same length. Unless {@code history} is 1, a store
 * also keeps the last three rejected deployments.
 */
public final class HistoryLimits {

    /** Maximum size of a history as JSON, in bytes. A single description may be larger. */
    static final long MAX_JSON_BYTES = 4 << 20;

    private final RateLimitedLog log;
    private final int maxVersions;

    public HistoryLimits(int maxVersions) {
        this(maxVersions, new RateLimitedLog(LoggerFactory.getLogger(HistoryLimits.class), Duration.ofMinutes(1), 100));
    }

    private HistoryLimits(int maxVersions, RateLimitedLog log) {
        this.maxVersions = maxVersions;
        this.log = log;
    }

    /** Returns the limits for a group whose owner keeps another number of versions. */
    public HistoryLimits keeping(int versions) {
        return new HistoryLimits(versions, log);
    }

    int maxVersions() {
        return maxVersions;
    }

    /** Returns the group's history with a pushed version added, and without the old versions that exceed the limits. */
    GroupDocument add(GroupDocument before, DescriptionVersion version) {
        GroupDocument whole = before.with(version, Integer.MAX_VALUE).withPastOfNewestDeployment();
        GroupDocument after = whole.keeping(maxVersions, Integer.MAX_VALUE);
        logDropped(Level.INFO, whole, after, versionLimit());
        return trim(after, before);
    }

    /**
     * Returns the group's history with its observed (not pushed) versions replaced. Drops the oldest observed entries
     * that exceed the limits.
     */
    GroupDocument withObserved(GroupDocument before, ObservedHistory changed) {
        ObservedHistory kept = changed.limited(maxVersions);
        while (kept.length() > 1 && kept.jsonBytes() > MAX_JSON_BYTES / 2) {
            kept = kept.limited(kept.length() - 1);
        }
        String limit = kept.length() == maxVersions
                ? versionLimit()
                : "Versions that were not pushed may take " + MAX_JSON_BYTES / 2 + " bytes as JSON.";
        for (List<DescriptionVersion> all : List.of(changed.versions(), changed.published())) {
            logDropped(
                    Level.INFO,
                    before.groupId(),
                    all.stream().skip(kept.length()).toList(),
                    limit);
        }
        return before.with(changed).withPastOfNewestDeployment().keeping(Integer.MAX_VALUE, kept.length());
    }

    /** Merges the histories that two proxies have written concurrently. See {@link GroupDocument#mergedWith}. */
    public GroupDocument merge(GroupDocument later, GroupDocument earlier) {
        GroupDocument merged = later.mergedWith(earlier, maxVersions);
        logDropped(Level.INFO, later.mergedWith(earlier, Integer.MAX_VALUE), merged, versionLimit());
        return merged;
    }

    private String versionLimit() {
        return "It keeps " + maxVersions + " versions. To keep more, raise history in plugin.config.";
    }

    /**
     * Returns the group's history with a version added that the review of a deployment has rejected. A version that has
     * run is never dropped to make room for a rejected version.
     */
    GroupDocument add(GroupDocument before, RejectedVersion version) {
        GroupDocument after = before.with(version);
        logDropped(Level.INFO, before, after, "It keeps " + GroupDocument.MAX_REJECTED + " rejected versions.");
        return trim(after, before);
    }

    /**
     * Drops versions until the history fits into {@link #MAX_JSON_BYTES}. If an earlier release has stored a larger
     * history, that size is the limit instead.
     */
    private GroupDocument trim(GroupDocument document, GroupDocument before) {
        long maxBytes = Math.max(MAX_JSON_BYTES, before.jsonBytes());
        GroupDocument trimmed = document.trimmed(maxBytes);
        logDropped(Level.WARN, document, trimmed, "All versions together may take " + maxBytes + " bytes as JSON.");
        return trimmed;
    }

    private void logDropped(Level level, GroupDocument before, GroupDocument after, String limit) {
        List<DescriptionVersion> ran = before.versions();
        logDropped(
                level,
                before.groupId(),
                ran.subList(Math.min(ran.size(), after.versions().size()), ran.size()),
                limit);
        List<String> kept =
                after.rejected().stream().map(each -> each.version().digest()).toList();
        logDropped(
                level,
                before.groupId(),
                before.rejected().stream()
                        .map(RejectedVersion::version)
                        .filter(version -> !kept.contains(version.digest()))
                        .toList(),
                limit);
    }

    private void logDropped(Level level, String groupId, Collection<DescriptionVersion> dropped, String limit) {
        dropped.forEach(version -> log.log(
                level,
                groupId + version.digest(),
                "Dropped the version of {}{} from the history of group {}. {}",
                version.storedAt(),
                version.number() == VersionNumbers.NONE ? "" : " (version " + version.number() + ")",
                LogText.quoted(groupId),
                limit));
    }
}
