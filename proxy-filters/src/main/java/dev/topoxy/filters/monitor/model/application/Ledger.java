package dev.topoxy.filters.monitor.model.application;

import dev.topoxy.filters.monitor.model.application.OffsetBreak.Cause;
import dev.topoxy.filters.monitor.model.application.OffsetBreak.Effect;
import dev.topoxy.filters.monitor.observe.group.Retention;
import dev.topoxy.filters.monitor.observe.offset.OfPartition;
import dev.topoxy.filters.monitor.observe.offset.PartitionFacts;
import dev.topoxy.filters.monitor.observe.offset.Trail;
import dev.topoxy.filters.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * How far one application has got in its inputs and changelogs, and where that has recently broken. It outlives the
 * application's group. Stores keep these records, so their names must stay.
 *
 * <p>A full reset has two steps, each of which would be a loss by itself: the inputs are read anew, and the internal topics
 * are created again. So each step excuses the other.
 *
 * @param bookmarks sorted by topic and number
 * @param breaks the latest of each kind in each partition
 * @param rewoundAt when the offsets of an external input were last reset or lost
 * @param clearedAt when a changelog was last created again, or a tool was seen to delete committed offsets
 */
public record Ledger(List<Bookmark> bookmarks, List<OffsetBreak> breaks, Instant rewoundAt, Instant clearedAt) {

    /** An application of which nothing is remembered. */
    public static final Ledger EMPTY = new Ledger(List.of(), List.of(), Instant.EPOCH, Instant.EPOCH);

    public Ledger {
        bookmarks = List.copyOf(bookmarks);
        breaks = List.copyOf(breaks);
    }

    /** Returns whether a commit has had the time of its partition, which only Kafka Streams adds. */
    public boolean hasStreamTime() {
        return bookmarks.stream().anyMatch(each -> each.time().isKnown());
    }

    /** Returns the breaks that will not turn out to be steps of a reset, sorted by topic and partition. */
    public Stream<OffsetBreak> settledBreaks(Instant now) {
        return breaks.stream()
                .filter(each -> each.isSettled(now))
                .sorted(Comparator.comparing(OffsetBreak::name, OfPartition.NAME_ORDER));
    }

    /** Returns this ledger with only so many bookmarks and breaks. */
    Ledger limitedTo(int size) {
        return new Ledger(
                bookmarks.stream().limit(size).toList(),
                breaks.stream().limit(size).toList(),
                rewoundAt,
                clearedAt);
    }

    /** Returns this ledger after a tool has deleted committed offsets. */
    Ledger clearedAt(Instant time) {
        return new Ledger(bookmarks, breaks, time, time);
    }

    /**
     * Returns this ledger after the latest facts.
     *
     * @param offsets the partitions that the group reads
     */
    Ledger after(GroupSituation group, GroupOffsets offsets, int maxPartitions) {
        Application application = group.application();
        Map<TopicPartition, PartitionFacts> facts = new HashMap<>();
        group.facts().partitions().forEach(each -> facts.put(each.name(), each));
        Map<TopicPartition, Trail> trails = new HashMap<>();
        group.facts().trails().forEach(each -> trails.put(each.name(), each));
        Map<String, TopicUse.Size> topics = new HashMap<>();
        application.topicUse().sizes().forEach(each -> topics.put(each.topic(), each));
        Set<TopicPartition> readHere = offsets.partitions().stream()
                .filter(each ->
                        !each.readElsewhere() && application.discovered().isEmpty())
                .map(PartitionOffsets::name)
                .collect(Collectors.toSet());

        Map<TopicPartition, Bookmark> known = new TreeMap<>(OfPartition.NAME_ORDER);
        bookmarks.forEach(each -> known.put(each.name(), each));
        Stream.concat(
                        offsets.partitions().stream().map(PartitionOffsets::name),
                        trails.keySet().stream().filter(name -> application.isInternal(name.topic())))
                .takeWhile(any -> known.size() < maxPartitions)
                .forEach(name -> known.computeIfAbsent(name, Bookmark::blank));

        List<Bookmark> next = new ArrayList<>();
        List<OffsetBreak> found = new ArrayList<>();
        known.forEach((name, last) -> {
            Continuity continuity = new Continuity(
                    last,
                    facts.containsKey(name) ? facts.get(name) : PartitionFacts.unknown(name),
                    trails.containsKey(name) ? trails.get(name) : Trail.none(name),
                    group);
            found.addAll(continuity.follow(Optional.ofNullable(topics.get(name.topic())), readHere.contains(name)));
            Bookmark bookmark = continuity.bookmark();
            boolean isUsed = facts.containsKey(name) || topics.containsKey(name.topic());
            if (isUsed || bookmark.reached().at().plus(Retention.BEYOND_OFFSETS).isAfter(application.time())) {
                next.add(bookmark);
            }
        });
        return with(next, found, application);
    }

    private Ledger with(List<Bookmark> next, List<OffsetBreak> found, Application application) {
        Instant rewound = latest(
                rewoundAt,
                found,
                each -> !application.isInternal(each.topic())
                        && each.cause() != Cause.INTERRUPTED
                        && each.cause() != Cause.RECORDS_DELETED);
        Instant cleared =
                latest(clearedAt, found, each -> each.cause() == Cause.RECREATED && each.effect() == Effect.MISSING);

        Map<List<Object>, OffsetBreak> all = new LinkedHashMap<>();
        for (OffsetBreak each : Stream.concat(breaks.stream(), found.stream()).toList()) {
            OffsetBreak judged = each.cause() == Cause.COMMIT_LOST
                    ? each.asResetIfAround(cleared)
                    : application.isInternal(each.topic()) ? each.asResetIfAround(rewound) : each;
            all.merge(List.of(judged.name(), judged.cause(), judged.effect()), judged, OffsetBreak::followedBy);
        }
        all.values().removeIf(each -> Patience.LOSS_SHOWN.hasPassed(each.at(), application.time()));
        return new Ledger(next, List.copyOf(all.values()), rewound, cleared);
    }

    private static Instant latest(Instant known, List<OffsetBreak> found, Predicate<OffsetBreak> condition) {
        return found.stream()
                .filter(condition)
                .map(OffsetBreak::at)
                .reduce(known, (one, other) -> one.isAfter(other) ? one : other);
    }
}
