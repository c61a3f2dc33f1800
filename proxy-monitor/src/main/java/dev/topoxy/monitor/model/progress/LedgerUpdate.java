package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.Patience;
import dev.topoxy.monitor.model.offset.Bookmark;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.Ledger;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.OffsetBreak.Effect;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.group.Retention;
import dev.topoxy.monitor.observe.offset.OfPartition;
import dev.topoxy.monitor.observe.offset.PartitionFacts;
import dev.topoxy.monitor.observe.offset.Trail;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.ArrayList;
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
 * Computes an application's next {@link Ledger} from the latest observations. It checks each partition for skipped or
 * repeated records with {@link Continuity}, recognizes the two steps of an application reset, and drops old entries.
 */
final class LedgerUpdate {

    private LedgerUpdate() {}

    /**
     * Returns the history after the latest observations.
     *
     * @param offsets the partitions that the group reads
     */
    static Ledger after(Ledger ledger, GroupSituation group, GroupOffsets offsets, int maxPartitions) {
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
        ledger.bookmarks().forEach(each -> known.put(each.name(), each));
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
        return with(ledger, next, found, application);
    }

    private static Ledger with(Ledger ledger, List<Bookmark> next, List<OffsetBreak> found, Application application) {
        Instant rewound = latest(
                ledger.rewoundAt(),
                found,
                each -> !application.isInternal(each.topic())
                        && each.cause() != Cause.INTERRUPTED
                        && each.cause() != Cause.RECORDS_DELETED);
        Instant cleared = latest(
                ledger.clearedAt(), found, each -> each.cause() == Cause.RECREATED && each.effect() == Effect.MISSING);

        Map<List<Object>, OffsetBreak> all = new LinkedHashMap<>();
        for (OffsetBreak each :
                Stream.concat(ledger.breaks().stream(), found.stream()).toList()) {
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
