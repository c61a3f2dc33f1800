package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.core.filter.Client;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.ConnectionId;
import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.MemberEvent.Join;
import dev.topoxy.filters.group.MemberEvent.Origin;
import dev.topoxy.filters.group.MemberEvent.Profile;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.member.MemberHistory;
import dev.topoxy.monitor.model.member.MemberLog;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.model.restore.Restores;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity.Span;
import dev.topoxy.monitor.observe.broker.BrokerObstacles;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.observe.traffic.Transactions;
import dev.topoxy.monitor.observe.traffic.Transactions.Abort;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Fleets;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** A group whose members come and go in simulated time. It is diagnosed after each second. */
public final class SimulatedGroup {

    static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(15);

    public Instant now = ReportedMetrics.NOW;
    Protocol protocol = Protocol.STREAMS;
    GroupKind kind = GroupKind.STREAMS;
    PositionHistory positionHistory = PositionHistory.EMPTY;
    Optional<Instant> nextProbe = Optional.empty();
    Optional<Span> lastOutage = Optional.empty();
    Supplier<GroupOffsets> offsets = () -> Offsets.group(Offsets.partition("payments", 0, 5_000, 5_000, now, now));

    /** All that has been found so far. */
    final List<Problem> found = new ArrayList<>();

    private final String name;
    private final GroupRegistry groups = new GroupRegistry(
            HeapShare.unlimited(),
            () -> Duration.between(ReportedMetrics.NOW, now).toNanos(),
            () -> now);
    private final Fleet fleet = Fleets.of(groups);
    private final MemberLog memberLog = new MemberLog(fleet, HeapShare.unlimited(), Clocks.wall(() -> now));
    private final List<Origin> running = new ArrayList<>();
    private final List<Abort> aborts = new ArrayList<>();
    private final List<ThreadActivity> connected = new ArrayList<>();
    private Optional<GroupActivity.Connected> closed = Optional.empty();
    private int members;
    private Instant stuckSince = now;
    private Optional<GroupOffsets.Stalled> lastStall = Optional.empty();

    public SimulatedGroup(String name) {
        this.name = name;
    }

    /** From now on, records wait in the given partitions, and their offset 939 is never committed. */
    void getStuck(int... partitions) {
        Instant since = now;
        stuckSince = since;
        offsets = () -> withLastStall(Offsets.group(Arrays.stream(partitions)
                .mapToObj(partition -> Offsets.partition("payments", partition, 939, 2_000, since, now))
                .toArray(PartitionOffsets[]::new)));
    }

    /** From now on, no records wait. */
    void recover() {
        lastStall = Optional.of(new GroupOffsets.Stalled(stuckSince, now));
        offsets = () -> withLastStall(Offsets.group(Offsets.partition("payments", 0, 5_000, 5_000, now, now)));
    }

    private GroupOffsets withLastStall(GroupOffsets known) {
        return new GroupOffsets(
                known.partitions(),
                known.outputs(),
                known.lastCommit(),
                known.withoutMembers(),
                known.isShareGroup(),
                known.commitInterval(),
                known.usualPause(),
                known.learned(),
                lastStall,
                known.lastReset(),
                known.runsElsewhere(),
                known.isEmptyAtBrokers(),
                known.incomplete(),
                known.whyUnknown());
    }

    /** Starts a stream thread in a process whose client id is generated. */
    public Origin start(int process, int thread) {
        String processId = "%08x-1111-2222-3333-0123456789ab".formatted(process);
        return start(name + "-" + processId + "-StreamThread-" + thread + "-consumer", Optional.of(processId));
    }

    public Origin start(String clientId, Optional<String> processId) {
        String member = "member-" + ++members;
        Origin origin = new Origin(
                name,
                member,
                protocol,
                new ConnectionId(member),
                Client.of(new TestClient(clientId, TestClient.ALICE.principal())));
        join(origin, RebalanceTrigger.STARTED, processId);
        return origin;
    }

    void rejoin(Origin member, RebalanceTrigger trigger) {
        join(member, trigger, Optional.empty());
    }

    private void join(Origin member, RebalanceTrigger trigger, Optional<String> processId) {
        Join join = new Join(
                kind,
                trigger,
                new Profile(processId, Optional.empty(), Optional.empty(), List.of()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(MAX_POLL_INTERVAL),
                false);
        groups.record(new MemberEvent.Accepted(
                member, 1, Optional.of(join), Optional.empty(), Optional.empty(), Optional.empty()));
        running.remove(member);
        running.add(member);
    }

    public void leave(Origin member) {
        leave(member, RebalanceTrigger.UNKNOWN);
    }

    public void leave(Origin member, RebalanceTrigger trigger) {
        running.remove(member);
        groups.record(new MemberEvent.Left(member, trigger));
    }

    /** Lets a member learn that the broker has removed it. */
    void fence(Origin member) {
        running.remove(member);
        groups.record(new MemberEvent.Rejected(member, Errors.UNKNOWN_MEMBER_ID));
    }

    public void kill(Origin member) {
        running.remove(member);
    }

    /** From now on, the connections of a member are known to be open. */
    void keepConnected(Origin member) {
        connected.add(new ThreadActivity("shop-0", "consumer", Optional.of(member.memberId()), true, List.of()));
    }

    void disconnectAll() {
        connected.clear();
        closed = Optional.of(new GroupActivity.Connected(now, true));
    }

    /** Drops the former members, which a proxy that has restarted does not know. */
    void forgetMembers() {
        groups.groupIds().forEach(groups::remove);
    }

    void abortTransaction() {
        aborts.add(new Abort("tx-0", "shop-0", now, 0, false));
    }

    public void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            now = now.plusSeconds(1);
            running.forEach(member -> groups.record(MemberEvent.Accepted.alive(member, 1)));
            found.addAll(problems());
        }
    }

    public Application application() {
        MemberHistory members = memberLog.update(name, fleet.membership(name));
        Membership known = fleet.membership(name);
        return new Application(
                name,
                now,
                ObservedPeriod.until(now),
                Optional.empty(),
                new Membership(
                        known.members(),
                        known.rebalances(),
                        known.processes(),
                        known.protocol(),
                        known.kind(),
                        nextProbe),
                Optional.empty(),
                Optional::empty,
                Optional.empty(),
                ObservedTopologyState.NONE,
                offsets.get(),
                positionHistory,
                members,
                TopicUse.NONE,
                new GroupActivity(
                        connected,
                        List.of(),
                        lastOutage,
                        connected.isEmpty() ? closed : Optional.of(new GroupActivity.Connected(now, false))),
                Restores.NONE,
                new GroupErrors(
                        List.of(),
                        List.of(),
                        new Transactions(0, Optional.empty(), aborts, Map.of(), List.of()),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of()),
                BrokerObstacles.NONE,
                Optional.empty(),
                Optional.empty(),
                DeclaredLimits.NONE);
    }

    /** Returns the problems with members, the leading one first. */
    List<Problem> problems() {
        Application application = application();
        return Stream.of(
                        RestartDiagnosis.of(application),
                        RepetitionDiagnosis.of(application),
                        StopDiagnosis.of(application))
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Problem::kind))
                .toList();
    }
}
