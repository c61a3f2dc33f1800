package dev.topoxy.monitor.model.member;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Join;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.model.member.MemberHistory.Client;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Records the joins and leaves of each group, and shares them with other proxies. Thread-safe. */
public final class MemberLog {

    /**
     * The threads of an instance join within this time. To keep the log short, only the first two threads that join and
     * thread 1 are recorded.
     */
    private static final Duration TOGETHER = Duration.ofSeconds(2);

    private static final int MAX_CHARS = 200;

    /**
     * The data about a group that a proxy sends to the other proxies.
     *
     * @param settled unused, but proxies of 0.9.0 cannot read this record without it
     */
    record Section(Optional<MemberChanges> facts, Instant settled) {}

    private final BoundedMap<String, Packed<MemberChanges>> groups;
    private final SharedSection<Section> elsewhere;
    private final InstantSource clock;

    /** Creates a log that records the members at this proxy, and exchanges its entries with the other proxies. */
    public MemberLog(Fleet fleet, HeapShare groupsShare, ModelClock clock) {
        this.groups = BoundedMap.firstCome(
                groupsShare.part(MonitorHeapParts.RESTARTS), RetentionPeriods.RECENT, clock::nanoTime);
        this.clock = clock;
        this.elsewhere = fleet.share("turnover", Section.class, new SharedSection.Source<>(this::section));
        fleet.groups().subscribe(this::record);
    }

    private Optional<MemberChanges> here(String group) {
        return groups.find(group).map(Packed::get);
    }

    private MemberChanges facts(String group, List<Section> sections) {
        Stream<MemberChanges> others = sections.stream().flatMap(section -> section.facts.stream());
        return MemberChanges.of(Stream.concat(here(group).stream(), others).toList());
    }

    private Optional<Section> section(String group) {
        return here(group).map(facts -> new Section(Optional.of(facts), Instant.EPOCH));
    }

    private void record(MemberEvent event) {
        Origin origin = event.origin();
        if (origin.memberId().length() > MAX_CHARS) {
            return;
        }
        if (event instanceof MemberEvent.Left left && left.trigger() != RebalanceTrigger.REMOVED) {
            add(origin, departure(origin, MemberChange.Type.LEFT, left.trigger()));
        } else if (event instanceof MemberEvent.Rejected rejected
                && rejected.error() == Errors.UNKNOWN_MEMBER_ID
                && origin.protocol() != Protocol.CLASSIC) {
            add(origin, departure(origin, MemberChange.Type.FENCED, RebalanceTrigger.UNKNOWN));
        } else if (event instanceof MemberEvent.Accepted accepted) {
            accepted.join().filter(MemberLog::matters).ifPresent(join -> add(origin, arrival(origin, join)));
        }
    }

    private static boolean matters(Join join) {
        return join.trigger().isArrival()
                || join.trigger() == RebalanceTrigger.PROBING
                || join.trigger() == RebalanceTrigger.TASKS_CORRUPTED;
    }

    private MemberChange arrival(Origin origin, Join join) {
        boolean leavesOnClose = origin.protocol() != Protocol.CLASSIC
                || (join.kind() != GroupKind.STREAMS
                        && join.profile().instanceId().isEmpty());
        Client client = client(origin, join.profile());
        Duration maxPoll = join.rebalanceTimeout().orElse(Duration.ZERO);
        return new MemberChange(
                MemberChange.Type.JOINED,
                join.trigger(),
                client,
                origin.memberId(),
                clock.instant(),
                leavesOnClose,
                maxPoll);
    }

    private MemberChange departure(Origin origin, MemberChange.Type type, RebalanceTrigger trigger) {
        Client client = client(origin, Profile.UNKNOWN);
        return new MemberChange(type, trigger, client, origin.memberId(), clock.instant(), true, Duration.ZERO);
    }

    private void add(Origin origin, MemberChange change) {
        // Any client can name any member in a request that fails, so only trust the error if the member is known to
        // have joined. The join may have passed through another proxy.
        if (change.type() == MemberChange.Type.FENCED && !mayBeMember(origin)) {
            return;
        }
        change(origin.groupId(), known -> isRedundant(known, change) ? known : known.with(change));
    }

    private boolean mayBeMember(Origin origin) {
        Stream<MemberChanges> others =
                elsewhere.all(origin.groupId()).stream().flatMap(section -> section.facts.stream());
        return Stream.concat(here(origin.groupId()).stream(), others)
                .flatMap(facts -> facts.lastOf(origin.memberId()).stream())
                .max(Comparator.comparing(MemberChange::time))
                .filter(last -> last.type() == MemberChange.Type.JOINED)
                .isPresent();
    }

    private static boolean isRedundant(MemberChanges known, MemberChange change) {
        if (change.trigger() != RebalanceTrigger.STARTED
                || known.lastOf(change.member()).isPresent()) {
            return false;
        }
        long siblings = known.changes().stream()
                .filter(each -> each.trigger() == RebalanceTrigger.STARTED
                        && each.time().plus(TOGETHER).isAfter(change.time()))
                .filter(each -> each.client().isInProcessOf(change.client())
                        && known.lastOf(each.member()).equals(Optional.of(each)))
                .count();
        return siblings >= 2 && !change.client().isFirstThread();
    }

    private static Client client(Origin origin, Profile profile) {
        String id = shortened(origin.client().id());
        String address = origin.client().address().getHostAddress();
        String instance = Member.instance(origin.client(), profile);
        return new Client(id, address, instance, profile.processId().map(MemberLog::shortened), Member.thread(id));
    }

    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), MAX_CHARS));
    }

    /**
     * Records the heartbeats of the current members, and returns the history that all proxies have seen. That includes
     * sidecars that have since ended.
     */
    public MemberHistory update(String group, Membership membership) {
        List<Section> sections = elsewhere.all(group);
        if (sections.isEmpty() && groups.get(group) == null) {
            return MemberHistory.NONE;
        }
        noteHeartbeats(group, facts(group, sections), membership);
        return MemberHistoryBuilder.of(facts(group, sections));
    }

    /**
     * Records the last heartbeats of the members that have joined lately. Drops the joins and leaves that are too old
     * to be part of a restart or rebalance loop.
     */
    private void noteHeartbeats(String group, MemberChanges all, Membership membership) {
        Set<String> members = all.changes().stream().map(MemberChange::member).collect(Collectors.toSet());
        Map<String, Instant> seen = membership.members().stream()
                .collect(Collectors.toMap(Member::id, Member::lastSeen, (one, other) -> one));
        Instant now = clock.instant();
        Predicate<Instant> isKept =
                time -> time.isAfter(now.minus(RetentionPeriods.RECENT)) && !time.isAfter(now.plus(TOGETHER));
        change(group, known -> {
            Map<String, Instant> lastSeen = new HashMap<>(known.lastSeen());
            lastSeen.putAll(seen);
            lastSeen.keySet().retainAll(members);
            return new MemberChanges(
                    known.changes().stream()
                            .filter(each -> isKept.test(each.time()))
                            .toList(),
                    lastSeen);
        });
    }

    private void change(String group, UnaryOperator<MemberChanges> change) {
        groups.compute(group, known -> {
            MemberChanges next = change.apply(known == null ? MemberChanges.NONE : known.get());
            return next.equals(MemberChanges.NONE) ? null : Packed.of(next);
        });
    }
}
