package dev.topoxy.filters.group;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One process of a Streams application, from its start to its end. Each of its stream threads is a member of the group.
 * A new instance may run a new version, so it is asked once for its topology description. Thread-safe.
 *
 * <p>The process id alone does not identify an instance, because Kafka Streams keeps it in the state directory, where
 * the next start finds it. But member ids are new after each start, while the client id of a thread stays the same. So
 * a member with the same process id belongs to a new instance if its client id is known with another member id. It also
 * does if its client id is unknown and it joins 30 seconds or more after the first thread.
 */
public final class Instance {

    /** The time in which the threads of an instance join. A later one could belong to the next instance. */
    private static final long START_NANOS = Duration.ofSeconds(30).toNanos();

    private static final int MAX_THREADS = 256;

    private static final AtomicLong NEXT_ID = new AtomicLong();

    private final long id = NEXT_ID.getAndIncrement();
    private final long startedAt;

    /** Member ids by client ids. Both are hash codes, because clients can make them long. */
    private final Map<Integer, Integer> threads = new HashMap<>(2);

    private Optional<String> digest = Optional.empty();
    private boolean joined;
    private boolean passedReview;

    Instance(long now) {
        startedAt = now;
    }

    /** Returns a number that no other instance at this proxy has. */
    public long id() {
        return id;
    }

    /** Returns whether a member with the process id of this instance is one of its threads. */
    synchronized boolean includes(String memberId, String clientId, long now) {
        Integer known = threads.get(clientId.hashCode());
        return known == null
                ? now - startedAt < START_NANOS && threads.size() < MAX_THREADS
                : known == memberId.hashCode();
    }

    synchronized void add(String memberId, String clientId) {
        threads.put(clientId.hashCode(), memberId.hashCode());
    }

    /** Returns whether the member with this hash code of its id is one of the threads, on whichever connection. */
    public synchronized boolean hasMember(int memberHash) {
        return threads.containsValue(memberHash);
    }

    /** Records that the broker has accepted a member of this instance. Returns whether it is the first. */
    public synchronized boolean markJoined() {
        boolean isFirst = !joined;
        joined = true;
        return isFirst;
    }

    /** Records that further threads of this instance need no review, because one has joined. Returns whether that is new. */
    public synchronized boolean passReview() {
        boolean isNew = !passedReview;
        passedReview = true;
        return isNew;
    }

    public synchronized boolean hasPassedReview() {
        return passedReview;
    }

    /** Records the digest of the description that the instance has pushed for a review. */
    public synchronized void describedAs(String pushed) {
        digest = Optional.of(pushed);
    }

    /** Returns the digest of the instance's description, if it has pushed it for a review. */
    public synchronized Optional<String> digest() {
        return digest;
    }
}
