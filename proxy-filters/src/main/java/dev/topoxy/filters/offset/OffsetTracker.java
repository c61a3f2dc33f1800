package dev.topoxy.filters.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of the groups that read through this proxy, or did so last. A group stays until the brokers no longer
 * have its offsets. Thread-safe; no method blocks.
 */
public final class OffsetTracker {

    /** Time between two calls of {@link #tick}. */
    static final long TICK_MS = 5_000;

    /** The default of {@code offsets.retention.minutes}, for groups about which the brokers cannot be asked. */
    private static final Duration EXPIRY = Duration.ofDays(7);

    /** As long as other proxies remember a group. */
    private static final Duration DELETION_KNOWN = Duration.ofHours(2);

    /** Enough for a partition that is read, and for one that is written. */
    private static final int SHARE_BYTES_PER_PARTITION = 1_500;

    private static final int MAX_GROUP_ID_CHARS = 320;

    private final BoundedMap<String, TrackedOffsets> groups;
    private final BoundedMap<String, Long> deletions;
    private final StoppedGroups stopped = new StoppedGroups();
    private final int maxPartitions;
    private final Supplier<Optional<String>> whyNoQueries;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final long startNanos;
    private long lastTick;

    /**
     * Creates a tracker without groups.
     *
     * @param whyNoQueries returns why the brokers cannot be asked
     * @param nanoTime a clock like {@link System#nanoTime}
     */
    public OffsetTracker(
            HeapShare share, Supplier<Optional<String>> whyNoQueries, LongSupplier nanoTime, InstantSource clock) {
        this.groups = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.deletions = new BoundedMap<>(share, DELETION_KNOWN, nanoTime);
        this.maxPartitions = (int) Math.min(Integer.MAX_VALUE, share.capacity() / SHARE_BYTES_PER_PARTITION);
        this.whyNoQueries = whyNoQueries;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Returns the groups with offsets. */
    public List<String> groupIds() {
        return groups.keys().stream()
                .filter(id -> read(id, group -> !group.isEmpty()).orElse(false))
                .toList();
    }

    /** Returns what this proxy itself knows about a group. */
    public Optional<GroupOffsets> find(String groupId) {
        Optional<String> why = whyNoQueries();
        return read(groupId, group -> group.view(why, now()))
                .filter(offsets -> !offsets.partitions().isEmpty());
    }

    /** Returns whether the brokers have accepted a commit of the group's reader through this proxy. */
    public boolean hasCommittedHere(String groupId) {
        return read(groupId, TrackedOffsets::hasCommittedHere).orElse(false);
    }

    /** Returns why the brokers cannot be asked, and how to change that. */
    public Optional<String> whyNoQueries() {
        return whyNoQueries.get();
    }

    /** Returns when a group was found to be deleted or expired, unless it has been seen again. */
    public Optional<Instant> deletedAt(String groupId) {
        return Optional.ofNullable(deletions.get(groupId)).map(now()::toInstant);
    }

    /** Stops following the partitions that another proxy has seen more recently. */
    public void yieldTo(String groupId, GroupOffsets others) {
        changeIfKnown(groupId, group -> group.yieldTo(others, now()));
    }

    /** Learns from another proxy's snapshot since when offsets have stood still. */
    public void inherit(String groupId, GroupOffsets other, Duration age) {
        changeIfKnown(groupId, group -> group.inherit(other, age, now()));
    }

    /** Follows the partitions of a proxy that is gone. If several proxies do so, all but one yield. */
    public void adopt(String groupId, List<PartitionOffsets> partitions) {
        Uptime now = now();
        long rank = ThreadLocalRandom.current().nextLong(1_000, 60_000);
        change(groupId, group -> {
            for (PartitionOffsets each : partitions) {
                boolean isNew = group.find(each.topic(), each.partition()) == null;
                TrackedPartition partition = isNew ? group.add(each.topic(), each.partition()) : null;
                if (partition != null) {
                    partition.adopt(each, now.toMillis(each.readAt()) - rank, now);
                }
            }
            group.expectMembers();
        });
    }

    /** Follows groups that were seen at these times, if the brokers say that they have offsets and no members. */
    public void recall(Map<String, Instant> lastSeen) {
        stopped.add(lastSeen);
    }

    StoppedGroups stopped() {
        return stopped;
    }

    /** Records that a member has left, which releases its partitions at once. */
    void record(MemberEvent event) {
        if (event instanceof MemberEvent.Left) {
            changeIfKnown(
                    event.origin().groupId(), group -> group.left(event.origin().memberId(), millis()));
        }
    }

    /** Records offsets that the broker has committed. */
    void committed(String groupId, String memberId, List<CommittedOffset> offsets) {
        if (!offsets.isEmpty()) {
            change(groupId, group -> group.commit(offsets, memberId, now()));
        }
    }

    /**
     * Records the committed offsets that the broker has returned to a client.
     *
     * @param reader the client id, if the client is a member that is about to read these partitions
     */
    void returned(String groupId, Optional<String> reader, List<CommittedOffset> offsets) {
        Uptime now = now();
        change(groupId, reader.isPresent() ? add(groupId) : get(groupId), group -> {
            for (CommittedOffset each : offsets) {
                TrackedPartition partition = reader.isPresent()
                        ? group.add(each.topic(), each.partition())
                        : group.find(each.topic(), each.partition());
                if (partition != null) {
                    group.brokerHas(partition, each, now.millis(), now);
                    reader.ifPresent(clientId -> group.read(partition, clientId, now.millis()));
                }
            }
        });
    }

    /** Removes a group that the brokers no longer have. */
    void deleted(String groupId) {
        groups.remove(groupId);
        deletions.put(groupId, millis());
    }

    /**
     * Lets time pass. One thread calls this at regular intervals.
     *
     * @param active groups that may have members
     * @param members returns the members of a group that use this proxy
     */
    void tick(Collection<String> active, Function<String, List<Member>> members) {
        Uptime now = now();
        // After a pause of the proxy, groups get the time to show that they were not at fault.
        long elapsed = Math.min(now.millis() - lastTick, 2 * TICK_MS);
        lastTick = now.millis();
        for (String id : active) {
            if (groups.get(id) == null && !members.apply(id).stream().allMatch(TrackedOffsets::isSpare)) {
                change(id, group -> {});
            }
        }
        for (String id : groups.keys()) {
            List<Member> here = members.apply(id);
            changeIfKnown(id, group -> group.tick(here, elapsed, now));
            if (here.isEmpty()) {
                removeIfEmpty(id);
            } else {
                groups.use(id);
            }
        }
    }

    private void removeIfEmpty(String groupId) {
        if (read(groupId, TrackedOffsets::isEmpty).orElse(false)) {
            groups.remove(groupId);
        }
    }

    /** Returns all groups, including those without offsets. */
    List<String> keys() {
        return groups.keys();
    }

    /** Returns a group for callers that lock it themselves, and that call {@link #measure} afterwards. */
    @Nullable
    TrackedOffsets get(String groupId) {
        return groups.get(groupId);
    }

    /** Returns a group like {@link #get}, and adds it if necessary. Returns null if it cannot be kept. */
    @Nullable
    TrackedOffsets add(String groupId) {
        TrackedOffsets group = groups.use(groupId);
        if (group != null || groupId.length() > MAX_GROUP_ID_CHARS) {
            return group;
        }
        deletions.remove(groupId);
        return groups.compute(groupId, known -> known == null ? new TrackedOffsets(maxPartitions, millis()) : known);
    }

    /** Charges the heap share for what a group has added. */
    void measure(String groupId, TrackedOffsets group) {
        boolean grown;
        synchronized (group) {
            grown = group.takeGrowth();
        }
        if (grown) {
            groups.compute(groupId, known -> known);
        }
    }

    void change(String groupId, Consumer<TrackedOffsets> change) {
        change(groupId, add(groupId), change);
    }

    void changeIfKnown(String groupId, Consumer<TrackedOffsets> change) {
        change(groupId, groups.get(groupId), change);
    }

    private void change(String groupId, @Nullable TrackedOffsets group, Consumer<TrackedOffsets> change) {
        if (group != null) {
            synchronized (group) {
                change.accept(group);
            }
            measure(groupId, group);
        }
    }

    <T> Optional<T> read(String groupId, Function<TrackedOffsets, T> reader) {
        TrackedOffsets group = groups.get(groupId);
        if (group == null) {
            return Optional.empty();
        }
        synchronized (group) {
            return Optional.of(reader.apply(group));
        }
    }

    /** Returns the time on the steady clock. */
    long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
    }

    Uptime now() {
        return new Uptime(millis(), clock.instant().truncatedTo(ChronoUnit.MILLIS));
    }
}
