package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.LagAndRates;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Commit;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.observe.offset.ObservedPartition.Log;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Lag;
import dev.topoxy.monitor.view.Applications;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Part of the API response about an application: one topic that it reads or writes, with the rates and the lag in each
 * partition.
 *
 * @param missing true if the brokers have said that they do not have the topic; otherwise null
 * @param estimates names of the fields whose values are estimates, such as {@code lag}
 * @param partitions the partitions whose lag is known
 */
public record TopicState(
        String topic,
        String kind,
        @Nullable Boolean missing,
        @Nullable Double inPerSecond,
        @Nullable Double outPerSecond,
        @Nullable Double arrivingPerSecond,
        @Nullable Long lag,
        @Nullable Long lagMs,
        @Nullable Long lagPerMinute,
        @JsonInclude(Include.NON_EMPTY) List<String> estimates,
        List<PartitionLag> partitions,
        @JsonInclude(Include.NON_EMPTY) List<UnknownPartition> unknownPartitions) {

    /**
     * The lag and progress of one partition.
     *
     * @param member empty if the partition is not assigned to a member
     * @param estimates names of the fields whose values are estimates or guesses
     */
    public record PartitionLag(
            int partition,
            long lag,
            @Nullable String task,
            String member,
            @JsonInclude(Include.NON_EMPTY) List<String> estimates,
            @JsonUnwrapped Condition condition,
            @JsonUnwrapped Progress progress) {

        static PartitionLag of(Application application, PartitionOffsets offsets) {
            return new PartitionLag(
                    offsets.partition(),
                    offsets.lag().orElseThrow(),
                    application.taskOf(offsets).orElse(null),
                    offsets.member().orElse(""),
                    estimatesOf(offsets),
                    Condition.of(offsets),
                    Progress.of(offsets));
        }

        static PartitionLag of(Application application, Lag reported) {
            return new PartitionLag(
                    reported.partition(),
                    reported.records(),
                    application.taskOf(reported.topic(), reported.partition()).orElse(null),
                    reported.memberId(),
                    List.of("lag"),
                    Condition.NONE,
                    Progress.NONE);
        }
    }

    /**
     * The state of a partition, such as "current". The state is null if only client metrics report the partition.
     *
     * @param whyUnknown why the state or the lag is unknown
     */
    public record Condition(
            @Nullable String state, @Nullable String whyUnknown) {

        static final Condition NONE = new Condition(null, null);

        static Condition of(PartitionOffsets offsets) {
            return new Condition(
                    JsonRecords.word(offsets.state()), offsets.whyUnknown().orElse(null));
        }

        /** Returns whether there is a state other than "current". The command line reads an absent state as empty. */
        public boolean needsMention() {
            return state != null && !state.isEmpty() && !state.equals("current");
        }
    }

    /** The offsets of a partition, and the delays and rates that are derived from them. */
    public record Progress(
            @Nullable Long lagMs,
            @Nullable Long eventDelayMs,
            @Nullable Double inPerSecond,
            @Nullable Double arrivingPerSecond,
            @Nullable Long committed,
            @Nullable Instant committedSince,
            @Nullable Long start,
            @Nullable Long lastStable,
            @Nullable Long end) {

        static final Progress NONE = new Progress(null, null, null, null, null, null, null, null, null);

        static Progress of(PartitionOffsets offsets) {
            Optional<Log> log = offsets.log();
            return new Progress(
                    Numbers.millis(offsets.backlog().map(Backlog::age)),
                    Numbers.millis(offsets.eventDelay()),
                    Numbers.rounded(offsets.consumedPerSecond()),
                    Numbers.rounded(offsets.arrivingPerSecond()),
                    offsets.commit().map(Commit::offset).orElse(null),
                    Numbers.seconds(offsets.commit().map(Commit::since)),
                    log.map(known -> Numbers.boxed(known.start())).orElse(null),
                    log.map(known -> Numbers.boxed(known.lastStable())).orElse(null),
                    offsets.end().orElse(null));
        }
    }

    /** A partition whose lag is unknown, with its last known offsets. */
    public record UnknownPartition(
            int partition,
            String member,
            @JsonInclude(Include.NON_EMPTY) List<String> estimates,
            @JsonUnwrapped Condition condition,
            @Nullable Long committed,
            @Nullable Instant committedSince,
            @Nullable Long end,
            @Nullable Instant endKnownAt,
            @Nullable Instant unknownSince) {

        static UnknownPartition of(PartitionOffsets offsets) {
            return new UnknownPartition(
                    offsets.partition(),
                    offsets.member().orElse(""),
                    estimatesOf(offsets),
                    Condition.of(offsets),
                    offsets.commit().map(Commit::offset).orElse(null),
                    Numbers.seconds(offsets.commit().map(Commit::since)),
                    offsets.end().orElse(null),
                    Numbers.seconds(offsets.log().map(Log::knownAt)),
                    Numbers.seconds(offsets.unknownSince()));
        }
    }

    private static List<String> estimatesOf(PartitionOffsets offsets) {
        List<String> names = new ArrayList<>();
        if (offsets.backlog().isPresent() && offsets.doubts().isLagEstimated()) {
            names.add("lag");
        }
        if (offsets.backlog().isPresent() && offsets.doubts().mayBeOlder()) {
            names.add("lagMs");
        }
        if (offsets.doubts().isMemberGuessed()) {
            names.add("member");
        }
        return names;
    }

    static List<TopicState> all(Applications cluster, Application application, ApplicationTopics known) {
        SortedMap<String, String> kinds = new TreeMap<>();
        application.offsets().outputs().forEach(output -> kinds.put(output.topic(), "output"));
        for (Flow flow : application.metrics().flows()) {
            boolean input = flow.direction() == Direction.CONSUMED || "input".equals(kinds.get(flow.topic()));
            kinds.put(flow.topic(), input ? "input" : "output");
        }
        application.metrics().lags().forEach(lag -> kinds.putIfAbsent(lag.topic(), "input"));
        application.offsets().partitions().forEach(partition -> kinds.put(partition.topic(), "input"));
        kinds.replaceAll((topic, kind) -> application.isInternal(topic) ? "internal" : kind);
        known.writes().forEach(topic -> kinds.putIfAbsent(topic, "output"));
        known.reads().forEach(topic -> kinds.put(topic, "input"));
        known.topics(ApplicationTopics.Role.REPARTITION::equals).forEach(topic -> kinds.put(topic, "internal"));
        Set<String> missing = cluster.missingAmong(kinds.keySet());
        return kinds.entrySet().stream()
                .map(each -> of(application, each.getKey(), each.getValue(), missing.contains(each.getKey())))
                .toList();
    }

    private static TopicState of(Application application, String topic, String kind, boolean isMissing) {
        LagAndRates figures = application.figures(topic::equals);
        List<PartitionLag> partitions = figures.isLagReported()
                ? application.metrics().lags().stream()
                        .filter(lag -> lag.topic().equals(topic))
                        .sorted(Comparator.comparingInt(Lag::partition))
                        .map(lag -> PartitionLag.of(application, lag))
                        .toList()
                : figures.offsets().partitions().stream()
                        .filter(each -> each.lag().isPresent())
                        .map(each -> PartitionLag.of(application, each))
                        .toList();
        return new TopicState(
                topic,
                kind,
                isMissing ? true : null,
                Numbers.rounded(figures.rate(Direction.CONSUMED)),
                Numbers.rounded(figures.rate(Direction.PRODUCED)),
                Numbers.rounded(figures.offsets().arrivingPerSecond()),
                Numbers.boxed(figures.lag()),
                Numbers.millis(figures.offsets().age()),
                Numbers.whole(application.lagPerMinute(topic)),
                estimates(figures, figures, "inPerSecond", "outPerSecond"),
                partitions,
                figures.offsets().partitions().stream()
                        .filter(each -> each.lag().isEmpty())
                        .map(UnknownPartition::of)
                        .toList());
    }

    /**
     * Returns the names of the fields whose values are estimates. The candidates are {@code lag}, {@code lagMs} and the
     * two rates, whose field names are passed as {@code in} and {@code out}.
     */
    static List<String> estimates(LagAndRates ofLag, LagAndRates ofRates, String in, String out) {
        List<String> names = new ArrayList<>();
        if (ofLag.isLagEstimated()) {
            names.add("lag");
        }
        if (ofLag.offsets().mayBeOlder()) {
            names.add("lagMs");
        }
        if (ofRates.isRateEstimated(Direction.CONSUMED)) {
            names.add(in);
        }
        if (ofRates.isRateEstimated(Direction.PRODUCED)) {
            names.add(out);
        }
        return names;
    }
}
