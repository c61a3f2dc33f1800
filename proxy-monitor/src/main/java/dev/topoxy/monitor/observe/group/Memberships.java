package dev.topoxy.monitor.observe.group;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.limit.SizedValue;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Accepted;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the {@link GroupMembers} of each group of a cluster. The monitor removes a group when it forgets it. Otherwise,
 * a group is kept for a week after its last heartbeat, which matches the broker's default retention of offsets.
 * Thread-safe.
 *
 * <p>A clock jump or a pause at the proxy must not make members appear to time out. So whenever a group is accessed,
 * the members' heartbeat times are first corrected for any jump of the wall clock. If the proxy's process was paused,
 * their session timeouts are restarted.
 */
final class Memberships {

    /** The ids of groups that are never used again. */
    static final Pattern SINGLE_USE = Pattern.compile(
            "(console|perf)-consumer-\\d+|anonymous\\.[\\p{XDigit}-]{36}|_confluent-ksql-.*transient_.*");

    /** The wall clock counts as having jumped if it has shifted this much against the monotonic clock. */
    private static final long MIN_JUMP_MS = 1_000;

    /** One group. */
    static final class Entry {
        private final GroupMembers members = new GroupMembers();
        private final boolean isSingleUse;
        private volatile long lastSeen;

        /** Whether the members are something other than consumers, such as the workers of Kafka Connect. */
        private volatile boolean isForeign;

        private volatile Optional<SizedValue<ClassicLayout>> layout = Optional.empty();

        /**
         * The difference between the wall clock and the monotonic clock, in milliseconds, when the members' times were
         * last corrected.
         */
        private long clockOffset;

        private Instant resumedAt = Instant.EPOCH;

        private Entry(String groupId, long now, long clockOffset) {
            this.clockOffset = clockOffset;
            lastSeen = now;
            isSingleUse = SINGLE_USE.matcher(groupId).matches();
        }

        private synchronized Entry follow(long offset, Instant resumed) {
            if (Math.abs(offset - clockOffset) >= MIN_JUMP_MS) {
                members.clockJumped(offset - clockOffset);
                clockOffset = offset;
            }
            if (!resumed.equals(resumedAt)) {
                members.resumed(resumed);
                resumedAt = resumed;
            }
            return this;
        }

        GroupMembers members() {
            return members;
        }

        Optional<ClassicLayout> layout() {
            return layout.map(SizedValue::value);
        }

        /** Returns whether its members are known to be consumers or stream threads. */
        boolean isListed() {
            return members.knownKind().isPresent();
        }

        private boolean isApplication() {
            return !isSingleUse && members.knownKind().equals(Optional.of(GroupKind.STREAMS));
        }
    }

    private final BoundedMap<String, Entry> applications;
    private final BoundedMap<String, Entry> others;
    private final HeapShare plainShare;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final ProcessPauseDetector pauses;

    Memberships(HeapShare share, LongSupplier nanoTime, InstantSource clock, ProcessPauseDetector pauses) {
        this.applications = BoundedMap.firstCome(share, RetentionPeriods.GROUP, nanoTime);
        this.plainShare = share.part(MonitorHeapParts.PLAIN_CONSUMERS);
        this.others = BoundedMap.firstCome(plainShare, RetentionPeriods.GROUP, nanoTime);
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.pauses = pauses;
    }

    private Entry upToDate(Entry entry) {
        entry.members.lateness(pauses.lateness());
        return entry.follow(clockOffset(), pauses.resumedAt());
    }

    private long clockOffset() {
        // In this order, a pause between the two readings cannot make members look older.
        long steady = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
        return clock.millis() - steady;
    }

    void record(MemberEvent event, Instant now) {
        String groupId = event.origin().groupId();
        String memberId = event.origin().memberId();
        if (event instanceof Accepted alive) {
            accepted(alive, now);
        } else if (event instanceof MemberEvent.Rejoining rejoining) {
            changeMembers(groupId, members -> members.rejoining(memberId, rejoining.trigger(), now));
        } else if (event instanceof MemberEvent.Left left) {
            changeMembers(groupId, members -> members.left(memberId, left.trigger(), now));
        } else if (event instanceof MemberEvent.Rejected rejected && rejected.endsMembership()) {
            changeMembers(groupId, members -> members.removed(memberId, now));
        }
    }

    /**
     * Returns false for workers of Kafka Connect and the like, and for classic heartbeats until their group is
     * identified. A rejection cannot wait for that, because the client may not try again.
     */
    boolean isFromConsumer(MemberEvent event) {
        if (event.origin().protocol() != Protocol.CLASSIC) {
            return true;
        }
        Optional<Entry> group = peek(event.origin().groupId());
        return event instanceof MemberEvent.Rejected
                ? group.filter(known -> known.isForeign).isEmpty()
                : group.filter(Entry::isListed).isPresent();
    }

    private void accepted(Accepted event, Instant now) {
        String groupId = event.origin().groupId();
        Entry known = applications.use(groupId);
        known = known == null ? others.use(groupId) : known;
        boolean isConsumer = event.join().isPresent() || event.origin().protocol() != Protocol.CLASSIC;
        if (known != null && known.isForeign && !isConsumer) {
            known.lastSeen = nanoTime.getAsLong();
        } else if (known == null
                || event.hasNews()
                || !known.members.contains(event.origin().memberId())) {
            change(groupId, entry -> {
                entry.isForeign = false;
                entry.lastSeen = nanoTime.getAsLong();
                entry.members.accepted(event, now);
            });
        } else {
            known.lastSeen = nanoTime.getAsLong();
            upToDate(known).members.accepted(event, now);
        }
    }

    void joining(MemberEvent.Origin origin, MemberEvent.Join join, Instant now) {
        change(origin.groupId(), entry -> {
            entry.isForeign = false;
            entry.lastSeen = nanoTime.getAsLong();
            entry.members.joining(origin, join, now);
        });
    }

    /** Records that the members of a group are not consumers, so that their heartbeats are ignored. */
    synchronized void markForeign(String groupId) {
        remove(groupId);
        change(groupId, entry -> entry.isForeign = true);
    }

    /**
     * Returns a group without marking it as used. The caller must not add data, because the size is not measured again.
     */
    Optional<Entry> find(String groupId) {
        return peek(groupId).map(this::upToDate);
    }

    /** Like {@link #find}, but takes no lock of the group. Its times are not corrected for clock jumps and pauses. */
    Optional<Entry> peek(String groupId) {
        return applications.find(groupId).or(() -> others.find(groupId));
    }

    /** Changes the layout of a known group, unless the new layout is too large. */
    synchronized void changeLayout(
            String groupId, Function<Optional<ClassicLayout>, ClassicLayout> change, long maxBytes) {
        find(groupId)
                .map(Entry::layout)
                .flatMap(
                        before -> Optional.of(change.apply(before)).filter(after -> !before.equals(Optional.of(after))))
                .map(SizedValue::of)
                .filter(layout -> layout.bytes() <= maxBytes)
                .ifPresent(layout -> change(groupId, group -> group.layout = Optional.of(layout)));
    }

    /** Changes the members of a known group, and updates its size. */
    synchronized void changeMembers(String groupId, Consumer<GroupMembers> change) {
        if (find(groupId).isPresent()) {
            change(groupId, group -> change.accept(group.members));
        }
    }

    private synchronized void change(String groupId, Consumer<Entry> change) {
        Entry entry = find(groupId).orElseGet(() -> new Entry(groupId, nanoTime.getAsLong(), clockOffset()));
        change.accept(entry);
        boolean isApplication = entry.isApplication();
        // If memory is short, evict a single-use group, such as that of a console consumer, in favor of lasting groups.
        if (plainShare.isFull() && others.get(groupId) == null) {
            others.removeEldestIf(eldest -> eldest.isSingleUse);
        }
        (isApplication ? applications : others).put(groupId, entry);
        (isApplication ? others : applications).remove(groupId);
    }

    synchronized void remove(String groupId) {
        applications.remove(groupId);
        others.remove(groupId);
    }

    /** Returns the ids of the groups whose members are known to be consumers or stream threads. */
    Set<String> groupIds() {
        return Stream.concat(applications.entries().stream(), others.entries().stream())
                .filter(group -> group.getValue().isListed())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Removes the silent groups that are not monitored, such as those of Kafka Connect. */
    void sweep() {
        long limit = nanoTime.getAsLong() - RetentionPeriods.SHORT_LIFE.toNanos();
        others.entries().stream()
                .filter(group -> !group.getValue().isListed() && group.getValue().lastSeen - limit < 0)
                .forEach(group -> others.remove(group.getKey()));
    }
}
