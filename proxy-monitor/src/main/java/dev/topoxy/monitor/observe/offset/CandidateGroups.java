package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the group to which the fetches or writes of one connection belong. Several groups can match if their consumers
 * run on one host and share a client id, as librdkafka consumers do by default. In that case, the fetched topic decides
 * which group it is.
 *
 * <p>The matching groups are cached, and looked up again every few seconds. Between these lookups, this class takes no
 * global lock and allocates nothing. Not thread-safe.
 */
final class CandidateGroups {

    /** A weak reference to a matching group, so that an idle connection does not keep an evicted group in memory. */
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
        boolean hasChanged = current != ids;
        if (hasChanged) {
            ids = current;
        }
        if (hasChanged || (!ids.isEmpty() && now - refreshedAt > REFRESH_MS)) {
            refreshedAt = now;
            Candidate[] found = current.stream()
                    .map(id -> new Candidate(id, current.size() == 1 ? tracker.add(id) : tracker.get(id)))
                    .toArray(Candidate[]::new);
            // The garbage collector would copy new candidates again and again, for each connection.
            if (!areCurrent(found)) {
                candidates = found;
            }
        }
        return candidates.length > 0;
    }

    private boolean areCurrent(Candidate[] found) {
        return found.length == candidates.length
                && IntStream.range(0, found.length)
                        .allMatch(i -> found[i].id.equals(candidates[i].id) && found[i].refersTo(candidates[i].get()));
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

    /** Measures the heap size of the groups again if they have grown, and charges it to their memory budget. */
    void measure() {
        for (Candidate candidate : candidates) {
            TrackedOffsets group = candidate.get();
            if (group != null) {
                tracker.measure(candidate.id, group);
            }
        }
    }
}
