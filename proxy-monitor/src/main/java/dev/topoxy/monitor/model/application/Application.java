package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.group.Rebalance.Reason;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.model.restore.Restores;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.broker.BrokerObstacles;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Latency;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.share.checkpoint.Downtime;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of what this proxy knows about one application. Names are untrusted text from clients.
 *
 * @param name consumer group, which is the {@code application.id} of a Streams application
 * @param observed the period in which the proxies have missed none of the application's traffic
 * @param downtime the time without any proxy that the start of this proxy has ended, within an hour of that start
 * @param membership the members and rebalances of the group
 * @param reported the metrics of the clients, as far as they are {@linkplain #isStillValid still valid}
 * @param historyReader reads the {@link #history()}, which is too large to be copied into each snapshot
 * @param deployment a new version with a changed topology that is waiting to start, or has failed to start
 * @param topology what the traffic shows of the topology, if the clients send no topology description (KIP-1331)
 * @param offsets the progress in the partitions that the application reads
 * @param positionHistory the positions in the inputs and changelogs, and where records were recently skipped or
 *     repeated
 * @param activity what the threads do or wait for
 * @param restores the restores of state stores
 * @param errors the errors that brokers have returned to the clients
 * @param obstacles the outages of the brokers and the stalls of the proxies that the application uses
 * @param discovered present if the application uses no proxy, so that its members and offsets come from the brokers
 * @param siblingSeenAt when a group with a similar id last ran. The ids only differ in a generated part, such as a
 *     UUID.
 * @param declaredLimits the delays, stops and kinds of problems that the operator has declared normal
 */
public record Application(
        String name,
        Instant time,
        ObservedPeriod observed,
        Optional<Downtime> downtime,
        Membership membership,
        Optional<ApplicationMetrics> reported,
        Supplier<Optional<MetricsHistory>> historyReader,
        Optional<Deployment> deployment,
        ObservedTopologyState topology,

        GroupOffsets offsets,
        PositionHistory positionHistory,
        MemberHistory memberHistory,
        TopicUse topicUse,
        GroupActivity activity,
        Restores restores,
        GroupErrors errors,
        BrokerObstacles obstacles,
        Optional<DiscoveredGroup> discovered,
        Optional<Instant> siblingSeenAt,
        DeclaredLimits declaredLimits) {

    /** Time between two snapshots that are diagnosed. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final ApplicationMetrics NO_METRICS =
            new ApplicationMetrics(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    public static Builder builder(String name, Instant time) {
        return new Builder(name, time);
    }

    /** Returns a snapshot in which nothing is known. */
    public static Application blank(String name, Instant now) {
        return builder(name, now.truncatedTo(ChronoUnit.SECONDS)).build();
    }

    /** Returns a new copy of the lag and the rates of the last hour. It may be newer than this snapshot. */
    public Optional<MetricsHistory> history() {
        return historyReader.get();
    }

    /** Returns the reported metrics, or empty lists if there are none. */
    public ApplicationMetrics metrics() {
        return reported.orElse(NO_METRICS);
    }

    /**
     * Returns whether the metrics that a member has pushed still describe it. Its rates, lags and states all end when it
     * shows no more signs of life: it has left or fallen silent, and pushes nothing either.
     */
    public boolean isStillValid(String memberId, Instant reportedAt) {
        if (!observed.isComplete()) {
            return isRecent(reportedAt)
                    || membership.members().stream()
                            .anyMatch(member -> member.id().equals(memberId) && isRecent(member.lastSeen()));
        }
        return !DiagnosisTimeouts.HEARTBEAT.hasPassed(reportedAt, observed)
                || membership.equals(Membership.NONE)
                || stateOf(memberId).isAlive()
                || hangsOutsideGroup(memberId);
    }

    /** A member that has left because it did not poll is still where its last report shows it, until any member runs. */
    private boolean hangsOutsideGroup(String memberId) {
        return !hasLiveMembers()
                && memberHistory.runs().stream()
                        .anyMatch(run -> run.member().equals(memberId)
                                && run.left().equals(Optional.of(RebalanceTrigger.POLL_TIMEOUT)));
    }

    /** Returns false if no member shows signs of life, so that no average describes the application any longer. */
    boolean showsSignsOfLife() {
        return (observed.isComplete()
                        ? hasLiveReaders()
                        : membership.members().stream().anyMatch(member -> isRecent(member.lastSeen())))
                || offsets.runsElsewhere()
                || membership.equals(Membership.NONE)
                || !metrics().threads().isEmpty();
    }

    /** Members keep their last states while observations are missing, so only the clock can end a sign of life. */
    private boolean isRecent(Instant signOfLife) {
        return !DiagnosisTimeouts.HEARTBEAT.hasPassed(signOfLife, time);
    }

    /**
     * Returns whether traffic may have been missed lately. That happens if a proxy was paused or overloaded, or if the
     * observations of another proxy do not arrive.
     */
    public boolean hasRecentGap() {
        return !observed.isComplete() || followsPause();
    }

    /** Returns whether a proxy has just resumed. It dates a response by when it reads it, so its facts may be older. */
    public boolean followsPause() {
        return !DiagnosisTimeouts.AFTER_PAUSE.hasPassed(observed.from(), time);
    }

    /** Returns whether any member is running or joining. */
    public boolean hasLiveMembers() {
        return membership.members().stream().anyMatch(member -> stateOf(member).isAlive());
    }

    /** Returns whether any member is alive, or a consumer that assigns its own partitions is still fetching. */
    public boolean hasLiveReaders() {
        return hasLiveMembers()
                || offsets.lastFetchWithoutMember()
                        .filter(fetch -> !DiagnosisTimeouts.RESTART.hasPassed(fetch, observed.to()))
                        .isPresent();
    }

    /**
     * Returns the state of a member of the group. A member of an application that uses no proxy always counts as
     * running, because the brokers do not show its heartbeats.
     */
    public MemberState stateOf(Member member) {
        return discovered.isPresent() ? MemberState.RUNNING : MemberState.of(member, observed);
    }

    /** Returns the state of the member with this id, or {@code GONE} if the group does not list it. */
    public MemberState stateOf(String memberId) {
        for (Member member : membership.members()) {
            if (member.id().equals(memberId)) {
                return stateOf(member);
            }
        }
        return MemberState.GONE;
    }

    /**
     * Returns whether, at the given time, an instance was waiting for another instance that had stopped sending
     * heartbeats. With the classic protocol, no member can commit until the silent member's session has expired. So
     * each rolling restart makes transactions time out.
     *
     * @param instance the name of the waiting instance in the list of members
     */
    public boolean waitedForSilentMember(String instance, Instant at) {
        boolean isSilent = membership.members().stream()
                .anyMatch(member -> !member.instance().equals(instance)
                        && stateOf(member) == MemberState.SILENT
                        && member.lastSeen().isBefore(at));
        boolean wasSilent = membership.rebalances().stream()
                .filter(removal -> removal.cause() == Cause.TIMED_OUT
                        && !removal.instances().contains(instance)
                        && !DiagnosisTimeouts.SIMULTANEOUS.hasPassed(removal.time(), at))
                .flatMap(removal -> removal.interruptions().stream())
                .anyMatch(interruption -> interruption.from().isBefore(at));
        return membership.protocol().equals(Optional.of(Protocol.CLASSIC)) && (isSilent || wasSilent);
    }

    /** Counts the active tasks of the live members, by the id of their subtopology. */
    public Map<String, Integer> runningTasks() {
        return membership.members().stream()
                .filter(member -> stateOf(member).isAlive())
                .flatMap(member -> member.active().stream())
                .distinct()
                .collect(Collectors.toMap(Tasks::subtopology, task -> 1, Integer::sum));
    }

    /** Returns the topology as the traffic has shown it, or else as the brokers describe it. */
    public Optional<PartialTopology> partialTopology() {
        return topology.topology().or(() -> discovered.flatMap(DiscoveredGroup::topology));
    }

    /** Returns whether Kafka Streams created the topic for this application. */
    public boolean isInternal(String topic) {
        return InternalTopics.isRepartitionTopic(name, topic) || InternalTopics.isChangelog(name, topic);
    }

    /**
     * Returns whether the application has done something that only Kafka Streams does. This check also works while the
     * group has no members.
     */
    public boolean hasTracesOfStreams() {
        return positionHistory.hasStreamTime()
                || restores.isStarting()
                || deployment.isPresent()
                || offsets.partitions().stream().anyMatch(each -> isInternal(each.topic()));
    }

    /** Returns the lag and the rates in the topics that match. */
    public LagAndRates figures(Predicate<String> topics) {
        return new LagAndRates(this, topics);
    }

    /** Returns the records per second that flow between the application and its external topics. */
    public OptionalDouble recordsPerSecond(Direction direction) {
        return figures(topic -> !isInternal(topic)).rate(direction);
    }

    /** Returns the records per second that the clients report reading, including those of internal topics. */
    public OptionalDouble consumedPerSecond() {
        return rate(flow -> flow.direction() == Direction.CONSUMED);
    }

    /** Returns the records per second of the matching flows, or empty if none is known. */
    public OptionalDouble rate(Predicate<Flow> filter) {
        DoubleSummaryStatistics rates = metrics().flows().stream()
                .filter(filter)
                .flatMapToDouble(flow -> flow.records().stream())
                .summaryStatistics();
        return rates.getCount() == 0 ? OptionalDouble.empty() : OptionalDouble.of(rates.getSum());
    }

    /** Returns the records that wait in all input topics, including internal ones. */
    public OptionalLong lag() {
        return figures(topic -> true).lag();
    }

    /** Returns the highest recent end-to-end latency of a source or sink, in milliseconds. */
    public OptionalDouble oldestRecord() {
        return metrics().latencies().stream().mapToDouble(Latency::max).max();
    }

    /** Returns the change of the lag per minute. */
    public OptionalDouble lagPerMinute() {
        return trend(figures(topic -> true), MetricsHistory::lag);
    }

    /** Returns the change of the lag in one topic per minute. */
    public OptionalDouble lagPerMinute(String topic) {
        return trend(figures(topic::equals), known -> known.lagByTopic().get(topic));
    }

    private OptionalDouble trend(LagAndRates figures, Function<MetricsHistory, float @Nullable []> series) {
        if (figures.lag().isEmpty()) {
            return OptionalDouble.empty();
        }
        // Records that merely wait for the next commit do not mean that the lag is growing.
        if (figures.offsets().overdue().equals(OptionalLong.of(0))) {
            return OptionalDouble.of(0);
        }
        if (!figures.isLagReported()) {
            // The history would still show growth for minutes after the lag has begun to fall.
            OptionalDouble arriving = figures.offsets().arrivingPerSecond();
            OptionalDouble consumed = figures.offsets().consumedPerSecond();
            return arriving.isPresent() && consumed.isPresent()
                    ? OptionalDouble.of(60 * (arriving.getAsDouble() - consumed.getAsDouble()))
                    : OptionalDouble.empty();
        }
        return history()
                .flatMap(hour ->
                        Optional.ofNullable(series.apply(hour)).map(lags -> new TimeSeries(lags, hour.interval())))
                .map(TimeSeries::changePerMinute)
                .orElse(OptionalDouble.empty());
    }

    /**
     * Returns the active tasks, sorted, with the ids of their members. A task without a member has an empty member id.
     * If no heartbeats show the tasks, returns the tasks for which clients report metrics.
     */
    public SortedMap<String, String> activeTasks() {
        SortedMap<String, String> tasks = new TreeMap<>(Tasks.BY_ID);
        waitingTasks().forEach(task -> tasks.put(task, ""));
        membership.members().forEach(member -> member.active().forEach(task -> tasks.put(task, member.id())));
        if (tasks.isEmpty() && membership.members().isEmpty()) {
            metrics().tasks().forEach(task -> tasks.put(task.task(), task.memberId()));
        }
        return tasks;
    }

    /** Returns whether a running member may have tasks that {@link #activeTasks} lacks. */
    public boolean hasUnknownTasks() {
        return membership.members().stream()
                .anyMatch(member -> member.tasks().isEmpty() && stateOf(member) == MemberState.RUNNING);
    }

    /** Returns whether there are any {@link #activeTasks}. In most cases, this avoids the cost of sorting them. */
    public boolean hasActiveTasks() {
        return membership.members().stream().anyMatch(member -> !member.active().isEmpty())
                || !activeTasks().isEmpty();
    }

    /**
     * Returns the tasks of silent members, and the tasks that are moving between members. Moving tasks are left out if
     * a member that uses no proxy may have taken them over.
     */
    public Set<String> waitingTasks() {
        Stream<String> moving = membership.isPlainConsumer() || offsets.runsElsewhere()
                ? Stream.empty()
                : interruptions()
                        .filter(interruption -> interruption.reason() == Reason.MOVED)
                        .flatMap(interruption -> interruption.tasks().stream());
        Stream<String> unattended = membership.members().stream()
                .filter(member -> !stateOf(member).isAlive())
                .flatMap(member -> member.active().stream());
        return Stream.concat(moving, unattended).collect(Collectors.toSet());
    }

    /** Returns the task interruptions that are still going on. */
    public Stream<Interruption> interruptions() {
        return membership.rebalances().stream()
                .flatMap(rebalance -> rebalance.interruptions().stream())
                .filter(interruption -> interruption.to().isEmpty());
    }

    public ApplicationInstances instances() {
        return new ApplicationInstances(this);
    }

    /** Returns the task that reads a partition, if it is known which subtopology reads the topic. */
    public Optional<String> taskOf(String topic, int partition) {
        return metrics().flows().stream()
                .filter(flow -> flow.direction() == Direction.CONSUMED
                        && flow.topic().equals(topic)
                        && !flow.task().isEmpty())
                .map(flow -> Tasks.subtopology(flow.task()))
                .findFirst()
                .or(() -> topology.topology().stream()
                        .flatMap(seen -> seen.subtopologies().stream())
                        .filter(each -> each.sourceTopics().contains(topic)
                                || each.repartitionSources().contains(topic))
                        .map(PartialTopology.Subtopology::id)
                        .findFirst())
                .map(subtopology -> subtopology + "_" + partition);
    }

    /** Like {@link #taskOf(String, int)}, but also knows the task if its member has no other with that partition number. */
    public Optional<String> taskOf(PartitionOffsets input) {
        if (membership.isPlainConsumer()) {
            return Optional.empty();
        }
        return taskOf(input.topic(), input.partition()).or(() -> {
            List<String> tasks = membership.members().stream()
                    .filter(member -> input.member().equals(Optional.of(member.id())))
                    .flatMap(member -> member.active().stream())
                    .filter(task -> Tasks.partition(task).equals(String.valueOf(input.partition())))
                    .toList();
            return tasks.size() == 1 ? Optional.of(tasks.get(0)) : Optional.empty();
        });
    }

    /** Returns a description of a rebalance for the user. */
    public String describe(Rebalance rebalance) {
        return RebalanceText.of(rebalance, membership);
    }

    /** Builds an {@link Application}. A component that is not set counts as unknown. */
    public static final class Builder {
        private final String name;
        private final Instant time;
        private ObservedPeriod observed;
        private Optional<Downtime> downtime = Optional.empty();
        private Membership membership = Membership.NONE;
        private Optional<ApplicationMetrics> reported = Optional.empty();
        private Supplier<Optional<MetricsHistory>> history = Optional::empty;
        private Optional<Deployment> deployment = Optional.empty();
        private ObservedTopologyState topology = ObservedTopologyState.NONE;
        private GroupOffsets offsets = GroupOffsets.NONE;
        private PositionHistory positionHistory = PositionHistory.EMPTY;
        private MemberHistory memberHistory = MemberHistory.NONE;
        private TopicUse topicUse = TopicUse.NONE;
        private GroupActivity activity = GroupActivity.NONE;
        private Restores restores = Restores.NONE;
        private GroupErrors errors = GroupErrors.NONE;
        private BrokerObstacles obstacles = BrokerObstacles.NONE;
        private Optional<DiscoveredGroup> discovered = Optional.empty();
        private Optional<Instant> siblingSeenAt = Optional.empty();
        private DeclaredLimits declaredLimits = DeclaredLimits.NONE;

        private Builder(String name, Instant time) {
            this.name = name;
            this.time = time;
            this.observed = ObservedPeriod.until(time);
        }

        public Builder observed(ObservedPeriod observed) {
            this.observed = observed;
            return this;
        }

        public Builder downtime(Optional<Downtime> downtime) {
            this.downtime = downtime;
            return this;
        }

        public Builder membership(Membership membership) {
            this.membership = membership;
            return this;
        }

        public Builder reported(Optional<ApplicationMetrics> reported) {
            this.reported = reported;
            return this;
        }

        public Builder history(Supplier<Optional<MetricsHistory>> history) {
            this.history = history;
            return this;
        }

        public Builder deployment(Optional<Deployment> deployment) {
            this.deployment = deployment;
            return this;
        }

        public Builder topology(ObservedTopologyState topology) {
            this.topology = topology;
            return this;
        }

        public Builder offsets(GroupOffsets offsets) {
            this.offsets = offsets;
            return this;
        }

        public Builder positionHistory(PositionHistory positionHistory) {
            this.positionHistory = positionHistory;
            return this;
        }

        public Builder memberHistory(MemberHistory memberHistory) {
            this.memberHistory = memberHistory;
            return this;
        }

        public Builder topicUse(TopicUse topicUse) {
            this.topicUse = topicUse;
            return this;
        }

        public Builder activity(GroupActivity activity) {
            this.activity = activity;
            return this;
        }

        public Builder restores(Restores restores) {
            this.restores = restores;
            return this;
        }

        public Builder errors(GroupErrors errors) {
            this.errors = errors;
            return this;
        }

        public Builder obstacles(BrokerObstacles obstacles) {
            this.obstacles = obstacles;
            return this;
        }

        public Builder discovered(Optional<DiscoveredGroup> discovered) {
            this.discovered = discovered;
            return this;
        }

        public Builder siblingSeenAt(Optional<Instant> siblingSeenAt) {
            this.siblingSeenAt = siblingSeenAt;
            return this;
        }

        public Builder declaredLimits(DeclaredLimits declaredLimits) {
            this.declaredLimits = declaredLimits;
            return this;
        }

        public Application build() {
            return new Application(
                    name,
                    time,
                    observed,
                    downtime,
                    membership,
                    reported,
                    history,
                    deployment,
                    topology,
                    offsets,
                    positionHistory,
                    memberHistory,
                    topicUse,
                    activity,
                    restores,
                    errors,
                    obstacles,
                    discovered,
                    siblingSeenAt,
                    declaredLimits);
        }
    }
}
