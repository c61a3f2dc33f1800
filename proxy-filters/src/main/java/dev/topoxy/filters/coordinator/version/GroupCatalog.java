package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.KnownDeployments;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroupView;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Lists the Streams groups of one cluster and looks up their topology descriptions, for users and for monitoring. The
 * catalog contains the groups that this proxy has seen, and the groups with a stored description. It reads a
 * description only on request, and caches only the description's size, topics and state stores
 * ({@link TopologySummary}). Thread-safe.
 *
 * <p>A description is <em>pushed</em> if a client has sent it (KIP-1331), and <em>published</em> if a user has uploaded
 * it through the admin API. "The store" is the description store.
 */
public final class GroupCatalog {

    private static final int MAX_CONFLICTS = 10;

    private final String cluster;
    private final Optional<TopologyHistory> history;
    private final Supplier<Optional<String>> outage;
    private final KnownDeployments deployments;
    private final DescriptionReader reader;
    private final TopologyVersions versions;
    private final DescriptionStates states;

    /** Selects the groups that this catalog shows. Empty if it shows all. */
    private final Optional<Predicate<String>> visible;

    public GroupCatalog(
            String cluster,
            Optional<TopologyHistory> history,
            Supplier<Optional<String>> outage,
            TopologyVersions versions,
            KnownDeployments deployments,
            TopologySummaryCache cache,
            InstantSource clock) {
        this.versions = versions;
        this.cluster = cluster;
        this.history = history;
        this.outage = outage;
        this.deployments = deployments;
        this.reader = new DescriptionReader(cluster, cache);
        this.states = new DescriptionStates(this, clock);
        this.visible = Optional.empty();
    }

    private GroupCatalog(GroupCatalog all, Predicate<String> visible) {
        this.cluster = all.cluster;
        this.history = all.history;
        this.outage = all.outage;
        this.deployments = all.deployments;
        this.reader = all.reader;
        this.versions = all.versions;
        this.states = all.states.in(this);
        this.visible = Optional.of(visible);
    }

    /** Returns a view of this catalog that hides all groups whose ids the predicate rejects. */
    public GroupCatalog restrictedTo(Predicate<String> ids) {
        return new GroupCatalog(this, ids.and(this::shows));
    }

    public boolean isRestricted() {
        return visible.isPresent();
    }

    /**
     * Returns false for a group that this catalog hides. Code that reads groups from any other source must check this.
     */
    public boolean shows(String id) {
        return visible.isEmpty() || visible.get().test(id);
    }

    Optional<StreamsGroupView> view(String id) {
        return shows(id) ? versions.running().streamsGroup(id) : Optional.empty();
    }

    private Optional<TopologyHistory> history(String id) {
        return shows(id) ? history : Optional.empty();
    }

    public String cluster() {
        return cluster;
    }

    /** Returns whether there is a store or plugin whose descriptions can be shown. */
    public boolean hasHistory() {
        return history.isPresent();
    }

    /** Returns whether the store has read all of its data. Does not block. */
    public boolean isLoaded() {
        return history.map(TopologyHistory::isLoaded).orElse(true);
    }

    /** Returns false if the descriptions come from a plugin, which only has the current one of each group. */
    public boolean keepsEarlierVersions() {
        return history.map(TopologyHistory::keepsEarlierVersions).orElse(true);
    }

    /** Returns whether background work, which no user has requested, may read descriptions. Does not block. */
    public boolean allowsBackgroundReads() {
        return history.map(TopologyHistory::allowsBackgroundReads).orElse(true);
    }

    /**
     * Returns how far the store lags behind the source of its data, such as a Kafka topic. Empty if the store has no
     * such source. Does not block.
     */
    public Optional<TopologyHistory.Lag> lag() {
        return history.flatMap(TopologyHistory::lag);
    }

    /** Returns the ids of all Streams groups, sorted. Does not block. */
    public List<String> ids() {
        return allIds().stream()
                .filter(id -> summary(id).isPresent()
                        || view(id).isPresent()
                        || hasPartialTopology(id)
                        || rejection(id).isPresent()
                        || deployment(id).isPresent())
                .toList();
    }

    /** Returns the ids of all groups, including plain consumers, sorted. Does not block. */
    public List<String> allIds() {
        Stream<String> seen = Stream.concat(
                        versions.running().groupIds().stream(),
                        deployments.all().stream().map(Deployment::groupId))
                .filter(this::shows);
        return Stream.concat(stored().stream(), seen).distinct().sorted().toList();
    }

    boolean hasPartialTopology(String id) {
        return topologyState(id).topology().isPresent();
    }

    /** Returns the number of groups in each state. Does not block. */
    public Map<DescriptionState, Integer> counts() {
        return states.counts();
    }

    /** Returns the number of groups with a stored description. Does not block. */
    public int storedCount() {
        return (int) stored().stream()
                .filter(id -> summary(id).filter(GroupSummary::hasDescription).isPresent())
                .count();
    }

    /** Returns a group, if it is known. Does not block. */
    public Optional<Group> group(String id) {
        return states.group(id);
    }

    /**
     * Like {@link #group}, but first reads the group's description if the store or plugin keeps nothing about it in
     * memory. If the read fails, the returned group has the failure's message as its reason. May block.
     *
     * @throws DescriptionUnavailableException if the read fails and the group is not known otherwise
     */
    public Optional<Group> lookUp(String id) {
        try {
            if (isOmitted(id)) {
                var unusedDocument = document(id);
            }
            var unused = partialTopology(id);
            return group(id);
        } catch (DescriptionUnavailableException e) {
            return Optional.of(group(id).orElseThrow(() -> e).withReason(String.valueOf(e.getMessage())));
        }
    }

    private boolean isOmitted(String id) {
        return isLoaded() && history(id).filter(kept -> kept.isOmitted(id)).isPresent();
    }

    /**
     * Returns the subtopologies and topics that were seen in the traffic of a group whose clients push no description.
     * May block while the group's history is read.
     *
     * @throws DescriptionUnavailableException if the history cannot be read, and no topology is in memory
     */
    public Optional<PartialTopology> partialTopology(String id) {
        if (!shows(id) || !isLoaded()) {
            return topologyState(id).topology();
        }
        try {
            return versions.load(id).topology();
        } catch (RuntimeException e) {
            // A topology that was seen running can be returned even if the store fails.
            return Optional.of(topologyState(id).topology().orElseThrow(() -> reader.failed(e)));
        }
    }

    /**
     * Returns the observed topology of a group whose clients push no description, as far as it is in memory. Does not
     * block.
     */
    public ObservedTopologyState topologyState(String id) {
        return shows(id) ? versions.state(id) : ObservedTopologyState.NONE;
    }

    /** Returns the tracker of the versions of groups whose clients push no description. */
    TopologyVersions versions() {
        return versions;
    }

    /** Returns whether there is a store that keeps published descriptions. */
    public boolean canPublish() {
        return versions.publisher().isPresent();
    }

    /**
     * Stores a published description. It is shown as the group's topology once it matches the running version. Blocks.
     *
     * @param isRunning whether the publisher knows that this version is running
     * @throws IllegalArgumentException if this catalog hides the group
     * @throws TopologyDescriptionTooLargeException if a push of the description would be too large
     * @throws DescriptionUnavailableException if the store fails
     */
    public Publication publish(
            String id, StreamsGroupTopologyDescription description, String publisher, boolean isRunning) {
        if (!shows(id)) {
            throw new IllegalArgumentException("The catalog hides the group");
        }
        requireLoaded();
        try {
            return versions.publisher().orElseThrow().publish(id, description, publisher, isRunning);
        } catch (CompletionException e) {
            throw e.getCause() instanceof TopologyDescriptionTooLargeException tooLarge ? tooLarge : reader.failed(e);
        }
    }

    /**
     * Undoes the last publication of the description with a digest, if the group's history has it. Blocks.
     *
     * @throws IllegalArgumentException if this catalog hides the group
     * @throws DescriptionUnavailableException if the store fails
     */
    public Withdrawal withdraw(String id, String digest) {
        if (!shows(id)) {
            throw new IllegalArgumentException("The catalog hides the group");
        }
        requireLoaded();
        try {
            return versions.publisher().orElseThrow().withdraw(id, digest);
        } catch (CompletionException e) {
            throw reader.failed(e);
        }
    }

    /** Returns the stored version that is running, or that ran last. Does not block. */
    public Optional<CurrentVersion> current(String id) {
        return summary(id).flatMap(versions::current);
    }

    /**
     * Returns the version that is running, or that ran last, from a group's stored history. A version that was only
     * observed in the traffic has no description.
     */
    public Optional<DescriptionVersion> current(GroupDocument document) {
        return versions.current(document.summary()).map(current -> current.in(document));
    }

    /** Like {@link #topology}, but only uses a description that has been read before. Does not block. */
    public Optional<TopologySummary> cachedTopology(String id) {
        return summary(id).flatMap(known -> described(known).flatMap(current -> reader.cached(known, current)));
    }

    /** Returns the topics that a group is seen to use, if it reads any. Needs no topology, and does not block. */
    public Optional<SeenTopology.Topics> seenTopics(String id) {
        return shows(id) ? versions.running().topics(id) : Optional.empty();
    }

    /** Returns why the latest description of a group was rejected, if it was. Does not block. */
    public Optional<String> rejection(String id) {
        if (!shows(id)) {
            return Optional.empty();
        }
        return view(id).flatMap(StreamsGroupView::rejection)
                .or(() -> versions.running().rejectionElsewhere(id, versions.pushedAt(id)));
    }

    /**
     * Returns the group's new version that is waiting to be deployed, or whose deployment has failed. Does not block.
     */
    public Optional<Deployment> deployment(String id) {
        return shows(id) ? deployments.find(id) : Optional.empty();
    }

    /**
     * Returns the number that the version of a deployment has if it runs next. A version that has run before has the number
     * that it had. Empty if that cannot be told. May block while the history is read.
     */
    public Optional<Integer> numberOf(Deployment deployment) {
        Optional<String> digest = deployment.description().map(DescriptionVersion::digest);
        return summary(deployment.groupId()).flatMap(stored -> {
            if (digest.equals(Optional.of(stored.digest()))) {
                return Optional.of(stored.numbering().number());
            }
            return stored.allVersions() <= 1
                    ? Optional.of(stored.lastNumber() + 1)
                    : digest.flatMap(known -> numberIfPushed(stored, known));
        });
    }

    private Optional<Integer> numberIfPushed(GroupSummary stored, String digest) {
        try {
            return reader.numberIfPushed(
                    stored, digest, () -> hasOutage() ? Optional.empty() : document(stored.groupId()));
        } catch (DescriptionUnavailableException e) {
            return Optional.empty();
        }
    }

    /** Returns the deployments of all groups that are waiting or have failed. Does not block. */
    public List<Deployment> deployments() {
        return deployments.all().stream().filter(each -> shows(each.groupId())).toList();
    }

    /** Returns which changed topologies may be deployed in a group now, if that is known. Does not block. */
    public Optional<TopologyChanges> allowedChanges(String id) {
        return deployments.setting(id);
    }

    private Collection<String> stored() {
        Collection<String> all = history.map(TopologyHistory::groups).orElse(List.of());
        return isRestricted() ? all.stream().filter(this::shows).toList() : all;
    }

    /**
     * Returns the ids and times that the store keeps in memory for a group. Reads no description, and does not block.
     */
    public Optional<GroupSummary> summary(String id) {
        return history(id).flatMap(kept -> kept.summary(id));
    }

    /**
     * Returns the size, topics and state stores of the group's current description. May block while the description is
     * read. Returns empty if the group has no current description, or if the store is still loading.
     *
     * @throws DescriptionUnavailableException if the description cannot be read
     */
    public Optional<TopologySummary> topology(String id) {
        if (isOmitted(id)) {
            return document(id).flatMap(this::summarize);
        }
        return summary(id)
                .filter(any -> isLoaded())
                .flatMap(known -> described(known)
                        .flatMap(current -> reader.cached(known, current)
                                .or(() -> document(id).flatMap(this::summarize))));
    }

    private Optional<TopologySummary> summarize(GroupDocument document) {
        return described(document.summary()).map(current -> reader.summarize(document, current));
    }

    /**
     * Returns the topics of the group's earlier versions. May block while their descriptions are read.
     *
     * @throws DescriptionUnavailableException if the history cannot be read now
     */
    public EarlierTopics earlierTopics(String id) {
        return cachedEarlierTopics(id)
                .or(() -> document(id)
                        .map(document -> reader.summarizeEarlier(document, versions.current(document.summary()))))
                .orElse(EarlierTopics.NONE);
    }

    /** Like {@link #earlierTopics}, but returns empty if the history would have to be read. Does not block. */
    public Optional<EarlierTopics> cachedEarlierTopics(String id) {
        Optional<GroupSummary> stored = summary(id).filter(any -> keepsEarlierVersions());
        Optional<CurrentVersion> current = stored.flatMap(versions::current);
        return stored.filter(known -> known.allVersions() > (current.isPresent() ? 1 : 0))
                .map(known -> reader.cachedEarlier(known, current))
                .orElse(Optional.of(EarlierTopics.NONE));
    }

    private Optional<CurrentVersion> described(GroupSummary summary) {
        return versions.current(summary).filter(current -> current.origin() != Origin.OBSERVED);
    }

    /** Returns a sentence that says why the description store or plugin is unavailable, if it is. */
    public Optional<String> outage() {
        return outage.get();
    }

    /** Returns the group's team, which only a viewer of all teams knows. Does not block. */
    public Optional<String> team(String id) {
        return history(id).flatMap(kept -> kept.team(id));
    }

    /** Returns a message for each of the first few groups that are not shown because several teams claim them. */
    public List<String> conflicts() {
        return history.map(TopologyHistory::conflicts).orElse(Map.of()).entrySet().stream()
                .filter(conflict -> shows(conflict.getKey()))
                .map(Map.Entry::getValue)
                .limit(MAX_CONFLICTS)
                .toList();
    }

    boolean hasOutage() {
        return outage().isPresent();
    }

    private void requireLoaded() {
        if (!isLoaded()) {
            throw new DescriptionUnavailableException(
                    hasOutage()
                            ? DescriptionStoreException.UNAVAILABLE
                            : "The store is still being read. Try again in a moment.",
                    true);
        }
    }

    /**
     * Returns the stored descriptions of a group, or empty if there are none. May block while they are read.
     *
     * @throws DescriptionUnavailableException if they cannot be read
     */
    public Optional<GroupDocument> document(String id) {
        requireLoaded();
        try {
            return history(id).flatMap(kept -> kept.document(id));
        } catch (RuntimeException e) {
            throw reader.failed(e);
        }
    }

    /** Returns the reader that decompresses the descriptions in a {@link #document}. */
    public DescriptionReader reader() {
        return reader;
    }
}
