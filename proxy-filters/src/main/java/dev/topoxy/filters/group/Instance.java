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
 * <p>The process id alone does not identify an instance, because Kafka Streams keeps that id in the state directory and
 * reuses it after a restart. But member ids are new after each start, while the client id of a thread stays the same.
 * So a member with a known process id belongs to a new instance in two cases. Either its client id was seen before with
 * a different member id, or its client id is unknown and it joins 30 seconds or more after the first thread.
 */
public final class Instance {

    /**
     * The time within which all threads of an instance are expected to join. A later thread may belong to a restart.
     */
    private static final long START_NANOS = Duration.ofSeconds(30).toNanos();

    private static final int MAX_THREADS = 256;

    private static final AtomicLong NEXT_ID = new AtomicLong();

    private final long id = NEXT_ID.getAndIncrement();
    private final long startedAt;

    /** The member id of each thread, by client id. Only hash codes of the ids are kept, because ids can be long. */
    private final Map<Integer, Integer> threads = new HashMap<>(2);

    private Optional<String> digest = Optional.empty();
    private boolean joined;
    private boolean passedReview;
    private boolean descriptionRejected;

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

    /** Returns whether one of this instance's threads has a member id with this hash code, on any connection. */
    public synchronized boolean hasMember(int memberHash) {
        return threads.containsValue(memberHash);
    }

    /** Records that the broker has accepted a member of this instance. Returns whether it is the first. */
    public synchronized boolean markJoined() {
        boolean isFirst = !joined;
        joined = true;
        return isFirst;
    }

    /**
     * Records that a thread of this instance has joined, so that further threads need no review (comparison with the
     * running version). Returns true on the first call only.
     */
    public synchronized boolean passReview() {
        boolean isNew = !passedReview;
        passedReview = true;
        return isNew;
    }

    public synchronized boolean hasPassedReview() {
        return passedReview;
    }

    /** Records the digest of the topology description that the instance has sent. */
    public synchronized void describedAs(String pushed) {
        digest = Optional.of(pushed);
    }

    /** Returns the digest of the instance's topology description, if the instance has sent one. */
    public synchronized Optional<String> digest() {
        return digest;
    }

    /** Records that the description of this instance cannot be stored, so that it is not requested again. */
    public synchronized void rejectDescription() {
        descriptionRejected = true;
    }

    public synchronized boolean isDescriptionRejected() {
        return descriptionRejected;
    }
}
