package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the reasons why a Streams group gets no tasks, such as a missing source topic. With the streams protocol, such
 * a reason is a status in the heartbeat response. With the classic protocol, it is an error code in the assignment. If
 * the broker's message has an unexpected wording, the problem quotes that message.
 */
record AssignmentStatusDiagnosis(Application application, Failure status) {

    private static final Pattern MISSING =
            Pattern.compile("Source topics (.+?)(?: and \\d+ additional topics)? are missing");
    private static final Pattern UNAUTHORIZED = Pattern.compile("Unauthorized to CREATE on topics (.+?)\\.?$");
    private static final Pattern COUNTS =
            Pattern.compile("topic (\\S+) has different number of partitions: expected (\\d{1,9}), found (\\d{1,9})");

    private static final FindingText MISSING_INPUT = FindingText.of("No task runs while an input is missing.")
            .nextStep("Create it or correct its name, and restart the application if it has stopped.");

    /**
     * Returns the problem for a failure of the operation {@code ASSIGNMENT}, or empty if the failure is not a problem.
     */
    static Optional<Problem> of(Application application, Failure status) {
        return status.succeededSince()
                ? Optional.empty()
                : new AssignmentStatusDiagnosis(application, status).problem();
    }

    /** Returns whether a status says that the application may not create its internal topics. */
    static boolean deniesCreation(Failure status) {
        return UNAUTHORIZED.matcher(status.message()).find();
    }

    private Optional<Problem> problem() {
        return switch (status.error()) {
            case "MISSING_SOURCE_TOPICS" -> missingSource();
            case "INCORRECTLY_PARTITIONED_TOPICS" -> Optional.of(wrongPartitions());
            case "MISSING_INTERNAL_TOPICS" -> missingInternal();
            case "ASSIGNMENT_FAILED" ->
                Optional.of(problem(
                        Kind.INSTANCE_FAILED,
                        "The tasks could not be assigned",
                        FindingText.of("The instance that leads the group has failed to compute an assignment.")
                                .nextStep("Its log has the exception.")));
            case "SHUTDOWN_APPLICATION" ->
                Optional.of(problem(
                        Kind.INSTANCE_FAILED,
                        "An instance has shut down the whole application",
                        FindingText.of("Its uncaught exception handler chose SHUTDOWN_APPLICATION.")
                                .nextStep("Find the exception in its log, stop all instances, and start them again.")
                                .evidence(ErrorText.quoted(status.message()))));
            default -> Optional.empty();
        };
    }

    private Optional<Problem> missingSource() {
        // With the classic protocol, the status has no message, and the members stop at once. So there is no reason to
        // wait.
        boolean classic = status.message().isEmpty();
        if (!classic && !DiagnosisTimeouts.ATTEMPT.hasPassed(status.since(), application.observed())) {
            return Optional.empty();
        }
        Matcher named = MISSING.matcher(status.message());
        List<String> topics = named.find() ? List.of(named.group(1).split(", ")) : unknownInputs();
        if (topics.isEmpty()) {
            return Optional.of(problem(
                    Kind.TOPIC_MISSING,
                    "An input topic does not exist",
                    MISSING_INPUT.evidence(ErrorText.quoted(status.message()))));
        }
        return Optional.of(missing(topics, status.first()));
    }

    /** Returns the problem of the inputs that the brokers have reported as unknown, if there are any. */
    static Optional<Problem> ofUnknownInputs(Application application, Instant since) {
        List<String> topics = external(application, reportedUnknown(application));
        return topics.isEmpty() ? Optional.empty() : Optional.of(missing(topics, since));
    }

    private static Problem missing(List<String> topics, Instant since) {
        String title = topics.size() == 1
                ? "Input topic " + topics.get(0) + " does not exist"
                : "Input topics " + HumanReadable.names(topics) + " do not exist";
        return Problem.of(Kind.TOPIC_MISSING, topics.get(0), title, MISSING_INPUT, since)
                .inTopic(topics.get(0));
    }

    private static List<String> reportedUnknown(Application application) {
        return application.errors().failures().stream()
                .filter(failure -> failure.lacksInput() && ErrorState.of(application, failure) != ErrorState.OVER)
                .map(Failure::topic)
                .toList();
    }

    /**
     * Returns the input topics that the brokers have reported as unknown. If no such error was seen, returns the
     * subscribed topics whose metadata the brokers have never returned.
     */
    private List<String> unknownInputs() {
        List<String> unknown = reportedUnknown(application);
        TopicUse use = application.topicUse();
        List<String> candidates = unknown.isEmpty() && !use.sizes().isEmpty()
                ? use.topics(TopicUse.Kind.SUBSCRIBED).stream()
                        .filter(topic -> use.size(topic).isEmpty())
                        .toList()
                : unknown;
        return external(application, candidates);
    }

    private static List<String> external(Application application, List<String> topics) {
        return topics.stream()
                .filter(topic -> !application.isInternal(topic))
                .distinct()
                .sorted()
                .toList();
    }

    private Problem wrongPartitions() {
        Matcher counts = COUNTS.matcher(status.message());
        if (counts.find()) {
            return PartitionCountDiagnosis.wrongSize(
                    application,
                    counts.group(1),
                    Integer.parseInt(counts.group(3)),
                    List.of(Integer.parseInt(counts.group(2))),
                    status.first());
        }
        return problem(
                Kind.PARTITION_MISMATCH,
                "Topics have different numbers of partitions",
                PartitionCountDiagnosis.joinAdvice(application).evidence(ErrorText.quoted(status.message())));
    }

    private Optional<Problem> missingInternal() {
        Matcher denied = UNAUTHORIZED.matcher(status.message());
        if (denied.find()) {
            List<String> topics = List.of(denied.group(1).split(", "));
            BrokerUser user = new BrokerUser(status.source().user());
            Problem problem = problem(
                    Kind.ACCESS_DENIED,
                    user.subject() + " may not create " + (topics.size() == 1 ? "topic " : "topics ")
                            + HumanReadable.names(topics),
                    FindingText.of("No task runs until the internal topics exist.")
                            .nextStep("Allow the application to create, read and write them."));
            return Optional.of(problem.inTopic(topics.get(0)));
        }
        // Every new application has this status for a moment, while its internal topics are being created.
        boolean failed = status.message().contains("Creation failed");
        if (!(failed ? DiagnosisTimeouts.TRANSIENT : DiagnosisTimeouts.OUTAGE)
                .hasPassed(status.since(), status.last())) {
            return Optional.empty();
        }
        return Optional.of(problem(
                Kind.REQUEST_REJECTED,
                "The brokers do not create the internal topics",
                FindingText.of("No task runs until they exist.")
                        .nextStep("Check that `replication.factor` and the `topic.*` settings fit the cluster.")
                        .evidence(ErrorText.quoted(status.message()))));
    }

    private Problem problem(Kind kind, String title, FindingText text) {
        return Problem.of(kind, status.error(), title, text, status.first());
    }
}
