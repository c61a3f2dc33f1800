package dev.topoxy.monitor.share.fleet;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.share.fleet.SavedFleetSummaries.Saved;
import dev.topoxy.monitor.share.fleet.Summaries.Source;
import dev.topoxy.monitor.share.fleet.Summaries.Summary;
import dev.topoxy.monitor.share.fleet.SummarySections.Section;
import dev.topoxy.monitor.share.transport.FleetTopic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Merges this proxy's view of each group with the views of the other proxies in its fleet. A fleet consists of the
 * proxies that keep their topology descriptions in the same Kafka topic. Each proxy regularly sends a summary of every
 * group that it relays: a message with the members, rebalances and other data that the proxy has observed.
 * {@link FleetExchange} delivers the summaries. Thread-safe.
 *
 * <p>A summary replaces the previous summary from the same proxy about the same group. A summary becomes old if it is
 * not replaced within three send intervals. It does not become old while this proxy is unable to receive summaries (see
 * {@link SummaryCoverage}). The members in an old summary stay in the group until their session timeouts have passed,
 * because they may have moved to another proxy.
 *
 * <p>For example, with an interval of 10 s, a sidecar crashes after its summary at 12:00:00. From 12:00:30, that
 * summary is old. It is forgotten an hour after it arrived.
 *
 * <p>A summary that arrives late (see {@link Delivery}) keeps its proxy from counting as vanished, but it only covers the
 * time until it was sent.
 */
public final class Fleet {

    private static final int INTERVALS_TO_EXPIRY = 3;

    /** Time after the expiry of a summary within which the broker reassigns the tasks of dead members. */
    private static final Duration REMOVAL_OF_LOST_MEMBERS = Duration.ofSeconds(90);

    /** The end of the last pause of a proxy, and the end of its last stall, which may have been too short for a pause. */
    private record Pause(Instant resumedAt, Optional<Instant> readLateAt) {}

    /** Identifies this proxy until it restarts. */
    final Uuid self = Uuid.randomUuid();

    private final GroupRegistry groups;
    private final SummarySections sections = new SummarySections();

    private final HeapShare share;
    private final LongSupplier nanoTime;
    private final Summaries summaries;
    private final SharedSection<Pause> pauses;

    private volatile Duration interval;
    private volatile boolean expectsOthers;
    private volatile boolean showsOwnGroupsOnly;

    /** Empty while this proxy does not read the summaries of others. */
    private volatile Optional<SummaryCoverage> coverage = Optional.empty();

    /** Time of the last summary in the topic, which may be from this proxy. */
    private volatile long lastReceivedNanos;

    /** Time of the last summary that could not be used. */
    private volatile long lastIgnoredNanos;

    /**
     * Creates a fleet that knows no other proxy yet.
     *
     * @param groups groups whose members use this proxy
     * @param interval time between two summaries of a group, which must be similar for all proxies
     * @param share the memory budget for groups. The summaries of other proxies may fill a part of it.
     */
    public Fleet(GroupRegistry groups, Duration interval, HeapShare share, LongSupplier nanoTime) {
        this.groups = groups;
        this.interval = interval;

        this.nanoTime = nanoTime;
        this.share = share.part(MonitorHeapParts.SUMMARIES);
        summaries = new Summaries(this.share, nanoTime);
        lastReceivedNanos = longAgo();
        lastIgnoredNanos = longAgo();
        pauses = share("pause", Pause.class, new SharedSection.Source<>(this::pauseHere));
    }

    /**
     * Forgets the other proxies, before a new {@link FleetExchange} starts. The sections that features have registered
     * with {@link #share} are kept.
     *
     * @param interval time between two summaries of a group from now on
     */
    public void reset(Duration interval) {
        this.interval = interval;
        expectsOthers = false;
        coverage = Optional.empty();
        summaries.retain(groupId -> false);
        lastReceivedNanos = longAgo();
    }

    /**
     * Adds a section to the summary of each group, in which a feature of the monitor sends its own snapshot of the
     * group. Registering a name again replaces the source of that section.
     *
     * @param name name of the section, which must be the same in all releases
     * @param type a record of strings, numbers, booleans, enums, instants of the proxy's clock, durations, optionals,
     *     lists, sets, maps with string keys, and other such records. {@link RecordCodec} explains how it may change.
     * @return access to the snapshots that other proxies send in this section
     * @throws IllegalArgumentException if the record contains other types, or the name belongs to another record
     */
    public <T extends Record> SharedSection<T> share(String name, Class<T> type, SharedSection.Source<T> source) {
        sections.register(name, new Section(type, source));
        return new SharedSection<>(name, type, this);
    }

    /** Returns access to a section that another feature registers. */
    public <T extends Record> SharedSection<T> section(String name, Class<T> type) {
        return new SharedSection<>(name, type, this);
    }

    /** Returns whether this proxy exchanges summaries with others. */
    public boolean isShared() {
        return coverage.isPresent();
    }

    /** Returns the groups whose members use this proxy. */
    public GroupRegistry groups() {
        return groups;
    }

    /** Returns the ids of all groups that this proxy or another one has seen during the last hour. */
    public Set<String> groupIds() {
        Set<String> ids = new HashSet<>(groups.groupIds());
        ids.addAll(summaries.groupIds());
        return ids;
    }

    /** Returns the members and rebalances of a group, as all proxies see them. */
    public Membership membership(String groupId) {
        Membership observed = observedMembership(groupId);
        List<Member> unobserved = membersOf(groupId, summary -> !isCurrent(summary));
        return unobserved.isEmpty() ? observed : observed.withUnobserved(unobserved, observedUntil(groupId));
    }

    /**
     * Returns whether a group has members at any proxy. A member whose session has expired may still count until the
     * next diagnosis.
     */
    public boolean hasMembers(String groupId) {
        return !groups.peek(groupId).orElse(Membership.NONE).members().isEmpty()
                || !membership(groupId).members().isEmpty();
    }

    /** Returns whether this proxy has a summary of a group from another proxy. */
    public boolean isKnownElsewhere(String groupId) {
        return !summaries.of(groupId).isEmpty();
    }

    /** Returns whether another proxy reports present or former members of a group. */
    public boolean hasMembershipElsewhere(String groupId) {
        return summaries.of(groupId).stream()
                .anyMatch(summary -> !summary.membership().equals(Membership.NONE));
    }

    /** Returns the number of other proxies whose current summary of a group has members. */
    public long otherProxiesWithMembers(String groupId) {
        return summaries.of(groupId).stream()
                .filter(summary ->
                        isCurrent(summary) && !summary.membership().members().isEmpty())
                .count();
    }

    /** Drops the former members of a group at this proxy, and the old summaries of the group. */
    public void forget(String groupId) {
        groups.remove(groupId);
        summaries.removeIf(groupId, summary -> !isCurrent(summary));
    }

    /** Returns a membership without the members of proxies that have vanished. */
    private Membership observedMembership(String groupId) {
        Membership here = groups.membership(groupId).orElse(Membership.NONE);
        List<Membership> parts = new ArrayList<>(List.of(here));
        summaries.of(groupId).stream()
                .filter(this::isCurrent)
                .map(Summary::membership)
                .forEach(parts::add);
        // The rebalances in old summaries only count while the group has no members. Members would have taken over the
        // tasks that those summaries still show as interrupted.
        if (parts.stream().allMatch(part -> part.members().isEmpty())) {
            summaries.of(groupId).stream()
                    .filter(summary -> !isCurrent(summary))
                    .forEach(summary -> parts.add(summary.membership().withoutMembers()));
        }
        return parts.size() == 1 ? here : Membership.of(parts);
    }

    /** Returns the period for which this proxy has the observations of all proxies that relay a group. */
    public ObservedPeriod observed(String groupId) {
        List<Pause> elsewhere = pauses.all(groupId);
        Instant from = elsewhere.stream()
                .map(Pause::resumedAt)
                .reduce(resumedAt(groupId), BinaryOperator.maxBy(Comparator.naturalOrder()));
        Instant readLateAt = elsewhere.stream()
                .flatMap(pause -> pause.readLateAt().stream())
                .reduce(readLateAt(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        return new ObservedPeriod(
                from,
                observedUntil(groupId),
                readLateAt,
                groups.gaps()
                        .whyIncomplete(groupId, groups.now())
                        .or(() -> whyUnobserved(groupId))
                        .or(() -> whyLate(groupId)));
    }

    private Instant resumedAt(String groupId) {
        return Collections.max(
                List.of(groups.pauses().resumedAt(), groups.gaps().lastEnd(groupId)));
    }

    private Instant readLateAt() {
        return groups.pauses().lateness().resumedAt();
    }

    private Optional<Pause> pauseHere(String groupId) {
        Pause last = new Pause(resumedAt(groupId), Optional.of(readLateAt()).filter(Instant.EPOCH::isBefore));
        boolean hasHappened = last.resumedAt.isAfter(Instant.EPOCH) || last.readLateAt.isPresent();
        return Optional.of(last).filter(any -> hasHappened && groups.hasAcceptedMembers(groupId));
    }

    private Instant observedUntil(String groupId) {
        Duration oldest = summaries.of(groupId).stream()
                .filter(this::isCurrent)
                .map(this::sinceSent)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        return groups.now().minus(oldest);
    }

    /** Returns why this proxy may have missed the latest summaries that other proxies have sent about a group. */
    private Optional<String> whyUnobserved(String groupId) {
        if (summaries.of(groupId).isEmpty()) {
            return Optional.empty();
        }
        boolean isHere = hasClientsHere(groupId);
        // A sidecar may restart so often with its crashing application that it never runs long enough to hear from all
        // proxies. So for a group with clients here, only an interruption of the reading counts.
        return coverage.filter(reading -> !isHere || !reading.isUninterrupted())
                .flatMap(reading -> reading.whyIncomplete(!isHere));
    }

    /** Returns a reason if the last summary of a running proxy would be old, had it arrived on time. */
    private Optional<String> whyLate(String groupId) {
        Duration expiry = interval.multipliedBy(INTERVALS_TO_EXPIRY);
        return summaries.of(groupId).stream()
                .filter(summary ->
                        isCurrent(summary) && !summary.delivery().delay().isZero())
                .filter(summary -> sinceSent(summary).compareTo(expiry) > 0)
                .findAny()
                .map(any -> "The summaries of another proxy arrive late.");
    }

    private List<Member> membersOf(String groupId, Predicate<Summary> selection) {
        return summaries.of(groupId).stream()
                .filter(selection)
                .flatMap(summary -> summary.membership().members().stream())
                .toList();
    }

    /**
     * Returns whether a member can be part of a group, as far as the heartbeats at all proxies show. Returns true if
     * summaries are missing, because a client may send its heartbeats and its metrics through different proxies.
     */
    public boolean mayHaveMember(String groupId, String memberId) {
        boolean mayBeHere = groups.mayHaveMember(groupId, memberId);
        if (!isRecent(lastReceivedNanos)) {
            return expectsOthers || mayBeHere;
        }
        if (isRecent(lastIgnoredNanos) || (mayBeHere && groups.hasMembers(groupId))) {
            return true;
        }
        List<Member> others = membersOf(
                groupId,
                summary -> isCurrent(summary)
                        && summary.membership().protocol().orElse(Protocol.STREAMS) == Protocol.STREAMS);
        return others.isEmpty()
                ? mayBeHere
                : others.stream().anyMatch(member -> member.id().equals(memberId));
    }

    /** Makes a sidecar read the summaries of all groups for a while, unless it only shows its own groups to users. */
    public void demandAll() {
        if (!showsOwnGroupsOnly) {
            coverage.ifPresent(SummaryCoverage::demandAll);
        }
    }

    /** Like {@link #demandAll}, for one group. A sidecar reads its own groups anyway. */
    public void demand(String groupId) {
        if (!hasClientsHere(groupId)) {
            demandAll();
        }
    }

    /** Returns why groups of other proxies may be missing. */
    public Optional<String> whyGroupsAreMissing() {
        return showsOwnGroupsOnly
                ? whyOwnIncomplete()
                : coverage.flatMap(reading -> reading.whyIncomplete(true)).or(this::whyIgnored);
    }

    /** Returns why groups whose clients use this proxy may be missing. */
    public Optional<String> whyGroupsAreUnobserved() {
        return groups.gaps().whyGroupsAreMissing(groups.now());
    }

    /** Returns why the members of a group at other proxies may be missing. */
    public Optional<String> whyMembersAreMissing(String groupId) {
        return hasClientsHere(groupId) ? whyOwnIncomplete() : whyGroupsAreMissing();
    }

    /** Returns whether this proxy has not been reading long enough to have a summary from every other proxy. */
    public boolean awaitsFirstSummaries() {
        return coverage.filter(SummaryCoverage::awaitsFirstRound).isPresent();
    }

    /**
     * Notes that users only see the groups that use this proxy, so that a sidecar never needs to read all summaries.
     */
    public void showOwnGroupsOnly() {
        showsOwnGroupsOnly = true;
    }

    private Optional<String> whyOwnIncomplete() {
        return coverage.flatMap(reading -> reading.whyIncomplete(false)).or(this::whyIgnored);
    }

    private Optional<String> whyIgnored() {
        return isRecent(lastIgnoredNanos)
                ? Optional.of("Summaries of other proxies were unreadable or did not fit into the heap. See the log.")
                : Optional.empty();
    }

    /** Returns whether clients of the group have used this proxy. */
    public boolean hasClientsHere(String groupId) {
        return groups.hasAcceptedMembers(groupId) || sections.hasGroup(groupId);
    }

    /**
     * Returns whether this proxy always reads the summaries of all groups, as a gateway does and a sidecar does not.
     */
    public boolean readsAllGroups() {
        return coverage.map(SummaryCoverage::alwaysWantsAll).orElse(true);
    }

    /**
     * Returns whether this proxy tracks a group even while no user looks at it. A sidecar only tracks its own groups.
     */
    public boolean follows(String groupId) {
        return readsAllGroups() || hasClientsHere(groupId);
    }

    /** Returns this proxy's summary of a group and the last summaries from other proxies, to be saved for a restart. */
    public SavedFleetSummaries save(String groupId) {
        Membership here = groups.membership(groupId).orElse(Membership.NONE);
        Summary own = new Summary(self, here, sections.snapshots(groupId), Delivery.local(nanoTime.getAsLong()), false);
        return new SavedFleetSummaries(Stream.concat(Stream.of(own), summaries.of(groupId).stream())
                .filter(summary -> !summary.isEmpty())
                .map(summary -> Saved.of(summary, groups.now().minus(age(summary))))
                .sorted(Comparator.comparing(Saved::time).reversed())
                .toList());
    }

    /** Adds summaries that were saved before a restart. They count as old summaries. */
    public void restore(String groupId, SavedFleetSummaries saved) {
        for (Saved each : saved.summaries()) {
            Duration age = Duration.between(each.time(), groups.now()).abs();
            if (age.compareTo(RetentionPeriods.GROUP) < 0) {
                Summary summary = each.summary(sections, nanoTime.getAsLong() - age.toNanos());
                summaries.addIfAbsent(new Source(groupId, summary.proxy()), summary);
            }
        }
    }

    /** Keeps the restored summaries of a group beyond the hour after which old summaries expire. */
    public void renewRestored(String groupId) {
        renew(groupId, Summary::isRestored);
    }

    /** Keeps the summaries of a group that had not expired at the given time, also of proxies that have vanished. */
    public void renewKnownAt(String groupId, Instant time) {
        Duration maxAge = Duration.between(time, groups.now()).plus(RetentionPeriods.RECENT);
        renew(groupId, summary -> age(summary).compareTo(maxAge) < 0);
    }

    private void renew(String groupId, Predicate<Summary> selection) {
        summaries.of(groupId).stream()
                .filter(summary -> selection.test(summary) && age(summary).compareTo(RetentionPeriods.GROUP) < 0)
                .forEach(summary -> summaries.renew(new Source(groupId, summary.proxy())));
    }

    SummarySections sections() {
        return sections;
    }

    Duration interval() {
        return interval;
    }

    <T> List<SharedSection.Snapshot<T>> snapshots(String groupId, String section, Class<T> type) {

        List<SharedSection.Snapshot<T>> snapshots = new ArrayList<>();
        List<Summary> all = summaries.of(groupId);
        all.sort((one, other) -> Long.signum(one.receivedNanos() - other.receivedNanos()));
        for (Summary summary : all) {
            T value = type.cast(summary.section(section));
            if (value != null) {
                snapshots.add(new SharedSection.Snapshot<>(value, !isCurrent(summary)));
            }
        }
        return snapshots;
    }

    Set<String> groupIdsElsewhere() {
        return summaries.groupIds();
    }

    boolean hasSection(String groupId, String section) {
        return summaries.of(groupId).stream()
                .anyMatch(summary -> summary.sectionNames().contains(section));
    }

    private Duration age(Summary summary) {
        return Duration.ofNanos(nanoTime.getAsLong() - summary.receivedNanos());
    }

    private Duration sinceSent(Summary summary) {
        return age(summary).plus(summary.delivery().delay());
    }

    private boolean isCurrent(Summary summary) {
        long completeUntil = coverage.map(SummaryCoverage::completeUntil).orElseGet(nanoTime::getAsLong);
        return !summary.isRestored()
                && completeUntil - summary.receivedNanos() <= interval.toNanos() * INTERVALS_TO_EXPIRY;
    }

    private boolean isRecent(long nanos) {
        return nanoTime.getAsLong() - nanos <= interval.toNanos() * INTERVALS_TO_EXPIRY;
    }

    private long longAgo() {
        return nanoTime.getAsLong() - RetentionPeriods.RECENT.toNanos() * INTERVALS_TO_EXPIRY - 1;
    }

    /** Records the removal of members that have disappeared together with their proxy, such as a sidecar. */
    void recordLostMembers(String groupId) {
        List<Member> silent = membersOf(
                groupId,
                summary ->
                        !isCurrent(summary) && isRecent(summary.receivedNanos() + REMOVAL_OF_LOST_MEMBERS.toNanos()));
        if (!silent.isEmpty()) {
            Membership current = observedMembership(groupId);
            silent.stream()
                    .filter(current::hasReplaced)
                    .forEach(member -> groups.removedElsewhere(groupId, member, current.members()));
        }
    }

    /** Returns the delivery of a summary that is arriving now, and was sent at a time on its proxy's clock. */
    Delivery deliveryOf(String groupId, Uuid proxy, long sentMillis) {
        long now = nanoTime.getAsLong();
        return summaries
                .find(new Source(groupId, proxy))
                .map(previous -> previous.delivery().next(sentMillis, now, FleetTopic.fetchWait(interval)))
                .orElseGet(() -> Delivery.onTime(sentMillis, now));
    }

    /**
     * Replaces the summary that another proxy has sent about a group. If memory is short, only old summaries are evicted.
     */
    void replace(String groupId, Uuid proxy, Membership membership, Map<String, Record> snapshots, Delivery delivery) {
        Source source = new Source(groupId, proxy);
        Summary summary = new Summary(proxy, membership, snapshots, delivery, false);
        if (!summaries.tryPut(source, summary, known -> !isCurrent(known))) {
            summaryIgnored();
        }
        groups.seenElsewhere(groupId, membership.members());
    }

    /**
     * Keeps the summaries of the selected groups, and returns the sources of the removed summaries. This proxy no
     * longer reads the other groups, so their summaries would become old as if their proxies had crashed.
     */
    List<Source> retain(Predicate<String> groupIds) {
        return summaries.retain(groupIds);
    }

    /** Notes that members may use other proxies, even if no message arrives from them. */
    void expectOthers() {
        expectsOthers = true;
    }

    /** Notes that this proxy reads the summaries of others from now on. */
    void readWith(SummaryCoverage reading) {
        coverage = Optional.of(reading);
    }

    void messageReceived() {
        lastReceivedNanos = nanoTime.getAsLong();
    }

    void summaryIgnored() {
        lastIgnoredNanos = nanoTime.getAsLong();
    }

    /** Notes that a summary was too large to be read, so that its group is not shown as healthy without it. */
    void summaryTooLarge(String groupId) {
        share.lost(groupId, nanoTime.getAsLong());
        summaryIgnored();
    }
}
