package dev.topoxy.monitor.model.discovery;

import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.DescribedMembers;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Roster;
import dev.topoxy.filters.group.classic.ClassicGroupDescription;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.observe.group.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;

/**
 * A group from the brokers' ListGroups response that may be a Streams application. This object holds what Topoxy has
 * found out about the group, and when to describe the group again.
 *
 * <p>Parameters named {@code now} are readings of a clock like {@link System#nanoTime}. Only the thread that queries
 * the brokers uses this class, but any thread may call {@link #application} and {@link #listing}.
 */
final class ListedGroup {

    /** How often an application is described. This is slightly less than two rounds of queries. */
    private static final Duration APPLICATION_INTERVAL = Duration.ofSeconds(9);

    /**
     * How often to describe a group that is not a Streams application, or that Topoxy may not describe. Brokers log
     * each denied request.
     */
    private static final Duration OTHER_INTERVAL = Duration.ofMinutes(10);

    /**
     * The entry of a group in its coordinator's ListGroups response.
     *
     * @param protocol the streams protocol or the classic protocol
     */
    record Listing(int broker, Protocol protocol, boolean hasMembers) {}

    /** What the last attempt to describe the group has shown. */
    enum Result {
        NONE,
        APPLICATION,
        OTHER,
        DENIED,
        /** The listing is out of date. */
        MOVED,
        FAILED
    }

    private final String id;
    private volatile Listing listing;
    private Result result = Result.NONE;
    private long dueAt;
    private Optional<ClassicLayout> layout = Optional.empty();
    private Map<String, Integer> internalTopics = Map.of();

    /** The members of a classic group, while it is not yet known whether the group is a Streams application. */
    private List<Member> undecided = List.of();

    private volatile Optional<DiscoveredGroup> application = Optional.empty();

    ListedGroup(String id, Listing listing, long now) {
        this.id = id;
        this.listing = listing;
        this.dueAt = now;
    }

    String id() {
        return id;
    }

    Listing listing() {
        return listing;
    }

    Result result() {
        return result;
    }

    long dueAt() {
        return dueAt;
    }

    Optional<DiscoveredGroup> application() {
        return application;
    }

    /** Records a new listing. A group that has started or stopped is described again. */
    void listed(Listing next, long now) {
        if (!next.equals(listing)) {
            postpone(Result.NONE, Duration.ZERO, now);
        }
        listing = next;
    }

    /**
     * Returns whether the group should be described now. An empty classic group is only described if it is a known
     * application, or has internal topics that suggest that it is one.
     */
    boolean isDue(long now) {
        return now - dueAt >= 0
                && (listing.hasMembers
                        || listing.protocol == Protocol.STREAMS
                        || application.isPresent()
                        || !internalTopics.isEmpty());
    }

    /** Returns whether the group may own the internal topics that have its prefix. */
    boolean mayOwnTopics() {
        return result != Result.OTHER;
    }

    /** Records the internal topics that have the group's prefix, with their partition counts. */
    void owns(Map<String, Integer> topics) {
        internalTopics = Map.copyOf(topics);
        application = application.map(this::withChangelogs);
    }

    /**
     * Adds the changelogs that fit the running topology. A changelog has one partition for each task of its
     * subtopology.
     */
    private DiscoveredGroup withChangelogs(DiscoveredGroup group) {
        return group.withChangelogs(internalTopics.entrySet().stream()
                .filter(topic -> listing.protocol == Protocol.CLASSIC && InternalTopics.isChangelog(id, topic.getKey()))
                .filter(topic -> layout.stream()
                        .allMatch(known ->
                                known.subtopologies().stream().anyMatch(each -> each.tasks() == topic.getValue())))
                .map(Map.Entry::getKey)
                .toList());
    }

    /** Records the description of a streams group. Its topology is missing until all source topics exist. */
    void described(StreamsGroupDescribeResponseData.DescribedGroup group, Instant time, long now) {
        layout = Optional.empty();
        Optional<PartialTopology> topology = Optional.ofNullable(group.topology())
                .filter(described -> described.subtopologies() != null)
                .map(PartialTopology::of);
        Membership membership = membership(DescribedMembers.of(group, time), Optional.of(Roster.of(group)));
        found(membership, topology, List.of(), time, now);
    }

    /**
     * Records the description of a classic group.
     *
     * @return false if only the committed offsets can show what the group reads, because the group is empty or its
     *     stream threads are rebalancing
     */
    boolean described(DescribeGroupsResponseData.DescribedGroup group, Instant time, long now) {
        Optional<ClassicGroupDescription> stable = ClassicGroupDescription.of(group);
        if (stable.filter(members -> members.kind() != GroupKind.STREAMS).isPresent()) {
            isOther(now);
        } else if (stable.isPresent()) {
            Roster roster = stable.get().roster(0);
            layout = Optional.of(stable.get().layout(layout, time)).filter(ClassicLayout::complete);
            foundClassic(
                    membership(DescribedMembers.of(group, roster, time), Optional.of(roster)), List.of(), time, now);
        } else if (application.isPresent()) {
            // The group is empty or is rebalancing. In both cases, the brokers return no user data, which would contain
            // the tasks.
            Membership membership = membership(DescribedMembers.of(group, time), Optional.empty());
            foundClassic(membership, application.get().topics(), time, now);
        } else {
            postpone(Result.NONE, APPLICATION_INTERVAL, now);
            List<Member> members = DescribedMembers.of(group, time);
            undecided = members.stream()
                            .anyMatch(member -> Member.thread(member.clientId()).isPresent())
                    ? members
                    : List.of();
            return undecided.isEmpty() && !members.isEmpty();
        }
        return true;
    }

    /**
     * Decides from its committed offsets whether a classic group is a Streams application. This is needed if the group
     * has not been seen in a stable state.
     *
     * @param topics the topics with committed offsets; empty unless Kafka Streams has committed them
     */
    void committed(Optional<Set<String>> topics, Instant time, long now) {
        if (topics.isEmpty() && undecided.isEmpty()) {
            isOther(now);
        } else {
            foundClassic(membership(undecided, Optional.empty()), List.copyOf(topics.orElse(Set.of())), time, now);
        }
        undecided = List.of();
    }

    private Membership membership(List<Member> members, Optional<Roster> roster) {
        return new Membership(
                members,
                List.of(),
                roster.map(known -> OptionalInt.of(known.processes())).orElse(OptionalInt.empty()),
                Optional.of(listing.protocol),
                Optional.of(GroupKind.STREAMS),
                roster.flatMap(Roster::nextProbe));
    }

    private void foundClassic(Membership membership, List<String> topicsWithoutLayout, Instant time, long now) {
        found(membership, layout.map(known -> known.topology(id)), topicsWithoutLayout, time, now);
    }

    private void found(
            Membership membership,
            Optional<PartialTopology> topology,
            List<String> topicsOtherwise,
            Instant time,
            long now) {
        List<String> topics = topology.map(
                        known -> Stream.concat(known.sourceTopics().stream(), known.repartitionTopics().stream())
                                .toList())
                .orElse(topicsOtherwise);
        application = Optional.of(withChangelogs(DiscoveredGroup.of(application, membership, topology, topics, time)));
        postpone(Result.APPLICATION, APPLICATION_INTERVAL, now);
    }

    /** Records that the group is not a Streams application. */
    private void isOther(long now) {
        forget();
        postpone(Result.OTHER, OTHER_INTERVAL, now);
    }

    void denied(long now) {
        forget();
        postpone(Result.DENIED, OTHER_INTERVAL, now);
    }

    /** Records that the listing is out of date. */
    void moved(long now) {
        postpone(Result.MOVED, APPLICATION_INTERVAL, now);
    }

    void failed(long now) {
        postpone(Result.FAILED, APPLICATION_INTERVAL, now);
    }

    /** Drops the data about the application, because the data is outdated. */
    void forget() {
        result = Result.NONE;
        application = Optional.empty();
        layout = Optional.empty();
    }

    private void postpone(Result last, Duration interval, long now) {
        result = last;
        dueAt = now + interval.toNanos();
    }
}
