package dev.topoxy.monitor.model.progress;

import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.OffsetBreak.Effect;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.observe.group.RetentionPeriods;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import dev.topoxy.monitor.observe.offset.RecentReads;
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
 * Computes an application's next {@link PositionHistory} from the latest observations. It checks each partition for
 * skipped or repeated records with {@link OffsetContinuityCheck}, and drops old entries. It also recognizes an
 * application reset, in which the inputs are rewound and the internal topics are recreated.
 */
final class PositionHistoryUpdate {

    private PositionHistoryUpdate() {}

    /**
     * Returns the history after the latest observations.
     *
     * @param offsets the partitions that the group reads
     * @param outdatedAt the consumers may have fetched more than a position says that is not later than this time
     */
    static PositionHistory after(
            PositionHistory positionHistory,
            GroupSituation group,
            GroupOffsets offsets,
            int maxPartitions,
            Instant outdatedAt) {
        Application application = group.application();
        Map<TopicPartition, ObservedPartition> facts = new HashMap<>();
        group.facts().partitions().forEach(each -> facts.put(each.name(), each));
        Map<TopicPartition, RecentReads> reads = new HashMap<>();
        group.facts().trails().forEach(each -> reads.put(each.name(), each));
        Map<String, TopicUse.Size> topics = new HashMap<>();
        application.topicUse().sizes().forEach(each -> topics.put(each.topic(), each));
        Set<TopicPartition> readHere = offsets.partitions().stream()
                .filter(each -> !each.readElsewhere()
                        && !each.doubts().mayBeRetired()
                        && application.discovered().isEmpty())
                .map(PartitionOffsets::name)
                .collect(Collectors.toSet());

        Map<TopicPartition, PartitionPosition> known = new TreeMap<>(PartitionScoped.NAME_ORDER);
        positionHistory.bookmarks().forEach(each -> known.put(each.name(), each));
        Stream.concat(
                        offsets.partitions().stream().map(PartitionOffsets::name),
                        reads.keySet().stream().filter(name -> application.isInternal(name.topic())))
                .takeWhile(any -> known.size() < maxPartitions)
                .forEach(name -> known.computeIfAbsent(name, PartitionPosition::blank));

        List<PartitionPosition> next = new ArrayList<>();
        List<OffsetBreak> found = new ArrayList<>();
        known.forEach((name, last) -> {
            OffsetContinuityCheck continuity = new OffsetContinuityCheck(
                    last,
                    facts.containsKey(name) ? facts.get(name) : ObservedPartition.unknown(name),
                    reads.containsKey(name) ? reads.get(name) : RecentReads.none(name),
                    group);
            continuity.follow(Optional.ofNullable(topics.get(name.topic())), readHere.contains(name)).stream()
                    .filter(each -> !isUndercounted(each, last, outdatedAt))
                    .forEach(found::add);
            PartitionPosition position = continuity.position();
            boolean isUsed = facts.containsKey(name) || topics.containsKey(name.topic());
            Instant expiry = position.reached().at().plus(RetentionPeriods.BEYOND_OFFSETS);
            if (isUsed || expiry.isAfter(application.time())) {
                next.add(position);
            }
        });
        return with(positionHistory, next, found, application);
    }

    /** Returns whether repeated records were only counted up to an outdated position, so that their number is unknown. */
    private static boolean isUndercounted(OffsetBreak found, PartitionPosition last, Instant outdatedAt) {
        return found.cause() == Cause.INTERRUPTED
                && found.to() == last.fetched().offset()
                && !last.fetched().at().isAfter(outdatedAt);
    }

    private static PositionHistory with(
            PositionHistory positionHistory,
            List<PartitionPosition> next,
            List<OffsetBreak> found,
            Application application) {
        Instant rewound = latest(
                positionHistory.rewoundAt(),
                found,
                each -> !application.isInternal(each.topic())
                        && each.cause() != Cause.INTERRUPTED
                        && each.cause() != Cause.RECORDS_DELETED);
        Instant cleared = latest(
                positionHistory.clearedAt(),
                found,
                each -> each.cause() == Cause.RECREATED && each.effect() == Effect.MISSING);

        Map<List<Object>, OffsetBreak> all = new LinkedHashMap<>();
        for (OffsetBreak each :
                Stream.concat(positionHistory.breaks().stream(), found.stream()).toList()) {
            OffsetBreak judged = each.cause() == Cause.COMMIT_LOST
                    ? each.asResetIfAround(cleared)
                    : application.isInternal(each.topic()) ? each.asResetIfAround(rewound) : each;
            all.merge(List.of(judged.name(), judged.cause(), judged.effect()), judged, OffsetBreak::followedBy);
        }
        all.values().removeIf(each -> DiagnosisTimeouts.LOSS_SHOWN.hasPassed(each.at(), application.time()));
        return new PositionHistory(next, List.copyOf(all.values()), rewound, cleared);
    }

    private static Instant latest(Instant known, List<OffsetBreak> found, Predicate<OffsetBreak> condition) {
        return found.stream()
                .filter(condition)
                .map(OffsetBreak::at)
                .reduce(known, (one, other) -> one.isAfter(other) ? one : other);
    }
}
