package dev.topoxy.app.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.topoxy.app.config.alert.NormalSectionSnippets;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TimeSeries;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.view.Applications;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
 * The fields of a Streams application that the API returns both in the list of applications and in the details of one
 * application.
 *
 * @param team the team whose topics have its records; null unless the proxy is a viewer of all teams
 * @param diagnosedAt when Topoxy ran the periodic diagnosis that produced the status, the problems and the numbers
 * @param whyUnknown why the status is unknown; null for any other status
 * @param monitoringOff true if monitoring is off, so that only the topology and deployments are known
 * @param caughtUpInMs estimated time until the application has caught up; null unless it is behind and catching up
 * @param ignoredProblems the problems that the configuration declares normal
 * @param partitionStates number of partitions in each state; states without partitions are left out
 * @param topologyDescription the state of the topology description; null unless Topoxy knows the application as a
 *     Streams group
 */
public record ApplicationSummary(
        String application,
        @Nullable String team,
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

    /**
     * Returns the status to display. A stopped application without a problem is displayed as "stopped", although its
     * {@code status} field is "unknown".
     */
    public String statusText() {
        return stopped && status.equals("unknown") ? "stopped" : status;
    }

    /** Returns a sentence to display if Topoxy sees only some of the application's instances, or else an empty text. */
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

    /**
     * Explains why the lag is unknown. {@code since} is the last time at which the lag was known, or null if it was
     * never known.
     */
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

        /** Counts the instances. An instance without a live member counts towards the total, but not as seen. */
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
     * @param effect whether this problem is a consequence of the application's most important problem, which is listed
     *     first
     * @param beganEarlier whether Topoxy did not see the problem begin, so that it is older than {@code since}
     * @param ifIntended lines that the user can add to the configuration to declare this problem normal
     */
    public record Finding(
            String kind,
            String severity,
            boolean effect,
            String title,
            String text,
            @JsonInclude(Include.NON_EMPTY) @Nullable String evidence,
            @JsonInclude(Include.NON_EMPTY) @Nullable String nextStep,
            @JsonInclude(Include.NON_EMPTY) @Nullable String caution,
            Instant since,
            @JsonInclude(Include.NON_DEFAULT) boolean beganEarlier,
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
                    problem.evidence(),
                    problem.nextStep(),
                    problem.caution(),
                    // A checkpoint keeps milliseconds, and a restart must not change this time.
                    problem.since().truncatedTo(ChronoUnit.MILLIS),
                    problem.mayHaveBegunAt().isPresent(),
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

    /** The fields that come from the description store. Unlike the others, they can change between two diagnoses. */
    record Description(
            @Nullable Version version,
            @Nullable DescriptionStatus status,
            @Nullable String team) {

        static Description of(GroupCatalog groups, String application) {
            return new Description(
                    groups.current(application)
                            .map(stored ->
                                    new Version(stored.number(), stored.storedAt(), GroupHistory.word(stored.origin())))
                            .orElse(null),
                    groups.group(application).map(DescriptionStatus::of).orElse(null),
                    groups.team(application).orElse(null));
        }

        boolean hasFailed() {
            return status != null && status.failed();
        }

        boolean isShownIn(ApplicationSummary summary) {
            return equals(new Description(summary.version, summary.topologyDescription, summary.team));
        }
    }

    static ApplicationSummary of(Applications cluster, Verdict verdict) {
        return of(cluster, verdict, Description.of(cluster.groups(), verdict.name()));
    }

    static ApplicationSummary of(Applications cluster, Verdict verdict, Description description) {
        Application application = verdict.application();
        Set<String> tasks = application.activeTasks().keySet();
        Set<String> notRunning = new HashSet<>(application.waitingTasks());
        notRunning.addAll(application.restores().tasks());
        long running = tasks.stream().filter(task -> !notRunning.contains(task)).count();
        GroupOffsets offsets = application.offsets();
        return new ApplicationSummary(
                application.name(),
                description.team,
                JsonRecords.word(verdict.status()),
                verdict.diagnosedAt().orElse(null),
                verdict.whyUnknown().orElse(null),
                !cluster.isMonitored(),
                verdict.isStopped(),
                kind(application, description).map(JsonRecords::word).orElse(null),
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
                tasks.isEmpty() || application.hasUnknownTasks() ? null : new TaskCount(running, tasks.size()),
                Instances.of(application),
                application.instances().isPartial(),
                application.discovered().map(Discovered::of).orElse(null),
                verdict.visibility().whyNoMetrics().orElse(null),
                description.version,
                description.status,
                application
                        .history()
                        .map(history -> new TimeSeries(history.lag(), history.interval()).lastHour())
                        .orElse(null));
    }

    /**
     * Returns whether the group is a Streams application or a plain consumer group. Returns empty if the group has no
     * members, no offsets and no sign of Kafka Streams.
     */
    private static Optional<GroupKind> kind(Application application, Description description) {
        return application.membership().kind().or(() -> {
            if (application.hasTracesOfStreams() || description.status != null) {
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
