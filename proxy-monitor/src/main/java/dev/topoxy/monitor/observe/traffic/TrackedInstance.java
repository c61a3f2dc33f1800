package dev.topoxy.monitor.observe.traffic;

import java.time.Instant;

/**
 * The mutable form of {@link InstanceHeartbeats}. An ordinary heartbeat only changes a number, and so leaves no object
 * for the garbage collector to copy. Not thread-safe.
 */
final class TrackedInstance {

    private InstanceHeartbeats atJoin;
    private long seenMillis;

    TrackedInstance(InstanceHeartbeats first) {
        atJoin = first;
        seenMillis = first.seen().toEpochMilli();
    }

    void joined(String name, Instant now) {
        atJoin = view().seenAt(now, true).named(name);
        seenMillis = now.toEpochMilli();
    }

    void heartbeat(Instant now) {
        if (now.toEpochMilli() < seenMillis) {
            // The clock was set back, which must not undo a steady run.
            atJoin = view().seenAt(now, false);
        }
        seenMillis = now.toEpochMilli();
    }

    Instant seen() {
        return Instant.ofEpochMilli(seenMillis);
    }

    InstanceHeartbeats view() {
        return atJoin.seenAt(seen(), false);
    }
}
