package dev.topoxy.monitor.model.discovery;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.model.discovery.ListedGroup.Listing;
import dev.topoxy.monitor.model.discovery.ListedGroup.Result;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.PolledOffsets;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the Streams applications among the groups of a cluster, by querying the brokers in repeated rounds.
 *
 * <p>The lists of all groups and of all topics are only read occasionally. A known application is described in every
 * second round. A group that turns out to be a plain consumer is only described again after ten minutes, or when its
 * entry in the list changes. If more groups are due than fit into a round, those that have waited longest go first.
 *
 * <p>One thread runs the rounds; {@link #find}, {@link #ids} and {@link #hasMembers} are thread-safe.
 */
final class GroupScan {

    static final int MAX_GROUPS_PER_ROUND = 500;

    private static final Duration LIST_GROUPS = Duration.ofSeconds(30);
    private static final Duration LIST_TOPICS = Duration.ofMinutes(5);

    /** An application id is the prefix of topic names, so it cannot be longer than a topic name. */
    private static final int MAX_ID_CHARS = 249;

    private final BoundedMap<String, ListedGroup> groups;
    private final PolledOffsets offsets;
    private final Function<String, Membership> proxied;
    private final ModelClock clock;

    private final EnumSet<DiscoveryGap> listingGaps = EnumSet.noneOf(DiscoveryGap.class);

    /** The applications whose groups are gone. They keep their internal topics, which would also fit a shorter id. */
    private final Set<String> vanished = new HashSet<>();

    private long groupsDueAt;
    private long topicsDueAt;
    private long topicsListedAt;
    private boolean hasTopics = true;
    private boolean hasPartitions = true;

    /**
     * Creates a scan that knows no groups yet.
     *
     * @param proxied returns what proxies have seen of a group
     */
    GroupScan(BrokerQueries queries, Function<String, Membership> proxied, HeapShare share, ModelClock clock) {
        this.groups = new BoundedMap<>(share);
        this.offsets = new PolledOffsets(queries, share, clock::nanoTime, clock);
        this.proxied = proxied;
        this.clock = clock;
        groupsDueAt = clock.nanoTime();
        topicsDueAt = groupsDueAt;
        topicsListedAt = groupsDueAt - LIST_GROUPS.toNanos();
    }

    Optional<DiscoveredGroup> find(String id) {
        return groups.find(id).flatMap(ListedGroup::application);
    }

    List<String> ids() {
        return all().filter(group -> group.application().isPresent())
                .map(ListedGroup::id)
                .toList();
    }

    /** Returns whether a group had members when its coordinator last listed it. */
    boolean hasMembers(String id) {
        return groups.find(id).filter(group -> group.listing().hasMembers()).isPresent();
    }

    /** Returns whether every broker has listed its groups the last time, and they all fit into memory. */
    boolean hasAllGroups() {
        return !listingGaps.contains(DiscoveryGap.UNANSWERED) && !listingGaps.contains(DiscoveryGap.NO_MEMORY);
    }

    PolledOffsets offsets() {
        return offsets;
    }

    void clear() {
        groups.clear();
        vanished.clear();
        offsets.clear();
    }

    private Stream<ListedGroup> all() {
        return groups.entries().stream().map(Map.Entry::getValue);
    }

    /** Runs a round, and returns what may be missing from the results. Blocks. */
    Set<DiscoveryGap> run(ClusterQueries cluster) {
        if (clock.nanoTime() - groupsDueAt >= 0) {
            listGroups(cluster);
        }
        List<ListedGroup> described = due();
        describe(cluster, described);
        if (clock.nanoTime() - topicsDueAt >= 0) {
            listTopics(cluster);
        }
        described.forEach(this::measure);
        poll(cluster, described);
        Set<DiscoveryGap> gaps = EnumSet.copyOf(listingGaps);
        all().forEach(group -> DiscoveryGap.of(group.result()).ifPresent(gaps::add));
        if (!hasTopics) {
            gaps.add(DiscoveryGap.NO_TOPICS);
        }
        if (!hasPartitions) {
            gaps.add(DiscoveryGap.UNANSWERED);
        }
        return gaps;
    }

    /**
     * Examines every group once, without querying offsets. An audit calls this method instead of running rounds.
     * Blocks.
     *
     * @param matters selects the groups for which a failure to describe them is reported
     * @return what may be missing from the results
     */
    Set<DiscoveryGap> runOnce(ClusterQueries cluster, Predicate<String> matters) {
        listGroups(cluster);
        describeAll(cluster, all().toList());
        if (listingGaps.contains(DiscoveryGap.UNANSWERED) || all().anyMatch(GroupScan::isUnanswered)) {
            listGroups(cluster);
            describeAll(
                    cluster,
                    all().filter(group -> group.result() == Result.NONE || isUnanswered(group))
                            .toList());
        }
        listTopics(cluster);
        Set<DiscoveryGap> gaps = EnumSet.copyOf(listingGaps);
        all().filter(group -> matters.test(group.id()))
                .flatMap(group -> isUnanswered(group)
                        ? Stream.of(DiscoveryGap.UNANSWERED)
                        : DiscoveryGap.of(group.result()).stream())
                .forEach(gaps::add);
        if (!hasTopics) {
            gaps.add(DiscoveryGap.NO_TOPICS);
        }
        return gaps;
    }

    private static boolean isUnanswered(ListedGroup group) {
        return group.result() == Result.MOVED || group.result() == Result.FAILED;
    }

    private void describeAll(ClusterQueries cluster, List<ListedGroup> wanted) {
        for (int from = 0; from < wanted.size(); from += MAX_GROUPS_PER_ROUND) {
            describe(cluster, wanted.subList(from, Math.min(wanted.size(), from + MAX_GROUPS_PER_ROUND)));
        }
    }

    private void listGroups(ClusterQueries cluster) {
        long now = clock.nanoTime();
        groupsDueAt = now + LIST_GROUPS.toNanos();
        listingGaps.clear();
        Set<String> gone = new HashSet<>(groups.keys());
        int visible = 0;
        for (Node broker : cluster.nodes()) {
            try {
                visible += cluster.listGroups(broker, (id, listing) -> {
                    gone.remove(id);
                    listed(id, listing, now);
                });
            } catch (IOException e) {
                listingGaps.add(DiscoveryGap.UNANSWERED);
            }
        }
        // Only remove groups if all brokers have responded. The groups of a broker that did not respond may still
        // exist.
        if (!listingGaps.contains(DiscoveryGap.UNANSWERED)) {
            gone.stream().filter(id -> find(id).isPresent()).forEach(vanished::add);
            gone.forEach(this::remove);
            if (visible == 0) {
                listingGaps.add(DiscoveryGap.NO_GROUPS);
            }
        }
    }

    private void listed(String id, Listing listing, long now) {
        ListedGroup known = groups.get(id);
        if (known != null) {
            known.listed(listing, now);
        } else if (id.length() <= MAX_ID_CHARS && !groups.tryPut(id, new ListedGroup(id, listing, now))) {
            listingGaps.add(DiscoveryGap.NO_MEMORY);
        }
    }

    private void remove(String id) {
        groups.remove(id);
        offsets.remove(id);
    }

    /**
     * Counts a group's current size against the memory budget. If there is no room, drops this group instead of
     * evicting others.
     */
    private void measure(ListedGroup group) {
        if (!groups.tryPut(group.id(), group)) {
            listingGaps.add(DiscoveryGap.NO_MEMORY);
            remove(group.id());
        }
    }

    /** Returns the groups to describe in this round, starting with those that have waited longest. */
    private List<ListedGroup> due() {
        long now = clock.nanoTime();
        return all().filter(group -> group.isDue(now) && !leaveToProxies(group))
                .sorted(Comparator.comparingLong(group -> group.dueAt() - now))
                .limit(MAX_GROUPS_PER_ROUND)
                .toList();
    }

    private void describe(ClusterQueries cluster, List<ListedGroup> due) {
        long now = clock.nanoTime();
        Set<ListedGroup> known =
                due.stream().filter(group -> group.application().isPresent()).collect(Collectors.toSet());
        Map<String, ListedGroup> undecided = new HashMap<>();
        Set<ListedGroup> unasked = new HashSet<>(due);
        for (Node broker : cluster.nodes()) {
            for (List<ListedGroup> batch : batches(due, broker)) {
                batch.forEach(unasked::remove);
                if (!describe(cluster, broker, batch, undecided)) {
                    break;
                }
            }
        }
        // The remaining groups were not described, because their coordinator is gone or has not responded.
        unasked.forEach(group -> group.failed(now));
        Map<String, Optional<Set<String>>> committed = offsets.topicsOfApplications(undecided.keySet());
        undecided.forEach((id, group) -> Optional.ofNullable(committed.get(id))
                .ifPresentOrElse(topics -> group.committed(topics, time(), now), () -> group.failed(now)));
        if (due.stream()
                .anyMatch(group -> group.application().isPresent()
                        && !known.contains(group)
                        && group.listing().hasMembers())) {
            // A new application has created new topics, so list the topics again soon.
            topicsDueAt = topicsListedAt + LIST_GROUPS.toNanos();
        }
    }

    /**
     * Returns whether the proxies know more about a group than its coordinator does. If the group has members at a
     * proxy, this method also drops the data from the brokers.
     */
    private boolean leaveToProxies(ListedGroup group) {
        Membership seen = proxied.apply(group.id());
        if (!seen.members().isEmpty()) {
            group.forget();
            offsets.remove(group.id());
            return true;
        }
        return !seen.equals(Membership.NONE)
                && !group.listing().hasMembers()
                && group.application().isEmpty();
    }

    /**
     * Divides the groups of one coordinator into requests. A group whose last request has failed gets a request of its
     * own, because its description may be too large.
     */
    private static List<List<ListedGroup>> batches(List<ListedGroup> due, Node broker) {
        List<List<ListedGroup>> batches = new ArrayList<>();
        List<List<ListedGroup>> singles = new ArrayList<>();
        Map<Protocol, List<ListedGroup>> open = new LinkedHashMap<>();
        for (ListedGroup group : due) {
            if (group.listing().broker() != broker.id()) {
                continue;
            }
            List<ListedGroup> batch = open.get(group.listing().protocol());
            if (group.result() == Result.FAILED) {
                singles.add(List.of(group));
            } else if (batch != null && batch.size() < BrokerQueries.GROUPS_PER_REQUEST) {
                batch.add(group);
            } else {
                batch = new ArrayList<>(List.of(group));
                open.put(group.listing().protocol(), batch);
                batches.add(batch);
            }
        }
        batches.addAll(singles);
        return batches;
    }

    /**
     * Describes groups that have the same coordinator and protocol. Returns false if the coordinator does not respond.
     *
     * @param undecided receives the classic groups for which only the committed offsets can show whether they are
     *     Streams applications, and which topics they read
     */
    private boolean describe(
            ClusterQueries cluster, Node broker, List<ListedGroup> batch, Map<String, ListedGroup> undecided) {
        List<String> ids = batch.stream().map(ListedGroup::id).toList();
        try {
            if (batch.get(0).listing().protocol() == Protocol.STREAMS) {
                cluster.describeStreams(broker, ids)
                        .forEach(each -> answered(each.groupId(), each.errorCode())
                                .ifPresent(group -> group.described(each, time(), clock.nanoTime())));
            } else {
                cluster.describeClassic(broker, ids)
                        .forEach(each -> answered(each.groupId(), each.errorCode())
                                .filter(group -> !group.described(each, time(), clock.nanoTime()))
                                .ifPresent(group -> undecided.put(group.id(), group)));
            }
            return true;
        } catch (IOException e) {
            batch.forEach(group -> group.failed(clock.nanoTime()));
            return false;
        }
    }

    /** Returns the group if the broker has described it, and otherwise records the error. */
    private Optional<ListedGroup> answered(String id, short errorCode) {
        Optional<ListedGroup> group = groups.find(id);
        long now = clock.nanoTime();
        switch (Errors.forCode(errorCode)) {
            case NONE -> {
                return group;
            }
            case GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED -> group.ifPresent(each -> each.denied(now));
            // The group was deleted, or has another protocol or coordinator. The next listing of the groups shows
            // which.
            case GROUP_ID_NOT_FOUND, NOT_COORDINATOR -> group.ifPresent(each -> each.moved(now));
            default -> group.ifPresent(each -> each.failed(now));
        }
        return Optional.empty();
    }

    private void listTopics(ClusterQueries cluster) {
        topicsListedAt = clock.nanoTime();
        topicsDueAt = topicsListedAt + LIST_TOPICS.toNanos();
        try {
            Set<String> owners = new HashSet<>(vanished);
            all().filter(ListedGroup::mayOwnTopics).map(ListedGroup::id).forEach(owners::add);
            Map<String, Map<String, Integer>> owned = InternalTopicOwners.of(cluster.allTopics(), owners);
            vanished.retainAll(owned.keySet());
            all().forEach(group -> group.owns(owned.getOrDefault(group.id(), Map.of())));
            all().filter(group -> owned.containsKey(group.id())).forEach(this::measure);
            hasTopics = true;
        } catch (IOException e) {
            hasTopics = false;
        }
    }

    private void poll(ClusterQueries cluster, List<ListedGroup> described) {
        Map<String, DiscoveredGroup> found = new LinkedHashMap<>();
        for (ListedGroup group : described) {
            if (group.result() == Result.APPLICATION) {
                find(group.id()).ifPresent(application -> found.put(group.id(), application));
            } else if (group.application().isEmpty()) {
                offsets.remove(group.id());
            }
        }
        if (found.isEmpty()) {
            hasPartitions |= ids().isEmpty();
            return;
        }
        try {
            Map<String, Integer> partitions = cluster.partitions(found.values().stream()
                    .flatMap(group -> group.topics().stream())
                    .collect(Collectors.toSet()));
            hasPartitions = true;
            offsets.poll(
                    found.keySet(), id -> Objects.requireNonNull(found.get(id)).reading(id, partitions));
        } catch (IOException e) {
            hasPartitions = false;
        }
    }

    private Instant time() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
