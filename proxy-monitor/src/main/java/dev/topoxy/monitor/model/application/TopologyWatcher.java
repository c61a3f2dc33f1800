package dev.topoxy.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.version.RunningTopologies;
import dev.topoxy.filters.coordinator.version.SeenTopology;
import dev.topoxy.filters.coordinator.version.SeenTopology.Topics;
import dev.topoxy.filters.coordinator.version.TopologyFromMetrics;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.ClassicLayout.Round;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.StreamsGroupView;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.observe.traffic.TopicUse.Kind;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects what the traffic at this and other proxies reveals about the topology of each group: its subtopologies,
 * inputs, outputs and changelogs. Topoxy shows this partial topology for applications whose clients send no topology
 * description (KIP-1331). Thread-safe; no method blocks.
 */
public final class TopologyWatcher implements RunningTopologies {

    /** An application with state stores restores or writes one of them within this time after its assignment. */
    private static final Duration FIRST_USE = Duration.ofSeconds(10);

    /**
     * The version of the application's code that a group runs.
     *
     * @param code identifies the version: the member id of the leader for a classic group, or the topology id for the
     *     streams protocol
     * @param since when this version replaced another. Topics that were used earlier may belong to the other version.
     * @param round the last rebalance round that the leader has led
     * @param described the topics that the leader has described in that round
     */
    private record Run(String code, Instant since, Optional<Round> round, List<String> described) {}

    private final Fleet fleet;
    private final GroupRegistry registry;
    private final StreamsGroups streams;
    private final Function<String, TopicUse> traffic;
    private final Supplier<List<String>> withOffsets;
    private final Function<String, Set<String>> committedTopics;
    private final InstantSource clock;
    private final BoundedMap<String, Run> runs;
    private final SharedSection<SeenTopology> elsewhere;
    private final RejectedPushes rejections;
    private volatile DiscoveredGroups discovered = DiscoveredGroups.NONE;
    private volatile LiveMetrics metrics = LiveMetrics.NONE;

    /**
     * Creates a watcher that shares its observations with the other proxies.
     *
     * @param traffic returns the topics that the clients of a group use at this proxy
     * @param withOffsets returns the groups with offsets at this proxy, which need not have members
     * @param committedTopics returns the topics in which such a group has offsets
     */
    public TopologyWatcher(
            Fleet fleet,
            StreamsGroups streams,
            Function<String, TopicUse> traffic,
            Supplier<List<String>> withOffsets,
            Function<String, Set<String>> committedTopics,
            HeapShare share,
            InstantSource clock) {
        this.fleet = fleet;
        this.registry = fleet.groups();
        this.streams = streams;
        this.traffic = traffic;
        this.withOffsets = withOffsets;
        this.committedTopics = committedTopics;
        this.clock = clock;
        this.runs = BoundedMap.firstCome(share, RetentionPeriods.GROUP, registry::nanoTime);
        this.rejections = new RejectedPushes(fleet, streams, clock);
        this.elsewhere = fleet.share("topology", SeenTopology.class, new SharedSection.Source<>(this::here));
    }

    /**
     * Replaces two sources of data: the applications that are only known from the brokers, and the metrics that clients
     * report.
     */
    public void include(DiscoveredGroups groups, LiveMetrics reported) {
        discovered = groups;
        metrics = reported;
    }

    /**
     * Records the topics that the leader of a classic group has described. This must happen at the assignment, before
     * the other members list the offsets of the changelogs that they restore.
     */
    public void record(MemberEvent event) {
        if (event instanceof MemberEvent.Accepted accepted
                && accepted.assignment().isPresent()
                && event.origin().protocol() == Protocol.CLASSIC) {
            String groupId = event.origin().groupId();
            registry.layout(groupId)
                    .flatMap(ClassicLayout::round)
                    .ifPresent(round -> run(groupId, round.leader(), Optional.of(round)));
        }
    }

    private Run run(String groupId, String code, Optional<Round> round) {
        Run last = runs.use(groupId);
        if (last != null && last.code.equals(code) && last.round.equals(round)) {
            return last;
        }
        Instant start = round.map(Round::from).orElseGet(clock::instant);
        TopicUse use = traffic.apply(groupId);
        Run run = new Run(
                code,
                last == null ? Instant.MIN : last.code.equals(code) ? last.since : start,
                round,
                round.isEmpty() || use.isFull() ? List.of() : List.copyOf(use.topics(Kind.DESCRIBED, start)));
        runs.put(groupId, run);
        return run;
    }

    /**
     * Returns the ids of the groups whose clients use or have used any proxy, including plain consumers. Also returns
     * the groups that were found by querying the brokers.
     */
    @Override
    public Set<String> groupIds() {
        Set<String> ids = new HashSet<>(withOffsets.get());
        ids.addAll(fleet.groupIds());
        streams.view().forEach(view -> ids.add(view.groupId()));
        ids.addAll(discovered.ids());
        return ids;
    }

    /** Returns the topics that the members of a group read through this proxy, including internal ones. */
    public Set<String> topicsRead(String groupId) {
        return traffic.apply(groupId).inputs();
    }

    /**
     * Returns the topics of a group, if it has any inputs. If no proxy remembers the group's traffic, the inputs are
     * taken from its committed offsets.
     */
    @Override
    public Optional<Topics> topics(String groupId) {
        Predicate<Topics> hasInputs = topics -> !topics.inputs().isEmpty();
        return find(groupId).map(SeenTopology::topics).filter(hasInputs).or(() -> {
            List<String> inputs = committedTopics.apply(groupId).stream()
                    .filter(topic -> !InternalTopics.isRepartitionTopic(groupId, topic))
                    .toList();
            return Optional.of(new Topics(inputs, List.of(), List.of(), List.of()))
                    .filter(hasInputs);
        });
    }

    /**
     * Returns whether this proxy is responsible for storing the observed topology versions of a group. If the group's
     * leader uses a proxy, only that proxy is responsible. Nothing is stored for a group without members, because its
     * history may have been deleted.
     */
    @Override
    public boolean isWriter(String groupId) {
        String leader = find(groupId).map(SeenTopology::leader).orElse("");
        Set<String> members = members(groupId);
        return fleet.hasClientsHere(groupId)
                && !members.isEmpty()
                && discovered.find(groupId).isEmpty()
                && (!members.contains(leader)
                        || here(groupId).stream().anyMatch(own -> own.leader().equals(leader)));
    }

    @Override
    public Set<String> members(String groupId) {
        Membership membership =
                discovered.find(groupId).map(DiscoveredGroup::membership).orElseGet(() -> fleet.membership(groupId));
        return membership.members().stream().map(Member::id).collect(Collectors.toSet());
    }

    @Override
    public Optional<String> rejectionElsewhere(String groupId, Instant after) {
        return rejections.elsewhere(groupId, after);
    }

    @Override
    public int countMembersHere(String groupId) {
        return registry.peek(groupId).map(known -> known.members().size()).orElse(0);
    }

    /**
     * Returns what the metrics of the given members show of their topology. The result is empty while the metrics still
     * include a former member, which may have run another version.
     */
    @Override
    public TopologyFromMetrics topologyFromMetrics(String groupId, Set<String> members) {
        return metrics.current(groupId)
                .filter(reported -> reported.threads().stream().allMatch(thread -> members.contains(thread.memberId())))
                .map(TopologyWatcher::stepsIn)
                .orElse(TopologyFromMetrics.NONE);
    }

    private static TopologyFromMetrics stepsIn(ApplicationMetrics metrics) {
        var steps = new TopologyFromMetrics(new HashSet<>(), new HashMap<>(), new HashMap<>());
        metrics.flows().stream().filter(flow -> !flow.task().isEmpty()).forEach(flow -> {
            steps.nodes().add(flow.node());
            if (flow.direction() == ApplicationMetrics.Direction.PRODUCED) {
                add(steps.written(), flow.task(), flow.topic());
            }
        });
        metrics.stores().forEach(store -> add(steps.stores(), store.task(), store.store()));
        steps.nodes().remove("");
        return steps;
    }

    private static void add(Map<String, Set<String>> names, String task, String name) {
        names.computeIfAbsent(Tasks.subtopology(task), first -> new HashSet<>()).add(name);
    }

    @Override
    public Optional<StreamsGroupView> streamsGroup(String groupId) {
        return streams.view(groupId)
                .filter(view -> registry.layout(groupId).isEmpty()
                        || !registry.peek(groupId).flatMap(Membership::protocol).equals(Optional.of(Protocol.CLASSIC)));
    }

    /**
     * Returns the topology of a group. It comes from the brokers for an application that uses no proxy, and otherwise
     * from the observations of all proxies.
     */
    @Override
    public Optional<SeenTopology> find(String groupId) {
        return discovered
                .find(groupId)
                .map(group -> ofDiscovered(groupId, group))
                .or(() -> atProxies(groupId));
    }

    private Optional<SeenTopology> atProxies(String groupId) {
        List<SeenTopology> parts = new ArrayList<>();
        here(groupId).ifPresent(parts::add);
        List<SharedSection.Snapshot<SeenTopology>> others = elsewhere.snapshots(groupId);
        boolean isRunning = !parts.isEmpty() || others.stream().anyMatch(snapshot -> !snapshot.old());
        others.forEach(
                other -> parts.add(other.old() && isRunning ? other.value().withoutTraffic() : other.value()));
        return parts.isEmpty() ? Optional.empty() : Optional.of(SeenTopology.of(parts));
    }

    private Optional<SeenTopology> here(String groupId) {
        if (canPush(groupId)) {
            return Optional.empty();
        }
        return streamsGroup(groupId)
                .map(this::ofStreams)
                .or(() -> registry.layout(groupId).map(layout -> ofClassic(groupId, layout)))
                .or(() -> registry.peek(groupId).map(members -> ofConsumers(groupId, members)))
                .or(() -> withoutMembers(groupId));
    }

    /** Returns the input topics of consumers that assign their own partitions. */
    private Optional<SeenTopology> withoutMembers(String groupId) {
        List<String> inputs = List.copyOf(traffic.apply(groupId).topics(Kind.SUBSCRIBED));
        return Optional.of(new Topics(inputs, List.of(), List.of(), List.of()))
                .filter(any -> !inputs.isEmpty())
                .map(topics -> new SeenTopology(Optional.empty(), Instant.EPOCH, "", List.of(), topics));
    }

    /**
     * Returns the topology of an application that uses no proxy. Its changelogs are only found by their names, so they
     * are not used to identify a version.
     */
    private static SeenTopology ofDiscovered(String groupId, DiscoveredGroup group) {
        List<String> inputs = group.topics().stream()
                .filter(topic -> !InternalTopics.isRepartitionTopic(groupId, topic))
                .toList();
        Topics topics = new Topics(inputs, List.of(), List.of(), group.changelogs());
        return new SeenTopology(group.topology(), group.lastRunning().orElse(Instant.EPOCH), "", List.of(), topics);
    }

    private SeenTopology ofStreams(StreamsGroupView group) {
        String groupId = group.groupId();
        Instant since = group.topology()
                .map(topology -> run(groupId, topology.id().toString(), Optional.empty()).since)
                .orElse(Instant.MIN);
        Topics topics = topics(groupId, traffic.apply(groupId), since);
        return new SeenTopology(
                group.partialTopology(), clock.instant().minus(group.lastSeen()), "", List.of(), topics);
    }

    private SeenTopology ofConsumers(String groupId, Membership membership) {
        Topics used = topics(groupId, traffic.apply(groupId), Instant.MIN);
        List<String> assigned = membership.members().stream()
                .flatMap(member -> member.partitions().stream())
                .flatMap(partitions -> partitions.byTopic().keySet().stream())
                .filter(topic -> !InternalTopics.isRepartitionTopic(groupId, topic))
                .toList();
        // A plain consumer gets no outputs, because a producer with the same client id may belong to another program.
        Topics topics = new Topics(
                assigned.isEmpty() ? used.inputs() : assigned,
                membership.isPlainConsumer() ? List.of() : used.outputs(),
                used.global(),
                used.changelogs());
        return new SeenTopology(Optional.empty(), Instant.EPOCH, "", List.of(), topics);
    }

    private SeenTopology ofClassic(String groupId, ClassicLayout layout) {
        TopicUse use = traffic.apply(groupId);
        Optional<Run> run = layout.round().map(round -> run(groupId, round.leader(), Optional.of(round)));
        List<Subtopology> subtopologies = layout.topology(groupId).subtopologies();
        Optional<List<String>> changelogs = run.flatMap(known -> changelogs(groupId, layout, known, use));
        var assigned = new PartialTopology(
                subtopologies, changelogs.orElse(List.of()), changelogs.isPresent(), List.of(), List.of(), true);
        return new SeenTopology(
                Optional.of(assigned).filter(any -> layout.complete() && !subtopologies.isEmpty()),
                layout.updated(),
                layout.round().map(Round::leader).orElse(""),
                layout.isMixed() ? layout.subscriptions() : List.of(),
                topics(groupId, use, run.map(Run::since).orElse(Instant.MIN)));
    }

    /**
     * Returns all changelog topics, if they are known. Normally the group's leader describes them. If it has described
     * none, there may be no changelogs, or its admin client may use another proxy. So an empty list needs further
     * evidence.
     */
    private Optional<List<String>> changelogs(String groupId, ClassicLayout layout, Run run, TopicUse use) {
        List<String> described = run.described.stream()
                .filter(topic -> InternalTopics.isChangelog(groupId, topic))
                .toList();
        if (!described.isEmpty()) {
            return Optional.of(described);
        }
        Instant assignedAt = run.round.orElseThrow().to();
        boolean isStateless = clock.instant().isAfter(assignedAt.plus(FIRST_USE))
                && use.adminSeen().isPresent()
                && !use.isFull()
                && topics(groupId, use, assignedAt).changelogs().isEmpty()
                && layout.subtopologies().stream().noneMatch(ClassicLayout.Subtopology::hasStandbys)
                && layout.subtopologies().stream()
                        .flatMap(each -> each.sourceTopics().keySet().stream())
                        .filter(topic -> InternalTopics.isRepartitionTopic(groupId, topic))
                        .allMatch(run.described::contains);
        return isStateless ? Optional.of(List.of()) : Optional.empty();
    }

    private static Topics topics(String groupId, TopicUse use, Instant since) {
        Predicate<String> isChangelog = topic -> InternalTopics.isChangelog(groupId, topic);
        Predicate<String> isExternal = isChangelog
                .or(topic -> InternalTopics.isRepartitionTopic(groupId, topic))
                .negate();
        Set<String> written = use.topics(Kind.WRITTEN, since);
        return new Topics(
                use.topics(Kind.READ).stream().filter(isExternal).toList(),
                written.stream().filter(isExternal).toList(),
                List.copyOf(use.topics(Kind.READ_GLOBALLY)),
                Stream.concat(written.stream(), use.topics(Kind.RESTORED, since).stream())
                        .filter(isChangelog)
                        .toList());
    }
}
