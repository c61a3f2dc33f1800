package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.topoxy.app.config.NormalSectionSnippets;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.monitor.Applications;
import dev.topoxy.monitor.Verdict;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TimeSeries;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The properties of an application that both lists and details show.
 *
 * @param diagnosedAt time of the diagnosis that the status, the problems and the figures come from
 * @param whyUnknown present if the status is unknown
 * @param monitoringOff whether only its topology and deployments are known
 * @param caughtUpInMs present while it is behind and catches up
 * @param ignoredProblems those that the configuration declares normal
 * @param partitionStates number of partitions in each state that occurs
 * @param topologyDescription null unless the coordinator knows it as a Streams group
 */
public record ApplicationSummary(
        String application,
        String status,
        @Nullable Instant diagnosedAt,
        @Nullable String whyUnknown,
        @JsonInclude(Include.NON_DEFAULT) boolean monitoringOff,
        @JsonInclude(Include.NON_DEFAULT) boolean stopped,
        @Nullable String kind,
        @Nullable String protocol,
        List<Finding> problems,
        @JsonInclude(Include.NON_EMPTY) List<Finding> ignoredProblems,
        List<RiskEntry> risks,
        @JsonInclude(Include.NON_EMPTY) List<RiskEntry> ignoredRisks,
        @Nullable Double recordsInPerSecond,
        @Nullable Double recordsOutPerSecond,
        @Nullable Long lag,
        @Nullable Long lagOverdue,
        @Nullable Long lagMs,
        @Nullable Long eventDelayMs,
        @Nullable UnknownLag lagUnknown,
        @JsonInclude(Include.NON_EMPTY) List<String> estimates,
        @Nullable Long oldestRecordMs,
        @Nullable Long lagPerMinute,
        @Nullable Long caughtUpInMs,
        @JsonInclude(Include.NON_EMPTY) Map<String, Integer> partitionStates,
        @Nullable TaskCount tasks,
        Instances instances,
        boolean partial,
        @Nullable Discovered discovered,
        @Nullable String noMetrics,
        @Nullable Version version,
        @Nullable DescriptionStatus topologyDescription,
        @Nullable List<@Nullable Long> lagHistory) {

    /** Returns the status for people. That of a stopped application without a problem is "unknown" for programs. */
    public String statusText() {
        return stopped && status.equals("unknown") ? "stopped" : status;
    }

    /** Returns a sentence for people if the tasks and threads of some instances are missing, or else an empty text. */
    public String partialText() {
        if (!partial) {
            return "";
        }
        return instances.total == null
                ? "Topoxy sees only some instances."
                : "Topoxy sees " + instances.seen + " of " + instances.total + " instances.";
    }

    /** The number of active tasks. */
    public record TaskCount(long running, int total) {}

    /** Since when the lag has been unknown, if it was ever known, and how to get it. */
    public record UnknownLag(@Nullable Instant since, String reason) {

        static @Nullable UnknownLag of(GroupOffsets offsets) {
            return (offsets.partitions().isEmpty() && !offsets.incomplete())
                            || offsets.lag().isPresent()
                    ? null
                    : new UnknownLag(
                            Numbers.seconds(offsets.unknownSince()),
                            offsets.whyUnknown().orElse("Topoxy waits for the offsets of some partitions."));
        }
    }

    record Instances(int seen, @Nullable Integer total) {

        /** Counts silent instances in the total only. */
        static Instances of(Application application) {
            int seen = application.instances().countAlive();
            int listed = application.instances().count();
            OptionalInt described = application.membership().processes();
            return seen < listed
                    ? new Instances(seen, Math.max(listed, described.orElse(0)))
                    : new Instances(seen, Numbers.boxed(described));
        }
    }

    public record Version(
            int number, Instant storedAt, @Nullable String origin) {}

    /**
     * A problem of the application.
     *
     * @param effect whether it follows from the leading problem, which is the first
     * @param ifIntended lines of the configuration that declare it normal
     */
    public record Finding(
            String kind,
            String severity,
            boolean effect,
            String title,
            String text,
            Instant since,
            @Nullable String topic,
            @Nullable Integer partition,
            @Nullable Long offset,
            @Nullable String task,
            @Nullable String member,
            @Nullable String command,
            @Nullable String ifIntended,
            @JsonInclude(Include.NON_EMPTY) List<String> affects) {

        static List<Finding> all(List<Problem> problems, Function<Problem, Optional<String>> ifIntended) {
            return problems.stream()
                    .map(problem -> of(
                            problem, problem.kind().isEffectOf(problems.get(0).kind()), ifIntended))
                    .toList();
        }

        private static Finding of(Problem problem, boolean effect, Function<Problem, Optional<String>> ifIntended) {
            return new Finding(
                    JsonRecords.word(problem.kind()),
                    JsonRecords.word(problem.kind().severity()),
                    effect,
                    problem.title(),
                    problem.text(),
                    problem.since(),
                    problem.topic().orElse(null),
                    Numbers.boxed(problem.partition()),
                    problem.offset().isPresent() ? problem.offset().getAsLong() : null,
                    problem.task().orElse(null),
                    problem.member().orElse(null),
                    problem.command().orElse(null),
                    effect ? null : ifIntended.apply(problem).orElse(null),
                    problem.affects());
        }
    }

    static ApplicationSummary of(Applications cluster, Verdict verdict) {
        Application application = verdict.application();
        Set<String> tasks = application.activeTasks().keySet();
        Set<String> notRunning = new HashSet<>(application.waitingTasks());
        notRunning.addAll(application.restores().tasks());
        long running = tasks.stream().filter(task -> !notRunning.contains(task)).count();
        GroupOffsets offsets = application.offsets();
        return new ApplicationSummary(
                application.name(),
                JsonRecords.word(verdict.status()),
                verdict.diagnosedAt().orElse(null),
                verdict.whyUnknown().orElse(null),
                !cluster.isMonitored(),
                verdict.isStopped(),
                kind(cluster, application).map(JsonRecords::word).orElse(null),
                application.membership().protocol().map(JsonRecords::word).orElse(null),
                Finding.all(
                        verdict.problems(),
                        problem -> NormalSectionSnippets.of(
                                cluster.groups().cluster(),
                                application,
                                problem,
                                verdict.findings().inputRetention())),
                Finding.all(verdict.findings().ignored(), any -> Optional.empty()),
                verdict.risks().risks().stream()
                        .map(risk -> RiskEntry.of(
                                risk, NormalSectionSnippets.of(cluster.groups().cluster(), application, risk)))
                        .toList(),
                verdict.ignoredRisks().stream().map(RiskEntry::of).toList(),
                Numbers.rounded(application.recordsPerSecond(Direction.CONSUMED)),
                Numbers.rounded(application.recordsPerSecond(Direction.PRODUCED)),
                Numbers.boxed(application.lag()),
                Numbers.boxed(offsets.overdue()),
                Numbers.millis(offsets.age()),
                Numbers.millis(offsets.eventDelay()),
                UnknownLag.of(offsets),
                TopicState.estimates(
                        application.figures(topic -> true),
                        application.figures(topic -> !application.isInternal(topic)),
                        "recordsInPerSecond",
                        "recordsOutPerSecond"),
                Numbers.whole(application.oldestRecord()),
                Numbers.whole(application.lagPerMinute()),
                Numbers.millis(offsets.timeToCatchUp()),
                countByState(offsets),
                tasks.isEmpty() ? null : new TaskCount(running, tasks.size()),
                Instances.of(application),
                application.instances().isPartial(),
                application.discovered().map(Discovered::of).orElse(null),
                verdict.visibility().whyNoMetrics().orElse(null),
                cluster.groups()
                        .current(application.name())
                        .map(stored ->
                                new Version(stored.number(), stored.storedAt(), GroupHistory.word(stored.origin())))
                        .orElse(null),
                cluster.groups()
                        .group(application.name())
                        .map(DescriptionStatus::of)
                        .orElse(null),
                application
                        .history()
                        .map(history -> new TimeSeries(history.lag(), history.interval()).lastHour())
                        .orElse(null));
    }

    /** Returns empty if an application has neither members nor offsets nor any trace of Kafka Streams. */
    private static Optional<GroupKind> kind(Applications cluster, Application application) {
        return application.membership().kind().or(() -> {
            if (application.hasTracesOfStreams()
                    || cluster.groups().group(application.name()).isPresent()) {
                return Optional.of(GroupKind.STREAMS);
            }
            return application.offsets().partitions().isEmpty() ? Optional.empty() : Optional.of(GroupKind.CONSUMER);
        });
    }

    private static Map<String, Integer> countByState(GroupOffsets offsets) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        offsets.byState().forEach((state, partitions) -> counts.put(JsonRecords.word(state), partitions.size()));
        return counts;
    }
}
