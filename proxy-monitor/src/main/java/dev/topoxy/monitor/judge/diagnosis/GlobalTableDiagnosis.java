package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.restore.Restores.LateTables;
import dev.topoxy.monitor.model.restore.Restores.LateTables.Cause;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Finds global tables that are out of date, and names the table whose topic has ended an instance. */
final class GlobalTableDiagnosis {

    private static final String WHY_IT_STOPS =
            "Kafka Streams stops if the topic of a global table no longer has the offset that it reads.";

    private GlobalTableDiagnosis() {}

    static List<Problem> of(Application application) {
        List<LateTables> all = application.restores().lateTables().stream()
                .filter(tables -> tables.cause() != Cause.UNCONFIRMED)
                .toList();
        if (all.isEmpty()) {
            return List.of();
        }
        LateTables first = all.get(0);
        String others = all.size() == 1
                ? ""
                : " The tables of " + HumanReadable.plural(all.size() - 1, "more instance") + " are out of date too.";
        FindingText text = FindingText.of(evidence(first, application.time()) + others)
                .detail(
                        first.lag() == 0
                                ? ""
                                : "At its last fetch, it was " + HumanReadable.plural(first.lag(), "offset")
                                        + " behind.")
                .evidence("Joins and lookups may use outdated rows.")
                .then(advice(first.cause()));
        String title = (first.topics().size() == 1 ? "The global table of " : "The global tables of ")
                + HumanReadable.names(first.topics()) + (first.topics().size() == 1 ? " is" : " are")
                + " falling behind";
        return List.of(Problem.of(Kind.FALLING_BEHIND, "global", title, text, first.since())
                .inTopic(first.topics().get(0)));
    }

    /** Returns why Topoxy cannot tell whether the global tables are complete. */
    static Optional<String> whyUnconfirmed(Application application) {
        return application
                .restores()
                .unconfirmedTables()
                .map(tables -> evidence(tables, application.time())
                        + " If partitions were added after its start, it misses their records: see"
                        + " docs/problems.md#falling_behind.");
    }

    private static String evidence(LateTables tables, Instant now) {
        String lasted = HumanReadable.duration(tables.since(), now);
        return "The global thread of " + tables.instance()
                + switch (tables.cause()) {
                    case SILENT -> " has fetched nothing for " + lasted + ".";
                    case SLOW -> " has been behind for " + lasted + ".";
                    case GROWN ->
                        " does not read the partitions that were added to " + HumanReadable.names(tables.topics())
                                + " after its start.";
                    case UNCONFIRMED ->
                        " was not seen to read the last partition of " + HumanReadable.names(tables.topics()) + ".";
                };
    }

    private static FindingText advice(Cause cause) {
        return cause == Cause.GROWN
                ? FindingText.EMPTY
                        .nextStep("Restart each instance, so that it reads all partitions.")
                        .caution(Caution.GROWN_GLOBAL_TABLE)
                : FindingText.EMPTY.nextStep("A thread dump shows what the GlobalStreamThread is doing. More instances"
                        + " do not help, because each reads the whole table.");
    }

    /** Explains the end of an instance if the topic of a global table has lost the instance's offset just before it. */
    static Problem withCause(Problem problem, Application application) {
        if (problem.kind() != Kind.STOPPED
                && problem.kind() != Kind.INSTANCE_FAILED
                && !(problem.kind() == Kind.NO_PROGRESS && problem.subject().equals(StopDiagnosis.SILENT))) {
            return problem;
        }
        return recreation(application, problem.since())
                .or(() -> missingOffset(application, problem.since()))
                .map(evidence -> FindingText.of("At that time, " + evidence + " " + WHY_IT_STOPS))
                .map(text -> problem.explainedBy(ProblemCause.known(text)))
                .orElse(problem);
    }

    private static Optional<String> recreation(Application application, Instant end) {
        TopicUse use = application.topicUse();
        List<String> recreated = use.topics(TopicUse.Kind.READ_GLOBALLY).stream()
                .filter(topic -> use.size(topic)
                        .flatMap(TopicUse.Size::lastChange)
                        .filter(change -> change.isRecreation() && isJustBefore(change.seen(), end))
                        .isPresent())
                .toList();
        return recreated.isEmpty()
                ? Optional.empty()
                : Optional.of(HumanReadable.names(recreated)
                        + (recreated.size() == 1 ? " was" : " were")
                        + " deleted and created again.");
    }

    /**
     * If a topic is created again while one fetch waits for records, the client fails without asking for the new topic.
     * The error is then the only evidence, and retention causes the same one.
     */
    private static Optional<String> missingOffset(Application application, Instant end) {
        return application.errors().failures().stream()
                .filter(failure -> failure.source().role() == ClientRole.GLOBAL_CONSUMER
                        && failure.error().equals(Errors.OFFSET_OUT_OF_RANGE.name())
                        && isJustBefore(failure.last(), end))
                .findFirst()
                .map(failure -> "the broker returned " + failure.error() + " for " + failure.topic()
                        + ". That topic may have been deleted and created again, or may have lost unread records.");
    }

    /** The end of an instance may be dated by its last heartbeat, which can come before the cause. */
    private static boolean isJustBefore(Instant cause, Instant end) {
        return !DiagnosisTimeouts.RESTART.hasPassed(cause, end) && !DiagnosisTimeouts.HEARTBEAT.hasPassed(end, cause);
    }
}
