package dev.topoxy.monitor.model.discovery;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.ObservedOffsets;
import dev.topoxy.monitor.observe.offset.PolledOffsets;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.Brokers;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists the Streams applications of a cluster once, for {@code topoxy audit}. Unlike the continuous {@link Discovery},
 * this class examines every group, and checks whether ACLs may hide groups from Topoxy. It only keeps the offsets of a
 * few groups in memory at a time. All methods may block. Not thread-safe.
 */
public final class ClusterInventory {

    /**
     * A name that no topic is expected to have. Asking for it tests Topoxy's permissions, because brokers authorize a
     * name before they check that the topic exists.
     */
    private static final String UNUSED_NAME = "topoxy-audit";

    /** Brokers return the offsets of this many partitions well within the timeout of a query. */
    private static final int PARTITIONS_PER_BATCH = 2_000;

    private final GroupScan scan;
    private final Set<DiscoveryGap> gaps;
    private final Map<String, DiscoveredGroup> groups = new TreeMap<>();
    private final Map<String, Integer> partitions;

    /** An application with its offsets. */
    public record Item(String id, DiscoveredGroup group, ObservedOffsets offsets) {}

    /**
     * Finds the applications.
     *
     * @param wanted the ids of the applications to look for; empty for all
     * @throws IOException if the brokers do not answer
     * @throws org.apache.kafka.common.KafkaException if the brokers reject the login
     */
    public ClusterInventory(Brokers brokers, BrokerQueries queries, Set<String> wanted, ModelClock clock)
            throws IOException {
        Predicate<String> isWanted = id -> wanted.isEmpty() || wanted.contains(id);
        ClusterQueries cluster = ClusterQueries.start(brokers, brokers.bootstrapServers());
        scan = new GroupScan(queries, id -> Membership.NONE, HeapShare.unlimited(), clock);
        gaps = scan.runOnce(cluster, isWanted);
        scan.ids().stream()
                .filter(isWanted)
                .forEach(id -> groups.put(id, scan.find(id).orElseThrow()));
        partitions = cluster.partitions(groups.values().stream()
                .flatMap(group -> group.topics().stream())
                .collect(Collectors.toSet()));

        // An empty list of groups needs no warning here, because the permission check below shows whether groups may be
        // hidden.
        gaps.remove(DiscoveryGap.NO_GROUPS);
        if (wanted.isEmpty() && !cluster.listsAllGroups()) {
            gaps.add(DiscoveryGap.HIDDEN_GROUPS);
        }
        if (mayHideTopics(cluster, wanted)) {
            gaps.add(DiscoveryGap.HIDDEN_TOPICS);
        }
    }

    /**
     * Returns whether ACLs may hide topics from Topoxy. Brokers silently leave a forbidden topic out of their list, but
     * return an error for a request that names the topic.
     */
    private boolean mayHideTopics(ClusterQueries cluster, Set<String> wanted) throws IOException {
        Set<String> ids = wanted.isEmpty() ? groups.keySet() : wanted;
        Set<String> names = new HashSet<>(wanted.isEmpty() ? Set.of(UNUSED_NAME) : Set.of());
        ids.forEach(id -> names.add(InternalTopics.changelog(id, UNUSED_NAME)));
        // The brokers also hide the committed offsets in a forbidden topic, which makes a stopped application
        // invisible.
        cluster.topicsWithAcls().stream()
                .filter(topic -> wanted.isEmpty() || ids.stream().anyMatch(id -> InternalTopics.isChangelog(id, topic)))
                .forEach(names::add);
        return !cluster.partitions(names).keySet().containsAll(names);
    }

    /** Returns the applications that were found, sorted. */
    public List<String> ids() {
        return List.copyOf(groups.keySet());
    }

    /** Returns why applications or their topics may be missing, each with its fix. */
    public List<String> gaps() {
        return gaps.stream().sorted().map(DiscoveryGap::text).toList();
    }

    /** Queries the offsets of all applications, and passes them to the action in batches. */
    public void forEachBatch(Consumer<List<Item>> action) {
        Map<String, PolledOffsets.Reading> batch = new LinkedHashMap<>();
        int size = 0;
        for (Map.Entry<String, DiscoveredGroup> each : groups.entrySet()) {
            PolledOffsets.Reading reading = each.getValue().reading(each.getKey(), partitions);
            batch.put(each.getKey(), reading);
            size += reading.partitions().size();
            if (size >= PARTITIONS_PER_BATCH) {
                action.accept(poll(batch));
                batch.clear();
                size = 0;
            }
        }
        if (!batch.isEmpty()) {
            action.accept(poll(batch));
        }
    }

    private List<Item> poll(Map<String, PolledOffsets.Reading> batch) {
        PolledOffsets offsets = scan.offsets();
        offsets.poll(List.copyOf(batch.values()));
        List<Item> items = batch.keySet().stream()
                .map(id -> new Item(id, Objects.requireNonNull(groups.get(id)), offsets.find(id)))
                .toList();
        offsets.clear();
        return items;
    }
}
