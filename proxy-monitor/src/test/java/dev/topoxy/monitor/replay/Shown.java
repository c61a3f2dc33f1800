package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.recording.Mark.Quantity;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.view.Applications;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * What a proxy shows of the application at one moment.
 *
 * @param status empty if it does not list the application
 * @param whyUnknown the reason that it gives for an unknown status, or for a list without the application
 * @param exported the partitions in its metrics, and whether it knows their lag
 */
record Shown(
        long at,
        ReplayedProxy proxy,
        Optional<Status> status,
        List<Problem> problems,
        Optional<String> whyUnknown,
        Map<TopicPartition, Boolean> exported) {

    static Shown by(ReplayedProxy proxy, String name, long at) {
        Applications applications = proxy.applications();
        Optional<Status> status = applications.find(name).map(Verdict::status);
        return new Shown(
                at,
                proxy,
                status,
                applications.verdictOn(name).problems(),
                status.isPresent() ? applications.verdictOn(name).whyUnknown() : applications.whyIncomplete(),
                applications.verdictOn(name).offsetsHere().partitions().stream()
                        .collect(Collectors.toMap(
                                PartitionOffsets::name, each -> each.backlog().isPresent())));
    }

    /** Returns a number that a proxy shows now, or empty if it does not know it. */
    static OptionalDouble figure(ReplayedProxy proxy, String name, Quantity quantity) {
        Applications applications = proxy.applications();
        return applications
                .find(name)
                .map(Verdict::application)
                .map(application -> switch (quantity) {
                    case LAG -> application.lag().stream().asDoubleStream().findFirst();
                    case RECORDS_IN_PER_SECOND -> application.recordsPerSecond(Direction.CONSUMED);
                    case DROPPED_RECORDS ->
                        application.metrics().tasks().stream()
                                .flatMapToLong(task -> task.dropped().stream())
                                .asDoubleStream()
                                .max();
                    case TASKS -> OptionalDouble.of(application.activeTasks().size());
                    case RUNNING_TASKS ->
                        OptionalDouble.of(application.activeTasks().size()
                                - application.waitingTasks().size());
                    case STOPPED ->
                        OptionalDouble.of(applications.verdictOn(name).isStopped() ? 1 : 0);
                })
                .orElse(OptionalDouble.empty());
    }

    boolean is(Status expected) {
        return status.equals(Optional.of(expected));
    }

    /** Returns the problems that page somebody, the leading one first. */
    List<Problem> alarms() {
        return problems.stream()
                .filter(problem -> problem.kind().severity() == Severity.CRITICAL
                        || problem.kind().severity() == Severity.WARNING)
                .toList();
    }

    /** Returns the status with the kinds of the problems. */
    String outline() {
        return status.map(Plan::word).orElse("no application")
                + (problems.isEmpty()
                        ? ""
                        : " "
                                + problems.stream()
                                        .map(problem -> Plan.word(problem.kind()))
                                        .toList());
    }

    Violation violates(Violation.Type type, String expected) {
        return new Violation(at, type, proxy.name() + " shows " + outline() + ", expected " + expected);
    }

    Violation violates(Violation.Type type, String expected, Problem problem) {
        return violates(type, expected + ". It says: " + sentences(problem));
    }

    static String sentences(Problem problem) {
        return problem.title() + ". " + problem.text();
    }
}
