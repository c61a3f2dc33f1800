package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Remembers for which groups this proxy has relayed requests without inspecting them. Such a gap occurs if the backlog
 * of traffic that waits for inspection is full, or if the proxy cannot read a request's API version. For a minute after
 * a gap, the data about the affected groups counts as incomplete. Thread-safe.
 */
public final class ObservationGaps {
    /** Within this time, heartbeats, commits and queries make up for what was missed. */
    private static final Duration RECOVERY = Duration.ofMinutes(1);

    /**
     * A time of missed traffic.
     *
     * @param reason the cause and the fix, as sentences for the user
     */
    public record Gap(Instant end, String reason) {
        public static Gap ofFullBacklog(Instant end) {
            return new Gap(
                    end,
                    "Topoxy has relayed requests without observing them, because the heap share for its backlog was"
                            + " full. Give it more CPU, or raise -Xmx.");
        }

        public static Gap ofUnknownVersion(Instant end, ApiKeys api, short version) {
            return new Gap(
                    end,
                    "A client sends " + api.name + " v" + version + ", which Topoxy cannot read. Upgrade "
                            + (version > api.latestVersion() ? "Topoxy." : "that client."));
        }

        private Optional<String> reasonAt(Instant now) {
            return now.isBefore(end.plus(RECOVERY)) ? Optional.of(reason) : Optional.empty();
        }
    }

    private final BoundedMap<String, Gap> lastByGroup;
    private volatile Gap lastForAll = new Gap(Instant.MIN, "");

    ObservationGaps(HeapShare share, LongSupplier nanoTime) {
        lastByGroup = BoundedMap.firstCome(share, RetentionPeriods.GROUP, nanoTime);
    }

    public void add(List<String> groupIds, Gap gap) {
        groupIds.forEach(id -> lastByGroup.put(id, gap));
    }

    /** Adds a gap that may affect any group, including groups that this proxy does not know yet. */
    public void addForAll(Gap gap) {
        lastForAll = gap;
    }

    /** Returns the end of a group's last gap, or {@link Instant#MIN} if there was none. */
    public Instant lastEnd(String groupId) {
        return last(groupId).end;
    }

    private Gap last(String groupId) {
        Gap own = lastByGroup.get(groupId);
        return own != null && own.end.isAfter(lastForAll.end) ? own : lastForAll;
    }

    /** Returns why observations of a group may be missing, as sentences for the user. */
    public Optional<String> whyIncomplete(String groupId, Instant now) {
        return last(groupId).reasonAt(now);
    }

    /** Returns why whole groups may be missing, as sentences for the user. */
    public Optional<String> whyGroupsAreMissing(Instant now) {
        return lastForAll.reasonAt(now);
    }
}
