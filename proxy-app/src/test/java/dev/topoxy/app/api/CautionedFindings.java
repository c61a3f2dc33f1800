package dev.topoxy.app.api;

import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.group.ClassicLayout;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.judge.diagnosis.Diagnosis;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.judge.risk.RiskChecks;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.OffsetBreak;
import dev.topoxy.monitor.model.offset.OffsetBreak.Cause;
import dev.topoxy.monitor.model.offset.OffsetBreak.Effect;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PartitionState;
import dev.topoxy.monitor.model.offset.PartitionTime;
import dev.topoxy.monitor.model.offset.PositionHistory;
import dev.topoxy.monitor.model.restore.Restores;
import dev.topoxy.monitor.model.restore.Restores.LateTables;
import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.observe.offset.RecentReads.Point;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.GroupErrors;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.Offsets;
import dev.topoxy.monitor.testkit.PartitionBuilder;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Runs the real rules on one application for each way in which a problem or risk can get a caution. */
final class CautionedFindings {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant EARLIER = NOW.minusSeconds(200);
    private static final String CHANGELOG = "shop-counts-changelog";
    private static final String REPARTITION = "shop-KSTREAM-REPARTITION-0000000001-repartition";

    private CautionedFindings() {}

    static List<Problem> problems() {
        return Stream.of(
                        broken(CHANGELOG, Cause.TRUNCATED, Effect.MISSING),
                        broken("in", Cause.COMMIT_LOST, Effect.REPEATED),
                        broken("in", Cause.COMMIT_LOST, Effect.SKIPPED),
                        broken("in", Cause.COMMIT_LOST, Effect.SKIPPED).topicUse(TopicUse.NONE),
                        streamTimeAhead(),
                        fetchesWithoutCommits(),
                        failing(Operation.WRITE, "KAFKA_STORAGE_ERROR", ""),
                        failing(Operation.WRITE, "TOPIC_AUTHORIZATION_FAILED", "")
                                .topology(ObservedTopologyState.NONE),
                        failing(Operation.ASSIGNMENT, "INCORRECTLY_PARTITIONED_TOPICS", "Cannot be joined."),
                        failing(
                                Operation.ASSIGNMENT,
                                "INCORRECTLY_PARTITIONED_TOPICS",
                                "Existing topic " + CHANGELOG
                                        + " has different number of partitions: expected 6, found 3"),
                        unequalInputs(),
                        unequalInputs().offsets(GroupOffsets.NONE),
                        grownGlobalTable(),
                        shop().topology(state(
                                Optional.empty(),
                                List.of(
                                        new ClassicLayout.Subscription(List.of("in"), 1, List.of("m1")),
                                        new ClassicLayout.Subscription(List.of("in", "more"), 1, List.of("m2"))))),
                        shop().topology(state(Optional.of(topology("shop-old-changelog")), List.of())),
                        shiftedOntoAnotherStore())
                .map(Application.Builder::build)
                .map(CautionedFindings::problem)
                .toList();
    }

    private static Problem problem(Application application) {
        return Stream.concat(
                        Diagnosis.of(application, true).stream(),
                        Diagnosis.ofShorterChangelogs(application, OffsetBreak::isHarmful).stream())
                .filter(each -> !each.caution().isEmpty())
                .findFirst()
                .orElseThrow(() -> new AssertionError("No caution for " + application));
    }

    static List<Risk> risks() {
        String unused = "shop-KSTREAM-REDUCE-STATE-STORE-0000000001-changelog";
        Map<String, String> oneInSync = Map.of("cleanup.policy", "compact", "min.insync.replicas", "1");
        return List.of(
                risk(Risk.Kind.CHANGELOG_NOT_COMPACTED, CHANGELOG, Map.of("cleanup.policy", "delete"), 3),
                risk(
                        Risk.Kind.CHANGELOG_EXPIRES,
                        CHANGELOG,
                        Map.of("cleanup.policy", "compact,delete", "retention.bytes", "9"),
                        3),
                risk(Risk.Kind.REPARTITION_COMPACTED, REPARTITION, Map.of("cleanup.policy", "compact"), 3),
                risk(Risk.Kind.REPARTITION_EXPIRES, REPARTITION, Map.of("cleanup.policy", "delete"), 3),
                risk(Risk.Kind.TABLE_INPUT_EXPIRES, "rates", Map.of("cleanup.policy", "delete"), 3),
                risk(Risk.Kind.UNREAD_RECORDS_EXPIRE, "in", Map.of("cleanup.policy", "delete"), 3),
                risk(Risk.Kind.MIN_INSYNC_REPLICAS, CHANGELOG, oneInSync, 2),
                risk(Risk.Kind.MIN_INSYNC_REPLICAS, CHANGELOG, oneInSync, 3),
                risk(Risk.Kind.UNUSED_TOPICS, unused, Map.of("cleanup.policy", "compact"), 3));
    }

    private static Risk risk(Risk.Kind kind, String topic, Map<String, String> settings, int replicas) {
        StubbedTopics brokers = new StubbedTopics();
        brokers.configs.put(topic, settings);
        brokers.replicas = replicas;
        brokers.firstRecord = NOW.minus(Duration.ofHours(167));
        return RiskChecks.checkOnce(brokers, List.of(shop().build()), Clocks.wall(() -> NOW)).values().stream()
                .flatMap(report -> report.risks().stream())
                .filter(risk -> risk.kind() == kind)
                .findFirst()
                .orElseThrow(() -> new AssertionError("No " + kind));
    }

    private static Application.Builder shop() {
        return Application.builder("shop", NOW)
                .membership(members(GroupKind.STREAMS))
                .topology(state(Optional.empty(), List.of()))
                .topicUse(topics(
                        List.of(
                                new TopicUse.Use(CHANGELOG, TopicUse.Kind.WRITTEN, NOW),
                                new TopicUse.Use("rates", TopicUse.Kind.READ_GLOBALLY, NOW)),
                        List.of()))
                .offsets(Offsets.group(Offsets.partition("in", 0, 200, 864_000, EARLIER, NOW)));
    }

    private static Membership members(GroupKind kind) {
        Member member = Member.builder("m1", "shop-0-StreamThread-1-consumer", "10.0.0.1", NOW)
                .build();
        return new Membership(
                List.of(member),
                List.of(),
                OptionalInt.of(1),
                Optional.of(Protocol.CLASSIC),
                Optional.of(kind),
                Optional.empty());
    }

    private static Application.Builder shiftedOntoAnotherStore() {
        String name = "shop-KSTREAM-REDUCE-STATE-STORE-000000000%d-changelog";
        return shop().topology(new ObservedTopologyState(
                Optional.of(topology(name.formatted(5), name.formatted(9))),
                EARLIER,
                Optional.of(topology(name.formatted(1), name.formatted(5))),
                Optional.empty(),
                List.of()));
    }

    private static PartialTopology topology(String... changelogs) {
        var subtopology = new PartialTopology.Subtopology(
                "0",
                List.of("in"),
                List.of(),
                List.of(REPARTITION),
                List.of(),
                List.of(changelogs),
                List.of(),
                List.of());
        return new PartialTopology(List.of(subtopology), List.of(changelogs), true, List.of(), List.of(), true);
    }

    private static ObservedTopologyState state(
            Optional<PartialTopology> replaced, List<ClassicLayout.Subscription> subscriptions) {
        return new ObservedTopologyState(
                Optional.of(topology(CHANGELOG)), EARLIER, replaced, Optional.empty(), subscriptions);
    }

    private static TopicUse topics(List<TopicUse.Use> uses, List<TopicUse.Size> sizes) {
        return new TopicUse(uses, sizes, Optional.empty(), Optional.empty());
    }

    private static Application.Builder broken(String topic, Cause cause, Effect effect) {
        OffsetBreak gap = new OffsetBreak(topic, 0, cause, effect, 100, 200, 100, EARLIER, EARLIER);
        return shop().positionHistory(new PositionHistory(List.of(), List.of(gap), Instant.EPOCH, Instant.EPOCH));
    }

    private static PositionHistory reading(PartitionTime time) {
        var position = new PartitionPosition(
                "in",
                0,
                "",
                Instant.EPOCH,
                Point.NONE,
                Point.NONE,
                Instant.EPOCH,
                new Point(900, NOW),
                -1,
                -1,
                -1,
                1,
                Set.of(),
                time,
                OptionalLong.empty());
        return new PositionHistory(List.of(position), List.of(), Instant.EPOCH, Instant.EPOCH);
    }

    private static Application.Builder streamTimeAhead() {
        long future = NOW.plus(Duration.ofDays(365)).toEpochMilli();
        var jump = new PartitionTime.Jump(100, 200, future, EARLIER, true);
        return shop().positionHistory(reading(new PartitionTime(future, EARLIER, Optional.of(jump))));
    }

    private static Application.Builder fetchesWithoutCommits() {
        PartitionOffsets blocked = new PartitionBuilder(new TopicPartition("in", 0), PartitionState.BLOCKED)
                .blockage(Optional.of(new PartitionOffsets.Blockage(200, 1_000, Duration.ofMinutes(3))))
                .build();
        return shop().membership(members(GroupKind.CONSUMER))
                .offsets(Offsets.group(blocked))
                .positionHistory(reading(PartitionTime.UNKNOWN));
    }

    private static Application.Builder failing(Operation operation, String error, String message) {
        var target = new Failure.Target(operation, CHANGELOG, OptionalInt.of(0), "");
        var source = new Failure.Source(ClientRole.PRODUCER, "alice", "shop-0", "10.0.0.1");
        Failure failure = new Failure(target, error, message, source, EARLIER, EARLIER, NOW, 9, false);
        return shop().errors(errors(List.of(failure), Optional.empty()));
    }

    private static GroupErrors errors(List<Failure> failures, Optional<Instant> unassignedSince) {
        return new GroupErrors(
                failures,
                List.of(),
                GroupErrors.NONE.transactions(),
                List.of(),
                Optional.empty(),
                unassignedSince,
                List.of());
    }

    private static Application.Builder grownGlobalTable() {
        LateTables late = new LateTables("shop-0", List.of("rates"), 0, EARLIER, LateTables.Cause.GROWN);
        return shop().restores(new Restores(List.of(), List.of(), Optional.empty(), List.of(late)));
    }

    private static Application.Builder unequalInputs() {
        List<TopicUse.Size> sizes = List.of(
                new TopicUse.Size("in", "", 3, OptionalInt.empty(), NOW, Optional.empty()),
                new TopicUse.Size("more", "", 6, OptionalInt.empty(), NOW, Optional.empty()));
        List<TopicUse.Use> uses = Stream.of("in", "more", REPARTITION)
                .map(topic -> new TopicUse.Use(topic, TopicUse.Kind.SUBSCRIBED, NOW))
                .toList();
        return shop().errors(errors(List.of(), Optional.of(EARLIER))).topicUse(topics(uses, sizes));
    }
}
