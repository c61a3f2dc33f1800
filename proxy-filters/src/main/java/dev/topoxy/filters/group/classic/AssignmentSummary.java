package dev.topoxy.filters.group.classic;

import dev.topoxy.core.limit.MeasuredMap;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.ClassicLayout.Round;
import dev.topoxy.filters.group.ClassicLayout.Subtopology;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Roster;
import dev.topoxy.filters.group.Tasks;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Sums up the subscriptions and assignments of one rebalance round of a classic group. The results are the number of
 * processes and the {@link ClassicLayout}, which says which subtopology reads which topics. Members are added one by
 * one, and their data is not kept, so a large group needs little memory. Not thread-safe.
 */
public final class AssignmentSummary {

    private static final int MAX_SUBSCRIPTIONS = 8;
    private static final int MAX_NAMED_MEMBERS = 20;

    /** A topic that a subtopology reads. */
    private record Source(String subtopology, String topic, int partitions) {}

    private final MeasuredMap<List<String>, ClassicLayout.Subscription> subscriptions = new MeasuredMap<>();
    private final MeasuredMap<String, String> processes = new MeasuredMap<>();
    private final MeasuredMap<String, Source> sources = new MeasuredMap<>();
    private final MeasuredMap<String, String> withStandbys = new MeasuredMap<>();

    private int members;
    private int plainMembers;

    /** The number of members whose assignment is final, so that it needs no follow-up rebalance. */
    private int settled;

    private boolean isTruncated;
    private Optional<Instant> nextProbe = Optional.empty();

    /** Adds a member of the group. */
    public void add(String memberId, Optional<MemberSubscription> subscription) {
        members++;
        subscription
                .flatMap(MemberSubscription::streams)
                .map(MemberSubscription.StreamsData::processId)
                .ifPresentOrElse(process -> processes.replace(process, process), () -> plainMembers++);
        subscription.filter(each -> each.streams().isPresent()).ifPresent(each -> count(memberId, each.topics()));
    }

    private void count(String memberId, List<String> topics) {
        ClassicLayout.Subscription known = subscriptions.get(topics);
        if (known != null) {
            List<String> named = Stream.concat(known.members().stream(), Stream.of(memberId))
                    .limit(MAX_NAMED_MEMBERS)
                    .toList();
            subscriptions.replace(
                    known.topics(), new ClassicLayout.Subscription(known.topics(), known.count() + 1, named));
        } else if (subscriptions.size() < MAX_SUBSCRIPTIONS) {
            subscriptions.replace(topics, new ClassicLayout.Subscription(topics, 1, List.of(memberId)));
        }
    }

    /** Adds the assignment of a member. */
    public void add(MemberAssignment assignment) {
        assignment.streams().filter(data -> data.errorCode() == 0).ifPresent(data -> {
            settled += assignment.needsHandover() ? 0 : 1;
            nextProbe = nextProbe.or(assignment::nextProbe);
            for (int i = 0; i < data.active().size(); i++) {
                TopicPartition partition = assignment.partitions().get(i);
                add(new Source(Tasks.subtopology(data.active().get(i)), partition.topic(), partition.partition() + 1));
            }
            data.standby().forEach(task -> addStandby(Tasks.subtopology(task)));
        });
    }

    private void add(Source source) {
        Source known = sources.get(source.topic);
        if (known == null && sources.size() == MemberSubscription.MAX_TOPICS) {
            isTruncated = true;
        } else if (known == null || known.partitions < source.partitions) {
            sources.replace(source.topic, source);
        }
    }

    private void addStandby(String subtopology) {
        if (withStandbys.get(subtopology) == null && withStandbys.size() < MemberSubscription.MAX_TOPICS) {
            withStandbys.replace(subtopology, subtopology);
        }
    }

    public Roster roster(int generation, GroupKind kind, List<Roster.Entry> entries) {
        return new Roster(generation, kind, processes.size() + plainMembers, entries, nextProbe);
    }

    /**
     * Returns the layout after this round. If all members have got their final assignment, this round's layout replaces
     * the previous one. Any other round may lack subtopologies, because it omits tasks that are moving, and a failed
     * round has no tasks at all. Such a round leaves the subtopologies of a complete layout unchanged, and adds to
     * those of an incomplete layout.
     */
    public ClassicLayout layout(Optional<ClassicLayout> before, Optional<Round> round, Instant now) {
        List<ClassicLayout.Subscription> subscribed = members == 0
                ? before.map(ClassicLayout::subscriptions).orElse(List.of())
                : subscriptions.values().stream()
                        .sorted(Comparator.comparingInt(each -> -each.count()))
                        .toList();
        if (members > 0 && settled == members && !isTruncated) {
            // Warm-up tasks are temporary, but they have proved that the subtopology has a state store, so keep that
            // fact.
            before.filter(this::hasSameSources).ifPresent(this::addStandbys);
            return new ClassicLayout(subtopologies(), true, subscribed, round, now);
        } else if (before.isPresent() && before.get().complete()) {
            ClassicLayout kept = before.get();
            return members == 0 ? kept : new ClassicLayout(kept.subtopologies(), true, subscribed, kept.round(), now);
        }
        before.ifPresent(earlier -> {
            sources(earlier).forEach(this::add);
            addStandbys(earlier);
        });
        return new ClassicLayout(subtopologies(), false, subscribed, Optional.empty(), now);
    }

    private static Stream<Source> sources(ClassicLayout layout) {
        return layout.subtopologies().stream()
                .flatMap(each -> each.sourceTopics().entrySet().stream()
                        .map(topic -> new Source(each.id(), topic.getKey(), topic.getValue())));
    }

    private boolean hasSameSources(ClassicLayout layout) {
        return sources(layout).collect(Collectors.toSet()).equals(Set.copyOf(sources.values()));
    }

    private void addStandbys(ClassicLayout layout) {
        layout.subtopologies().stream().filter(Subtopology::hasStandbys).forEach(each -> addStandby(each.id()));
    }

    private List<Subtopology> subtopologies() {
        Map<String, Map<String, Integer>> topics = new TreeMap<>(Tasks.BY_NUMBER);
        sources.values()
                .forEach(source -> topics.computeIfAbsent(source.subtopology, first -> new HashMap<>())
                        .put(source.topic, source.partitions));
        return topics.entrySet().stream()
                .map(each -> new Subtopology(each.getKey(), each.getValue(), withStandbys.get(each.getKey()) != null))
                .toList();
    }
}
