package dev.topoxy.filters.coordinator;

import dev.topoxy.core.filter.Feature;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.PartitionLeaders;
import dev.topoxy.filters.coordinator.obstacle.ConnectionObstacles;
import dev.topoxy.filters.coordinator.obstacle.JoinObstacles;
import dev.topoxy.filters.coordinator.repair.StreamsRepairs;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.JoinedTopologies;
import dev.topoxy.filters.coordinator.version.RunningTopologies;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.coordinator.version.TopologyVersions;
import dev.topoxy.filters.deploy.DeploymentFilters;
import dev.topoxy.filters.deploy.KnownDeployments;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.deploy.TopologyChangeSettings;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.DisabledDescriptionFilters;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.plugin.TopologyDescriptionService;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.group.classic.ClassicMemberTraffic;
import dev.topoxy.filters.support.ModelClock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Assembles the features that Topoxy provides for one cluster in place of the broker's group coordinator: topology
 * descriptions (KIP-1331), reviewed deployments of changed topologies, and workarounds for faults of the streams
 * protocol. These features keep their state in a bounded part of the heap of their own, and work without Topoxy's
 * monitoring of applications.
 *
 * <p>Only one thread may configure a coordinator. The features and catalogs that it returns are thread-safe, and keep
 * the settings that they were created with.
 */
public final class CoordinatorAssembly {

    private final String cluster;
    private final HeapShare share;
    private final TopologySummaryCache summaries;
    private final PushListener listener;
    private final ModelClock clock;
    private final StreamsGroups groups;
    private final RollingDeployments deployments;
    private final StreamsRepairs repairs = new StreamsRepairs();
    private final Feature classicMembers = new ClassicMemberTraffic(this::classicMemberSeen);

    private volatile Optional<CoordinatorSettings> settings = Optional.empty();
    private volatile Optional<TopologyDescriptionFilters> descriptions = Optional.empty();
    private Feature connectionObstacles = Feature.NONE;
    private Feature joinObstacles = Feature.NONE;
    private volatile PartitionLeaders leaders = PartitionLeaders.UNREACHABLE;

    /** The groups with classic members at this proxy. Empty unless they are to be remembered. */
    private volatile Optional<BoundedMap<String, Boolean>> classicGroups = Optional.empty();

    /** Creates a coordinator without a description store. */
    public CoordinatorAssembly(
            String cluster, HeapShare share, TopologySummaryCache summaries, PushListener listener, ModelClock clock) {
        this.cluster = cluster;
        this.share = share;
        this.summaries = summaries;
        this.listener = listener;
        this.clock = clock;
        groups = new StreamsGroups(share, clock::nanoTime);
        deployments = new RollingDeployments(TopologyChangeSettings.OFF, share, clock::nanoTime, clock);
    }

    /**
     * Applies new settings. Empty settings turn topology descriptions off. The known groups and the waiting deployments
     * are kept.
     */
    public void configure(Optional<CoordinatorSettings> next) {
        deployments.configure(next.map(CoordinatorSettings::changes).orElse(TopologyChangeSettings.OFF));
        if (!next.map(CoordinatorSettings::descriptions).equals(settings.map(CoordinatorSettings::descriptions))) {
            descriptions = next.map(each -> new TopologyDescriptionFilters(
                    each.service(), each.descriptions(), groups, listener, share, clock::nanoTime));
        }
        next.ifPresent(CoordinatorAssembly::keepReviewedDescriptions);
        settings = next;
    }

    private static void keepReviewedDescriptions(CoordinatorSettings settings) {
        Predicate<String> isReviewed = groupId -> settings.changes().of(groupId) == TopologyChanges.ALLOW_SAFE;
        settings.service().history().ifPresent(history -> history.keepForReviews(isReviewed));
    }

    private void classicMemberSeen(String groupId) {
        history().ifPresent(history -> history.seen(groupId));
        classicGroups.filter(known -> known.use(groupId) == null).ifPresent(known -> known.put(groupId, true));
    }

    /** Lets {@link #hasSeenMember} include the classic protocol. That takes memory for each group of plain consumers too. */
    public void rememberClassicGroups() {
        classicGroups = Optional.of(new BoundedMap<>(share, StreamsGroups.EXPIRY, clock::nanoTime));
    }

    /** Returns whether the brokers have accepted a member of a group through this proxy during the last hour. */
    public boolean hasSeenMember(String groupId) {
        return groups.knows(groupId)
                || classicGroups.flatMap(known -> known.find(groupId)).isPresent();
    }

    /** Sets how a review asks other brokers than the group coordinator. Also affects existing chains. */
    public void askLeadersWith(PartitionLeaders next) {
        leaders = next;
    }

    /** Adds the observers with which a sidecar explains why it gets no description. Affects later chains. */
    public void watchForObstacles(ConnectionObstacles connections, JoinObstacles joins) {
        connectionObstacles = connections;
        joinObstacles = joins;
    }

    /**
     * Returns all filters and observers of the cluster, for the current settings. A request passes the filters of its API
     * in this order, and its response in the reverse order:
     *
     * <ol>
     *   <li>The repairs, so that they see each response as the client receives it.
     *   <li>The deployments. They answer for members that wait for a review, which later filters must not see.
     *   <li>The monitor, which only has filters for client metrics.
     *   <li>KIP-1331. These filters convert requests to the broker's versions. They must be last, because the last
     *       filter of an API decides which versions clients are offered, and how large a request may be.
     * </ol>
     *
     * <p>Observers see what the last filter exchanges with the broker, wherever they are in the list. Those of the groups
     * are called before those of the monitor.
     *
     * @param monitor the monitor's filters and observers, or {@link Feature#NONE}
     * @param inputsOfGroup returns the topics that a group is known to read, for the advice in the log
     */
    public Feature chain(Feature monitor, Function<String, Set<String>> inputsOfGroup) {
        if (descriptions.isEmpty()) {
            return Feature.inOrder(List.of(
                    repairs, groups, classicMembers, monitor, connectionObstacles, new DisabledDescriptionFilters()));
        }
        Feature reviews = new DeploymentFilters(
                deployments, descriptions.get(), partitions -> leaders.areEmpty(partitions), inputsOfGroup);
        return Feature.inOrder(List.of(
                repairs,
                groups,
                classicMembers,
                reviews,
                monitor,
                connectionObstacles,
                joinObstacles,
                descriptions.get()));
    }

    /** Returns the part of the {@link #chain} for a proxy that neither takes descriptions nor shows applications. */
    public Feature plainRelayChain() {
        return Feature.inOrder(List.of(repairs, connectionObstacles));
    }

    /** Returns the repairs of the streams protocol, which also work without a description store. */
    public StreamsRepairs repairs() {
        return repairs;
    }

    /** Returns the filters of KIP-1331, or empty if topology descriptions are turned off. */
    public Optional<TopologyDescriptionFilters> descriptions() {
        return descriptions;
    }

    /** Returns a catalog of the stored descriptions, and of the streams groups that use this proxy. */
    public GroupCatalog newCatalog(KnownDeployments known) {
        return newCatalog(newVersions(new JoinedTopologies(groups, clock), share), known);
    }

    /** Returns a catalog of the stored descriptions, and of the groups that the given version tracker knows. */
    public GroupCatalog newCatalog(TopologyVersions versions, KnownDeployments known) {
        // The history may be a copy, which works while the plugin fails.
        Optional<TopologyDescriptionService> service = settings.map(CoordinatorSettings::service);
        return new GroupCatalog(
                cluster,
                history(),
                () -> service.flatMap(TopologyDescriptionService::outage),
                versions,
                known,
                summaries,
                clock);
    }

    /**
     * Returns a tracker that compares running topologies with the stored ones. The tracker keeps its results in
     * {@code results}, a bounded part of the heap.
     */
    public TopologyVersions newVersions(RunningTopologies running, HeapShare results) {
        return new TopologyVersions(
                running,
                history(),
                settings.map(each -> each.descriptions().maxBytes()).orElse(0),
                settings.map(CoordinatorSettings::lineage).orElse((group, version) -> {}),
                results,
                clock);
    }

    /** Returns a supplier of the current OpenLineage exporter. A reload may start, replace or stop it. */
    public Supplier<Optional<LineageExporter>> lineage() {
        Optional<TopologyDescriptionService> service = settings.map(CoordinatorSettings::service);
        return () -> service.flatMap(TopologyDescriptionService::lineage);
    }

    private Optional<TopologyHistory> history() {
        return descriptions.map(TopologyDescriptionFilters::history);
    }

    /** Returns whether there is a description store or a plugin. */
    public boolean hasStore() {
        return settings.isPresent();
    }

    /**
     * Returns Topoxy's built-in description store. Empty if descriptions are turned off, or a custom plugin keeps them.
     */
    public Optional<TopologyHistory> builtInStore() {
        return settings.flatMap(each -> each.service().history());
    }

    public StreamsGroups groups() {
        return groups;
    }

    public RollingDeployments deployments() {
        return deployments;
    }
}
