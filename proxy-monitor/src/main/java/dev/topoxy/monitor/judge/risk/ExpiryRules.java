package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.ApplicationState;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.LongerRetention;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.discovery.DiscoveredGroup;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.query.LogSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds two risks of expiry: retention may delete records before an application has read them, and the committed
 * offsets of a group without members may expire.
 */
final class ExpiryRules {

    /** The unread records of a partition that will be deleted first. */
    private record Expiring(UnreadRecords unread, long records, Optional<Instant> deadline) {}

    private ExpiryRules() {}

    static void unreadRecords(RiskInspection inspection) {
        UnreadRecords.of(inspection.application()).stream()
                .collect(Collectors.groupingBy(UnreadRecords::topic, TreeMap::new, Collectors.toList()))
                .forEach((topic, unread) -> inTopic(inspection, topic, unread).ifPresent(inspection::found));
    }

    private static Optional<Risk> inTopic(RiskInspection inspection, String topic, List<UnreadRecords> unread) {
        return inspection.settings(topic, Kind.UNREAD_RECORDS_EXPIRE).flatMap(settings -> {
            LongerRetention longer = LongerRetention.than(settings.cleanup());
            return settings.cleanup()
                    .retention()
                    .flatMap(time -> byAge(inspection, topic, unread, time))
                    .map(risk -> risk.fixedBy(longer.anyAge(), topic))
                    .or(() -> bySize(inspection, topic, unread, settings)
                            .map(risk -> risk.fixedBy(longer.anySize(), topic)));
        });
    }

    private static Optional<Risk> byAge(
            RiskInspection inspection, String topic, List<UnreadRecords> unread, Duration retention) {
        Instant now = inspection.application().time();
        var answer = inspection.facts().oldRecords(inspection.application().name());
        Map<TopicPartition, List<RecordAges.OldRecords>> old =
                inspection.need(answer, List.of(topic), Kind.UNREAD_RECORDS_EXPIRE).orElse(List.of()).stream()
                        .collect(Collectors.groupingBy(RecordAges.OldRecords::name));
        Stream<Expiring> expiring = unread.stream()
                .flatMap(waiting -> old.getOrDefault(waiting.partition().name(), List.of()).stream()
                        .filter(each -> each.retention().equals(retention) && waiting.hasRecordsBefore(each.before()))
                        .filter(each -> !waiting.passes(each.before(), Duration.between(now, each.expiry())))
                        .map(each ->
                                new Expiring(waiting, each.before() - waiting.from(), Optional.of(each.expiry()))));
        return first(expiring)
                .map(found ->
                        risk(found, now, "The topic keeps records for " + HumanReadable.duration(retention) + "."));
    }

    private static Optional<Risk> bySize(
            RiskInspection inspection, String topic, List<UnreadRecords> unread, LogSettings settings) {
        if (unread.stream().noneMatch(each -> each.mayOutgrow(settings))) {
            return Optional.empty();
        }
        long limit = settings.cleanup().retentionBytes().orElseThrow();
        Instant now = inspection.application().time();
        return inspection
                .need(inspection.facts().bytesPerOffset(topic), List.of(topic), Kind.UNREAD_RECORDS_EXPIRE)
                .flatMap(bytes -> first(unread.stream()
                        .filter(waiting -> (waiting.end() - waiting.from()) * bytes > limit * UnreadRecords.USED_UP)
                        .filter(waiting -> waiting.partition()
                                .trend()
                                .filter(PartitionOffsets.Trend::shrinks)
                                .isEmpty())
                        .map(waiting -> new Expiring(
                                waiting, waiting.end() - waiting.from(), whenFull(waiting, limit / bytes, now)))))
                .map(found ->
                        risk(found, now, "The topic keeps " + RiskText.bytes((double) limit) + " in each partition."));
    }

    /**
     * Returns when the unread records will reach the size limit of their partition, or empty if the backlog does not
     * grow.
     */
    private static Optional<Instant> whenFull(UnreadRecords unread, double capacity, Instant now) {
        double room = capacity - (unread.end() - unread.from());
        double growth = unread.partition().arrivingPerSecond().orElse(0)
                - unread.partition().consumedPerSecond().orElse(0);
        if (room <= 0) {
            return Optional.of(now);
        }
        return growth > 0 ? Optional.of(now.plusSeconds((int) (room / growth))) : Optional.empty();
    }

    private static Optional<Expiring> first(Stream<Expiring> all) {
        return all.min(Comparator.comparing(each -> each.deadline.orElse(Instant.MAX)));
    }

    private static Risk risk(Expiring first, Instant now, String limit) {
        String when = first.deadline.map(time -> RiskText.within(now, time)).orElse("when more arrive");
        Risk risk = Risk.of(
                Kind.UNREAD_RECORDS_EXPIRE,
                "Unread records of " + first.unread.topic() + " can be deleted " + when,
                FindingText.of(limit + " The first to go are " + HumanReadable.plural(first.records, "record")
                                + " of partition " + first.unread.partition().partition() + ", from offset "
                                + first.unread.from() + ". The application would skip them.")
                        .nextStep("Lift the limit until it has caught up."));
        return first.deadline.map(risk::by).orElse(risk);
    }

    /**
     * Returns whether a group is empty and has committed offsets, which will therefore expire. The offsets of share
     * groups never expire.
     */
    static boolean isEmptyWithOffsets(Application application) {
        return application.membership().members().isEmpty()
                && !application.offsets().isShareGroup()
                && ApplicationState.of(application) != ApplicationState.CUT_OFF
                && (application.discovered().isPresent()
                        || (application.observed().isComplete()
                                && !application.offsets().runsElsewhere()))
                && application.offsets().partitions().stream()
                        .flatMap(each -> each.commit().stream())
                        .anyMatch(commit -> commit.offset() >= 0);
    }

    static void offsets(RiskInspection inspection) {
        Application application = inspection.application();
        if (!isEmptyWithOffsets(application)) {
            return;
        }
        Instant now = application.time();
        Optional<Instant> stopped = stoppedAt(application);
        Duration empty = Duration.between(stopped.orElse(now), now);
        boolean mayRestart = stopped.isPresent() && !DiagnosisTimeouts.RESTART.isOverAfter(empty);
        BrokerAnswer<Duration> fact = inspection.facts().offsetsRetention();
        (mayRestart ? fact.value() : inspection.need(fact, Kind.OFFSETS_EXPIRE))
                // Normally wait to see whether the application is only restarting. If the retention is very short,
                // there is no time for that.
                .filter(retention -> !mayRestart || empty.multipliedBy(4).compareTo(retention) >= 0)
                .map(retention -> offsetsExpire(inspection, retention, stopped))
                .ifPresent(inspection::found);
    }

    /** Returns when the last member left, if that was seen. */
    private static Optional<Instant> stoppedAt(Application application) {
        return Stream.of(
                        application.discovered().flatMap(DiscoveredGroup::lastRunning),
                        application.membership().rebalances().stream()
                                .findFirst()
                                .map(Rebalance::time),
                        application.offsets().lastCommit())
                .flatMap(Optional::stream)
                .max(Comparator.naturalOrder());
    }

    /** Returns an upper bound for the time of the last commit in the partition whose commit is oldest. */
    private static Instant oldestCommit(Application application, Instant emptySince) {
        return application.offsets().partitions().stream()
                .flatMap(each -> each.commit().stream())
                .map(commit -> commit.repeatedAt().orElse(commit.since()))
                .reduce(emptySince, BinaryOperator.minBy(Comparator.naturalOrder()));
    }

    private static Risk offsetsExpire(RiskInspection inspection, Duration retention, Optional<Instant> stopped) {
        Application application = inspection.application();
        Instant emptySince = stopped.or(() -> application.discovered().flatMap(DiscoveredGroup::emptySince))
                .orElse(application.time());
        // A classic group keeps all offsets for the whole retention after it has become empty.
        boolean goesByCommits = inspection.hasStreamsProtocol();
        Instant deadline = (goesByCommits ? oldestCommit(application, emptySince) : emptySince).plus(retention);
        String title = "The committed offsets expire " + RiskText.within(application.time(), deadline);
        FindingText text = FindingText.of("The brokers keep the offsets of a group without members for "
                        + HumanReadable.duration(retention)
                        + (goesByCommits
                                ? " after the last commit in each partition. That may be earlier than Topoxy has seen."
                                : " at most.")
                        + (stopped.isEmpty()
                                ? " Topoxy has not seen when this one stopped, so much of that time may be over."
                                : ""))
                .evidence(
                        "After that, the application starts where auto.offset.reset says. By default, it processes all input again,"
                                + " on top of the state that it has kept.")
                .nextStep(
                        "Start it in time, raise offsets.retention.minutes on the brokers, or" + " save the offsets.");
        Risk risk = Risk.of(Kind.OFFSETS_EXPIRE, title, text).by(deadline);
        // The tool for streams groups leaves out repartition topics, whose records the stores would then get twice.
        if (goesByCommits
                && application.offsets().partitions().stream().anyMatch(each -> application.isInternal(each.topic()))) {
            return risk.adding(FindingText.EMPTY.nextStep(
                    "To include those of its repartition topics, see docs/risks.md#offsets_expire."));
        }
        return risk.adding(FindingText.EMPTY.nextStep("The command only prints them."))
                .withCommand(
                        goesByCommits ? ShellCommand.SHOW_STREAMS_OFFSETS : ShellCommand.SHOW_OFFSETS,
                        application.name());
    }
}
