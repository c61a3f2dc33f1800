package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.filter.RequestContext;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.PackedJson;
import dev.topoxy.filters.description.store.RejectedVersion;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroupView;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.topology.DescriptionDigest;
import dev.topoxy.filters.topology.TopologyVersion;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Presents the topology descriptions of a custom plugin as a {@link TopologyHistory} with one version for each group,
 * so that the admin API can show them. A plugin cannot list its descriptions, so the history only has the groups whose
 * topology this proxy knows. A plugin also does not report when a description was stored, or by which member. So a
 * version has the time at which this proxy first saw the description, and no member. Only {@link #document} reads from
 * the plugin. Thread-safe.
 */
public final class PluginHistory implements TopologyHistory {

    private static final AuthorizableRequestContext ADMIN = new RequestContext(
            "ADMIN",
            SecurityProtocol.PLAINTEXT,
            new KafkaPrincipal("Topoxy", "admin"),
            InetAddress.getLoopbackAddress(),
            ApiKeys.STREAMS_GROUP_DESCRIBE.id,
            1,
            "topoxy-admin",
            0);

    /**
     * How long the result of a read is reused, and how long reads are skipped after a timeout. Listing the groups
     * repeatedly then does not call the plugin each time, but still shows the changes of other proxies soon.
     */
    private static final Duration RETRY = Duration.ofSeconds(10);

    private final TopologyDescriptionService service;
    private final StreamsGroups groups;
    private final LongSupplier nanoTime;
    private final BoundedMap<String, GroupSummary> summaries;
    private final BoundedMap<TopologyVersion, Boolean> recentlyRead;

    private volatile long unresponsiveUntil;

    /**
     * Creates the view of a plugin.
     *
     * @param share the heap budget for the state of groups
     * @param nanoTime a clock like {@link System#nanoTime}
     */
    public PluginHistory(
            TopologyDescriptionService service, StreamsGroups groups, HeapShare share, LongSupplier nanoTime) {
        this.service = service;
        this.groups = groups;
        this.nanoTime = nanoTime;
        this.summaries = new BoundedMap<>(share, TopologyDescriptionService.FORGET_AFTER, nanoTime);
        this.recentlyRead = new BoundedMap<>(share, RETRY, nanoTime);
        this.unresponsiveUntil = nanoTime.getAsLong();
    }

    /** Records that the plugin has this description. */
    public void stored(TopologyVersion topology, StreamsGroupTopologyDescription description) {
        var unused = summarize(topology, description);
    }

    private GroupSummary summarize(TopologyVersion topology, StreamsGroupTopologyDescription description) {
        String groupId = topology.groupId();
        String digest = DescriptionDigest.of(description);
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        Instant firstSeen = summary(groupId)
                .filter(known -> known.digest().equals(digest))
                .map(GroupSummary::storedAt)
                .orElse(now);
        var summary =
                new GroupSummary(groupId, now, service.descriptionId(topology), topology.id(), digest, firstSeen, 1);
        summaries.put(groupId, summary);
        recentlyRead.put(topology, true);
        return summary;
    }

    /** Forgets a group that has ended. */
    public void forget(String groupId) {
        summaries.remove(groupId);
    }

    private Optional<TopologyVersion> topology(String groupId) {
        return groups.view(groupId).flatMap(StreamsGroupView::topology);
    }

    @Override
    public Collection<String> groups() {
        return summaries.keys().stream().filter(id -> summary(id).isPresent()).toList();
    }

    @Override
    public Optional<GroupSummary> summary(String groupId) {
        return topology(groupId)
                .flatMap(topology -> Optional.ofNullable(summaries.use(groupId))
                        .filter(known -> known.baseId().equals(topology.id())));
    }

    @Override
    public boolean isOmitted(String groupId) {
        return topology(groupId)
                .filter(topology -> recentlyRead.get(topology) == null)
                .isPresent();
    }

    @Override
    public boolean remembers(String groupId) {
        return service.remembers(groupId);
    }

    @Override
    public boolean keepsEarlierVersions() {
        return false;
    }

    /** Returns false, because a broker would not read from the plugin without a request either. */
    @Override
    public boolean allowsBackgroundReads() {
        return false;
    }

    @Override
    public boolean isLoaded() {
        return service.isLoaded();
    }

    @Override
    public Optional<String> outage() {
        return service.outage();
    }

    @Override
    public Optional<GroupDocument> document(String groupId) {
        return topology(groupId).flatMap(topology -> {
            Optional<StreamsGroupTopologyDescription> description = load(topology);
            if (description.isEmpty()) {
                forget(groupId);
                recentlyRead.put(topology, true);
            }
            return description.map(found -> document(topology, found));
        });
    }

    private GroupDocument document(TopologyVersion topology, StreamsGroupTopologyDescription description) {
        GroupSummary summary = summarize(topology, description);
        var version = new DescriptionVersion(
                summary.id(),
                summary.baseId(),
                topology.epoch(),
                summary.storedAt(),
                "",
                "",
                "",
                summary.digest(),
                PackedJson.of(description));
        return new GroupDocument(summary.groupId(), summary.lastSeen(), List.of(version));
    }

    private Optional<StreamsGroupTopologyDescription> load(TopologyVersion topology) {
        if (nanoTime.getAsLong() - unresponsiveUntil < 0) {
            throw failed();
        }
        try {
            return service.getTopology(ADMIN, topology).join();
        } catch (CompletionException e) {
            if (PluginFailures.cause(e) instanceof PluginCallException call
                    && call.reason() == PluginCallException.Reason.TIMED_OUT) {
                unresponsiveUntil = nanoTime.getAsLong() + RETRY.toNanos();
            }
            throw failed();
        }
    }

    /** Returns a generic error. The plugin's own message is only logged, because it may contain secrets. */
    private static CompletionException failed() {
        return new CompletionException(new DescriptionStoreException(
                "The topology description plugin has failed or is not responding. See the proxy log."));
    }

    @Override
    public void addRejected(String groupId, RejectedVersion version) {}
}
