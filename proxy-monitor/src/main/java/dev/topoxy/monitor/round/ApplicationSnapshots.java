package dev.topoxy.monitor.round;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.model.application.ActivityLog;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.LagHistories;
import dev.topoxy.monitor.model.application.RestoreAssessment;
import dev.topoxy.monitor.model.application.SiblingGroups;
import dev.topoxy.monitor.model.application.TrafficSource;
import dev.topoxy.monitor.model.application.WaitSource;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.member.MemberLog;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.model.progress.OffsetSources;
import dev.topoxy.monitor.model.restore.ChangelogReader;
import dev.topoxy.monitor.model.restore.Restores;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.GroupDeletion;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.checkpoint.Downtime;
import dev.topoxy.monitor.share.fleet.Fleet;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Lists the applications of a cluster, and builds an immutable snapshot ({@link Application}) of everything that is
 * known about one of them. The data normally comes from the traffic at the proxies. For an application that uses no
 * proxy (a discovered application), the data comes from queries to the brokers.
 *
 * <p>Only the periodic diagnosis takes snapshots. Another thread may replace the data sources at any time.
 */
public final class ApplicationSnapshots {

    /**
     * An application, and what else its {@link GroupLifecycle} needs.
     *
     * @param hasReaders whether the group has members, restores a state store, or is found by discovery
     * @param offsetsUsedAt when a partition was last read, or its commit confirmed; empty if no partition is known
     */
    record Snapshot(
            Application application,
            Verdict.Visibility visibility,
            boolean hasReaders,
            Optional<GroupDeletion> deletion,
            Optional<Instant> offsetsUsedAt) {}

    private final Fleet fleet;
    private final TrafficSource traffic;
    private final WaitSource waits;
    private final ClusterOffsets offsets;
    private final MemberLog memberLog;
    private final LagHistories lags;
    private final SiblingGroups siblings;
    private final ActivityLog activity;
    private final HeapShare share;
    private final HeapShare telemetryShare;
    private final ModelClock clock;
    private final Instant startedAt;
    private volatile ApplicationSources sources;

    public ApplicationSnapshots(
            ApplicationSources sources,
            Fleet fleet,
            TrafficSource traffic,
            WaitSource waits,
            ClusterOffsets offsets,
            HeapShare share,
            HeapShare telemetryShare,
            ModelClock clock) {
        this.sources = sources;
        this.fleet = fleet;
        this.traffic = traffic;
        this.waits = waits;
        this.offsets = offsets;
        this.share = share;
        this.telemetryShare = telemetryShare;
        this.clock = clock;
        startedAt = clock.instant();
        memberLog = new MemberLog(fleet, share, clock);
        siblings = new SiblingGroups(share.part(MonitorHeapParts.RESTARTS), clock::nanoTime);
        lags = new LagHistories(share.part(MonitorHeapParts.LAG_HISTORY), clock);
        activity = new ActivityLog(telemetryShare.part(MonitorHeapParts.ACTIVITY), clock::nanoTime);
    }

    public ApplicationSources sources() {
        return sources;
    }

    /** Replaces the data sources, and keeps the recorded history of the applications. */
    public void use(ApplicationSources next) {
        sources = next;
    }

    Instant startedAt() {
        return startedAt;
    }

    Fleet fleet() {
        return fleet;
    }

    TrafficSource traffic() {
        return traffic;
    }

    public ClusterOffsets offsets() {
        return offsets;
    }

    Verdicts.Overview overview(Checkpoints checkpoints) {
        return new Verdicts.Overview(
                fleet.whyGroupsAreMissing().or(fleet::whyGroupsAreUnobserved),
                offsets.whyStoppedGroupsAreMissing(checkpoints, this::observedNames),
                sources.discovered().gaps(),
                traffic.rejectedClients().stream()
                        .filter(client -> !waitsForDeployment(client))
                        .toList());
    }

    /**
     * Returns whether a client is an instance of a new version that waits for its deployment. The broker rejects its
     * joins, but Topoxy responds in the broker's place, so the client gets no error.
     */
    private boolean waitsForDeployment(RejectedClient client) {
        Failure.Target target = client.failure().target();
        return target.operation() == Operation.JOIN
                && sources.catalog().deployment(target.id()).stream()
                        .filter(deployment -> deployment.state() == Deployment.State.WAITING)
                        .flatMap(deployment -> deployment.newMembers().stream())
                        .anyMatch(member -> client.isProcessOf(member.clientId()));
    }

    /**
     * Returns, in a new set, the names of the applications that have been observed or discovered. An application that
     * only has a stored topology description is not included.
     */
    Set<String> observedNames() {
        Set<String> names = new HashSet<>(sources.metrics().groupIds());
        names.addAll(fleet.groupIds());
        names.addAll(offsets.groupIds());
        names.addAll(waits.loadingGroupIds());
        names.addAll(sources.discovered().ids());
        return names;
    }

    /** Returns how much this proxy sees of an application. */
    Verdict.Visibility visibility(Application application, GroupOffsets here) {
        String name = application.name();
        return new Verdict.Visibility(
                fleet.follows(name),
                offsets.isOnlyListed(name),
                exportsAsDiscovered(application) ? UnaryOperator.identity() : selecting(here, application.offsets()),
                fleet.whyMembersAreMissing(name),
                MissingMetrics.reason(application, sources, startedAt, share, telemetryShare));
    }

    /** Returns a function that selects the same part of the offsets again. It holds one bit for each partition. */
    private static UnaryOperator<GroupOffsets> selecting(GroupOffsets part, GroupOffsets whole) {
        if (part.equals(GroupOffsets.NONE)) {
            return all -> GroupOffsets.NONE;
        }
        BitSet selected = new BitSet();
        part.partitions().forEach(each -> selected.set(indexOf(each, whole)));
        return all -> all.only(each -> selected.get(indexOf(each, all)));
    }

    private static int indexOf(PartitionOffsets partition, GroupOffsets offsets) {
        return Collections.binarySearch(offsets.partitions(), partition, PartitionScoped.BY_NAME);
    }

    /**
     * Returns whether this proxy exports the lag of a discovered application. It only does so if the export is turned
     * on, and no other proxy has the application's offsets.
     */
    private boolean exportsAsDiscovered(Application application) {
        return sources.exportsDiscovered()
                && application.discovered().isPresent()
                && offsets.isUnknownToOthers(application.name());
    }

    /** Returns whether more than the name is known about an application. */
    boolean exists(Application application) {
        return application.reported().isPresent()
                || !application.membership().equals(Membership.NONE)
                || !application.offsets().partitions().isEmpty()
                || !application.restores().equals(Restores.NONE)
                || sources.catalog().group(application.name()).isPresent();
    }

    /**
     * Drops the members, traffic and offsets of a group. Its positions stay, so that lost records are noticed if its
     * clients return.
     */
    void forget(String name) {
        fleet.forget(name);
        traffic.forget(name);
        offsets.forget(name);
    }

    /** Returns why data about an application may have been dropped for lack of memory, and how to fix that. */
    Optional<String> shortage(String name) {
        return share.shortage(name, anyPart -> true, clock.nanoTime());
    }

    /** Returns why members of a group may have been forgotten for lack of memory, and how to fix that. */
    Optional<String> whyMembersUnknown(String name) {
        List<HeapShare> withMembers =
                List.of(share, share.part(MonitorHeapParts.PLAIN_CONSUMERS), share.part(MonitorHeapParts.SUMMARIES));
        return share.shortage(name, withMembers::contains, clock.nanoTime());
    }

    /**
     * Takes a snapshot of an application, and adds the current values to the application's history.
     *
     * @param wasDeleted whether the last diagnosis found the group deleted. Its former members are then ignored.
     */
    Snapshot advance(String name, boolean wasDeleted, Optional<Downtime> downtime) {
        Membership membership = fleet.membership(name);
        OffsetSources seen = offsets.sources(name);
        traffic.learnMembers(name, membership);
        boolean hasReaders = !membership.members().isEmpty()
                || waits.readers(name).readers().stream().anyMatch(ChangelogReader::isOpen)
                || sources.discovered().find(name).isPresent();
        Application application = take(name, membership, wasDeleted && !hasReaders, seen, downtime);
        siblings.record(application);
        return new Snapshot(
                application,
                visibility(application, offsets.here(application, seen)),
                hasReaders,
                offsets.deletion(name),
                seen.merged().partitions().stream()
                        .map(ObservedPartition::lastUsed)
                        .max(Comparator.naturalOrder()));
    }

    /** Adds the lag and the rates of a snapshot to the charts. */
    void recordLag(Application application) {
        lags.record(application);
    }

    /** Continues an application's history with its last values, and keeps its offsets fresh for the next snapshot. */
    void skip(String name) {
        lags.repeat(name);
        activity.extend(name, clock.instant().truncatedTo(ChronoUnit.SECONDS));
        offsets.repeatQuestions(name);
    }

    /**
     * Takes a snapshot. The states of the partitions and then the activities of the threads are computed last, because
     * they depend on the other data.
     */
    private Application take(
            String name, Membership membership, boolean isDeleted, OffsetSources seen, Optional<Downtime> downtime) {
        ApplicationSources from = sources;
        Optional<DiscoveredGroup> discovered = from.discovered().find(name);
        Application.Builder builder = Application.builder(name, clock.instant().truncatedTo(ChronoUnit.SECONDS))
                .observed(fleet.observed(name))
                .downtime(downtime)
                .membership(
                        discovered.map(DiscoveredGroup::membership).orElse(isDeleted ? Membership.NONE : membership))
                .history(() -> lags.lastHour(name, from.metrics().history(name)))
                .deployment(from.catalog().deployment(name))
                .topology(from.catalog().topologyState(name))
                .memberHistory(memberLog.update(name, membership))
                .topicUse(traffic.topicUse(name))
                .errors(traffic.errors(name))
                .obstacles(waits.obstacles(name))
                .discovered(discovered)
                .siblingSeenAt(siblings.lastSeen(name))
                .declaredLimits(from.declaredLimits().of(name));
        builder.reported(from.metrics().current(name, builder.build()::isStillValid));
        builder.restores(
                RestoreAssessment.of(builder.build(), waits.readers(name), seen.merged()::partitions, startedAt));
        Application known = builder.build();
        Optional<ObservedOffsets> polled =
                discovered.map(any -> from.discovered().offsets(name));

        builder.offsets(offsets.update(known, seen, polled)).positionHistory(offsets.positionHistory(name));
        return builder.activity(activity.update(builder.build(), waits.waits(name)))
                .build();
    }
}
