package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Remembers the groups of which this proxy has missed traffic, because its backlog was full. Thread-safe. */
public final class Gaps {
    /** Within this time, heartbeats, commits and queries make up for what was missed. */
    private static final Duration RECOVERY = Duration.ofMinutes(1);

    private final BoundedMap<String, Instant> ends;
    private volatile Instant endForAll = Instant.MIN;

    Gaps(HeapShare share) {
        ends = new BoundedMap<>(share);
    }

    public void add(List<String> groupIds, Instant end) {
        groupIds.forEach(id -> ends.put(id, end));
    }

    public void addForAll(Instant end) {
        endForAll = end;
    }

    /** Returns the end of a group's last gap, or {@link Instant#MIN} if there was none. */
    public Instant lastEnd(String groupId) {
        Instant end = ends.get(groupId);
        return end != null && end.isAfter(endForAll) ? end : endForAll;
    }

    /** Returns why facts about a group may be missing, as sentences for the user. */
    public Optional<String> whyIncomplete(String groupId, Instant now) {
        return now.isBefore(lastEnd(groupId).plus(RECOVERY))
                ? Optional.of("Topoxy has relayed requests without observing them, because the heap share for its"
                        + " backlog was full. Give it more CPU, or raise -Xmx.")
                : Optional.empty();
    }
}
