package dev.topoxy.monitor.observe.traffic;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topics that the clients of one application use, according to requests that brokers have accepted.
 *
 * @param uses each kind of use of each topic, sorted by topic
 * @param sizes the topics whose number of partitions is known
 * @param adminSeen when the application's admin client last got a response about topics or offsets
 * @param subscription the subscription of the member that has joined last
 */
public record TopicUse(
        List<Use> uses, List<Size> sizes, Optional<Instant> adminSeen, Optional<Subscription> subscription) {

    /** The number of topics that a proxy keeps for one application. */
    static final int MAX_TOPICS = 500;

    public static final TopicUse NONE = new TopicUse(List.of(), List.of(), Optional.empty(), Optional.empty());

    public TopicUse {
        uses = List.copyOf(uses);
        sizes = List.copyOf(sizes);
    }

    /** The ways in which an application can use a topic. */
    public enum Kind {
        /**
         * A member has subscribed to the topic, or has fetched or committed offsets for it. The topic may not exist.
         */
        SUBSCRIBED,
        READ,
        /** The restore consumer reads the topic. */
        RESTORED,
        READ_GLOBALLY,
        WRITTEN,
        /** The admin client has described the topic, listed its offsets or created it. */
        DESCRIBED,
        CREATED,
        /** The admin client deletes processed records from the topic, so it is a repartition topic. */
        PURGED
    }

    /**
     * One kind of use of one topic. For reads, {@code last} may be old although the topic is still being fetched,
     * because a fetch session leaves out topics without new records.
     */
    public record Use(String topic, Kind kind, Instant last) {}

    /** The topics that a member has named in its join. The member must join again to change them. */
    public record Subscription(String member, List<String> topics, Instant at) {}

    /**
     * The number of partitions of a topic.
     *
     * @param id changes when the topic is created again; empty if it is unknown
     * @param whenAssigned the number of partitions when a member last got an assignment, if it is known
     * @param seen when a proxy learned the number of partitions. When proxies disagree, the latest number counts.
     * @param lastChange empty unless any proxy has also known the topic before it grew or was created again
     */
    public record Size(
            String topic,
            String id,
            int partitions,
            OptionalInt whenAssigned,
            Instant seen,
            Optional<Change> lastChange) {

        private static final Comparator<Size> OLDEST_FIRST = Comparator.comparing(Size::seen)
                .thenComparing(Size::id)
                .thenComparingInt(Size::partitions)
                .thenComparingInt(size -> size.whenAssigned.orElse(0))
                .thenComparing(size -> size.lastChange.toString());

        private Size replacedBy(Size later) {
            return new Size(
                    topic,
                    later.id,
                    later.partitions,
                    later.whenAssigned.isPresent() ? later.whenAssigned : whenAssigned,
                    later.seen,
                    later.lastChange.or(() -> growthUntil(later)).or(() -> lastChange));
        }

        /** One proxy may only know a topic as it was before it grew, and another only as it is now. */
        private Optional<Change> growthUntil(Size later) {
            return later.partitions > partitions && later.id.equals(id)
                    ? Optional.of(new Change(partitions, false, later.seen))
                    : Optional.empty();
        }
    }

    /**
     * A topic has got more partitions, or was deleted and created again.
     *
     * @param seen when a proxy learned of the change, which can be minutes after it
     */
    public record Change(int partitionsBefore, boolean isRecreation, Instant seen) {}

    /** Merges what several proxies have seen. The result depends neither on their order nor on repeats. */
    public static TopicUse of(List<TopicUse> all) {
        Stream<Use> uses = all.stream().flatMap(each -> each.uses.stream());
        Stream<Size> sizes = all.stream().flatMap(each -> each.sizes.stream()).sorted(Size.OLDEST_FIRST);
        return new TopicUse(
                merged(uses, use -> use.topic + " " + use.kind, BinaryOperator.maxBy(Comparator.comparing(Use::last))),
                merged(sizes, Size::topic, Size::replacedBy),
                all.stream().flatMap(each -> each.adminSeen.stream()).max(Comparator.naturalOrder()),
                all.stream()
                        .flatMap(each -> each.subscription.stream())
                        .max(Comparator.comparing(Subscription::at).thenComparing(Subscription::toString)));
    }

    private static <T> List<T> merged(Stream<T> facts, Function<T, String> key, BinaryOperator<T> merge) {
        return List.copyOf(facts.collect(Collectors.toMap(key, Function.identity(), merge, TreeMap::new))
                .values());
    }

    /** Returns the topics that the members of the group subscribe to or read. */
    public SortedSet<String> inputs() {
        SortedSet<String> inputs = topics(Kind.SUBSCRIBED);
        inputs.addAll(topics(Kind.READ));
        return inputs;
    }

    /** Returns whether the application uses so many topics that some may be missing. */
    public boolean isFull() {
        return uses.stream().map(Use::topic).distinct().count() >= MAX_TOPICS;
    }

    /** Returns the topics that have been used in one way. */
    public SortedSet<String> topics(Kind kind) {
        return topics(kind, Instant.MIN);
    }

    /** Returns the topics that have been used in one way at the given time, or later. */
    public SortedSet<String> topics(Kind kind, Instant since) {
        SortedSet<String> topics = new TreeSet<>();
        for (Use use : uses) {
            if (use.kind == kind && !use.last.isBefore(since)) {
                topics.add(use.topic);
            }
        }
        return topics;
    }

    public Optional<Instant> lastUse(String topic, Kind kind) {
        return uses.stream()
                .filter(use -> use.kind == kind && use.topic.equals(topic))
                .map(Use::last)
                .findFirst();
    }

    public Optional<Size> size(String topic) {
        return sizes.stream().filter(size -> size.topic.equals(topic)).findFirst();
    }
}
