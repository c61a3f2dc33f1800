package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.group.Member;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory.Run;
import dev.topoxy.monitor.model.restore.ChangelogReader.Owner;
import dev.topoxy.monitor.model.restore.GlobalRead;
import dev.topoxy.monitor.model.restore.Restores.LateTables;
import dev.topoxy.monitor.model.restore.Restores.LateTables.Cause;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Finds the running instances whose global thread has stopped fetching, misses the new partitions of a topic, or falls
 * further and further behind. Their joins use outdated rows. {@link RestoreAssessment} covers the time before an instance
 * joins its group.
 */
final class GlobalTableAssessment {

    private GlobalTableAssessment() {}

    static List<LateTables> of(Application application, List<GlobalRead> reads) {
        return reads.stream().collect(Collectors.groupingBy(GlobalRead::owner)).entrySet().stream()
                .filter(each -> RestoreAssessment.mayBelongTo(application, each.getKey()))
                .flatMap(each -> ofInstance(application, each.getKey(), each.getValue()).stream())
                .sorted(Comparator.comparing(LateTables::instance))
                .toList();
    }

    private static Optional<LateTables> ofInstance(Application application, Owner owner, List<GlobalRead> reads) {
        Optional<Member> oldest = application.membership().members().stream()
                .filter(member -> RestoreAssessment.isOfProcess(member, owner)
                        && application.stateOf(member).isAlive())
                .min(Comparator.comparing(member -> start(application, member)));
        if (oldest.isEmpty()) {
            return Optional.empty();
        }
        String instance = oldest.get().instance();
        Instant joined = start(application, oldest.get());
        Instant fetchedAt =
                Collections.max(reads.stream().map(GlobalRead::fetchedAt).toList());
        // Reads that ended well before the join are those of an earlier run, which may have had other tables.
        if (DiagnosisTimeouts.RESTART.hasPassed(fetchedAt, joined) || !hasLasted(application, joined)) {
            return Optional.empty();
        }
        Collection<GlobalRead> latest = reads.stream()
                .collect(Collectors.toMap(
                        GlobalRead::name,
                        read -> read,
                        BinaryOperator.maxBy(Comparator.comparing(GlobalRead::movedAt))))
                .values();
        if (hasLasted(application, fetchedAt)) {
            return Optional.of(tables(instance, latest, fetchedAt, Cause.SILENT));
        }
        Map<String, Integer> highestRead =
                reads.stream().collect(Collectors.toMap(GlobalRead::topic, GlobalRead::partition, Math::max));
        return ofGrownTopics(application, instance, joined, highestRead)
                .or(() -> ofSlowThread(application, instance, latest))
                .or(() -> ofUnconfirmedTopics(application, instance, joined, highestRead));
    }

    /**
     * A global thread only looks up the partitions of its topics when it starts. That it is not seen to fetch a partition
     * proves nothing alone, because a fetch session leaves out idle ones. So the topic must have grown since the join.
     */
    private static Optional<LateTables> ofGrownTopics(
            Application application, String instance, Instant joined, Map<String, Integer> highestRead) {
        SortedMap<String, Instant> grown = new TreeMap<>();
        highestRead.forEach((topic, highest) -> application
                .topicUse()
                .size(topic)
                .flatMap(TopicUse.Size::lastChange)
                .filter(change -> !change.isRecreation() && highest < change.partitionsBefore())
                .filter(change -> change.seen().isAfter(joined) && hasLasted(application, change.seen()))
                .ifPresent(change -> grown.put(topic, change.seen())));
        return grown.values().stream()
                .min(Comparator.naturalOrder())
                .map(since -> new LateTables(instance, List.copyOf(grown.keySet()), 0, since, Cause.GROWN));
    }

    /** A topic may also have grown while no running proxy knew it. Only a fetch of its last partition rules that out. */
    private static Optional<LateTables> ofUnconfirmedTopics(
            Application application, String instance, Instant joined, Map<String, Integer> highestRead) {
        List<String> topics = application.topicUse().sizes().stream()
                .filter(size -> highestRead.getOrDefault(size.topic(), size.partitions()) < size.partitions() - 1)
                .map(TopicUse.Size::topic)
                .toList();
        return topics.isEmpty()
                ? Optional.empty()
                : Optional.of(new LateTables(instance, topics, 0, joined, Cause.UNCONFIRMED));
    }

    private static Optional<LateTables> ofSlowThread(
            Application application, String instance, Collection<GlobalRead> latest) {
        List<GlobalRead> behind = latest.stream()
                .filter(read -> read.behindSince()
                        .filter(since -> hasLasted(application, since))
                        .isPresent())
                .toList();
        return behind.stream()
                .flatMap(read -> read.behindSince().stream())
                .min(Comparator.naturalOrder())
                .map(since -> tables(instance, behind, since, Cause.SLOW));
    }

    private static Instant start(Application application, Member member) {
        return RestoreAssessment.runOf(application, member).map(Run::start).orElse(Instant.EPOCH);
    }

    private static boolean hasLasted(Application application, Instant since) {
        Duration allowed = application.declaredLimits().maxDelay().orElse(Duration.ZERO);
        return application.observed().since(since).compareTo(DiagnosisTimeouts.BLOCKED.orLonger(allowed)) >= 0;
    }

    private static LateTables tables(String instance, Collection<GlobalRead> reads, Instant since, Cause cause) {
        List<String> topics =
                reads.stream().map(GlobalRead::topic).distinct().sorted().toList();
        return new LateTables(
                instance, topics, reads.stream().mapToLong(GlobalRead::lag).sum(), since, cause);
    }
}
