package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import java.lang.ref.WeakReference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the group to which the fetches or writes of one connection belong. There are several candidates if consumers of
 * different groups on one host share a client id, as those of librdkafka do by default; then the fetched topic decides.
 * Takes no shared lock and allocates nothing, except every few seconds. Not thread-safe.
 */
final class CandidateGroups {

    /** A group that may have been evicted since. An idle connection must not keep it in memory. */
    static final class Candidate extends WeakReference<TrackedOffsets> {
        private final String id;

        private Candidate(String id, @Nullable TrackedOffsets group) {
            super(group);
            this.id = id;
        }

        String id() {
            return id;
        }
    }

    private static final long REFRESH_MS = 5_000;
    private static final Candidate[] NONE = {};

    private final OffsetTracker tracker;
    private final ClientAttribution.Link link;
    private List<String> ids = List.of();
    private Candidate[] candidates = NONE;
    private long refreshedAt;

    CandidateGroups(OffsetTracker tracker, ClientAttribution.Link link) {
        this.tracker = tracker;
        this.link = link;
    }

    /** Brings the groups up to date, and returns whether there are any. */
    @SuppressWarnings("ReferenceEquality") // The link returns the same list until it changes.
    boolean refresh(long now) {
        List<String> current = link.possibleGroupIds();
        if (current != ids || (!ids.isEmpty() && now - refreshedAt > REFRESH_MS)) {
            ids = current;
            refreshedAt = now;
            candidates = current.stream()
                    .map(id -> new Candidate(id, current.size() == 1 ? tracker.add(id) : tracker.get(id)))
                    .toArray(Candidate[]::new);
        }
        return candidates.length > 0;
    }

    /** Returns the group if there is only one. */
    @Nullable
    Candidate only() {
        return candidates.length == 1 ? candidates[0] : null;
    }

    /** Returns the group for which the client reads a topic, or null if that is not certain. */
    @Nullable
    Candidate reading(String topic) {
        if (candidates.length == 1) {
            return candidates[0];
        }
        Candidate found = null;
        for (Candidate candidate : candidates) {
            TrackedOffsets group = candidate.get();
            if (group != null && reads(group, topic)) {
                if (found != null) {
                    return null;
                }
                found = candidate;
            }
        }
        return found;
    }

    private static boolean reads(TrackedOffsets group, String topic) {
        synchronized (group) {
            return group.readsHere(topic);
        }
    }

    /** Charges the heap share for what the groups have added. */
    void measure() {
        for (Candidate candidate : candidates) {
            TrackedOffsets group = candidate.get();
            if (group != null) {
                tracker.measure(candidate.id, group);
            }
        }
    }
}
