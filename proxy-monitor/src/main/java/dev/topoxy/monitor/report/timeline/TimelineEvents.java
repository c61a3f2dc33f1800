package dev.topoxy.monitor.report.timeline;

import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.ErrorState;
import dev.topoxy.monitor.judge.diagnosis.OpenProblem;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.judge.diagnosis.Problem.Severity;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.observe.traffic.Failure;
import dev.topoxy.monitor.observe.traffic.Operation;
import dev.topoxy.monitor.observe.traffic.Transactions.Abort;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Account;
import dev.topoxy.monitor.report.timeline.TimelineEvent.Category;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts the rebalances, errors, aborted transactions and problems of an application into timeline
 * events with a text for the user. All proxies that exchange their observations derive the same events from them.
 */
final class TimelineEvents {

    private TimelineEvents() {}

    /** Returns the events for a recent downtime, jumps of offsets, rebalances, errors and aborted transactions. */
    static List<TimelineEvent> of(Application application) {
        Instant first = application.time().minus(Timeline.LENGTH);
        return Stream.of(
                        application.downtime().map(DowntimeEvents::of).stream(),
                        OffsetBreakEvents.of(application).stream(),
                        application.membership().rebalances().stream()
                                .filter(rebalance -> rebalance.time().isAfter(first))
                                .map(rebalance -> of(application, rebalance)),
                        application.errors().failures().stream()
                                .filter(failure -> matters(application, failure))
                                .map(failure -> of(application, failure)),
                        application.errors().transactions().aborts().stream().map(abort -> of(application, abort)))
                .flatMap(events -> events)
                .toList();
    }

    /**
     * Returns whether an error becomes an event. An error that clients have recovered from does not. An event that was
     * already recorded stays in the timeline.
     */
    private static boolean matters(Application application, Failure failure) {
        ErrorState state = ErrorState.of(application, failure);
        return state == ErrorState.RETRIED || state == ErrorState.HARMFUL;
    }

    /**
     * Returns the event for an error. It omits the broker's message and the ids in the request, which may name other
     * applications.
     */
    private static TimelineEvent of(Application application, Failure failure) {
        String instance = application.instances().nameOf(failure.source().instance());
        OptionalInt partition = failure.target().partition();
        String place = failure.topic().isEmpty()
                ? ""
                : " (" + failure.topic() + (partition.isPresent() ? ", partition " + partition.getAsInt() : "") + ")";
        String text = instance + " tried to " + attempt(failure.operation()) + place + ".";
        return new TimelineEvent(
                        Category.ERROR,
                        failure.error(),
                        failure.operation() + " " + failure.topic(),
                        failure.first(),
                        failure.last(),
                        Optional.empty(),
                        (int) Math.min(failure.count(), Integer.MAX_VALUE),
                        List.of(instance),
                        Account.of(Severity.WARNING, "The broker returned " + failure.error() + ".", text))
                .foundAt(failure.last(), List.of());
    }

    private static String attempt(Operation operation) {
        return switch (operation) {
            case LOGIN -> "log in";
            case FIND_GROUP, JOIN -> "take part in its group";
            case ASSIGNMENT -> "get tasks";
            case DESCRIBE -> "describe a topic";
            case CREATE -> "create a topic";
            case LIST_OFFSETS, FETCH_OFFSETS -> "look up offsets";
            case READ -> "read";
            case WRITE -> "write";
            case PURGE -> "delete processed records";
            case COMMIT -> "commit";
            case FIND_TRANSACTION, INIT_PRODUCER -> "start a producer";
            case EXTEND_TRANSACTION -> "add to a transaction";
            case END_TRANSACTION -> "end a transaction";
            case OTHER -> "send a request";
        };
    }

    private static TimelineEvent of(Application application, Abort abort) {
        String instance = application.instances().nameOf(abort.instance());
        String title = abort.timedOut()
                ? "A transaction of " + instance + " timed out."
                : instance + " aborted a transaction.";
        String subject = abort.timedOut() ? "timeout" : "abort";
        return once(
                Category.ERROR, "", subject, abort.time(), List.of(instance), Account.of(Severity.WARNING, title, ""));
    }

    private static TimelineEvent of(Application application, Rebalance rebalance) {
        Category type = switch (rebalance.cause()) {
            case JOINED -> Category.JOINED;
            case LEFT -> Category.LEFT;
            case TIMED_OUT -> Category.TIMED_OUT;
            case ASSIGNMENT -> Category.REBALANCE;
        };
        RebalanceTrigger trigger = rebalance.trigger();
        boolean isFault = type == Category.TIMED_OUT || trigger == RebalanceTrigger.POLL_TIMEOUT;
        String kind = trigger == RebalanceTrigger.UNKNOWN || trigger == RebalanceTrigger.STARTED ? "" : trigger.name();
        Severity severity = isFault ? Severity.WARNING : Severity.INFO;
        Account account = Account.of(severity, application.describe(rebalance), interruption(application, rebalance));
        // More instances may take part, and the tasks may resume, after the first entry has been written.
        // The instances are counted, because their names get longer once two of them share an address.
        Stream<String> instances =
                IntStream.range(0, rebalance.instances().size()).mapToObj(i -> "instance " + i);
        Stream<String> resumed = isOver(rebalance)
                ? rebalance.interruptions().stream().map(each -> "resumed after " + each.reason())
                : Stream.empty();
        return once(type, kind, "", rebalance.time(), rebalance.instances(), account)
                .foundAt(application.time(), Facts.of(Stream.concat(instances, resumed)));
    }

    private static boolean isOver(Rebalance rebalance) {
        return rebalance.interruptions().stream().allMatch(each -> each.to().isPresent());
    }

    private static String interruption(Application application, Rebalance rebalance) {
        if (rebalance.followsUnseenRemoval()) {
            return "Topoxy did not see the broker remove it, so it is unknown for how long its work stood still.";
        }
        if (rebalance.tasksMoved() == 0) {
            return "";
        }
        String work = HumanReadable.plural(
                rebalance.tasksMoved(), application.membership().isPlainConsumer() ? "partition" : "task");
        return rebalance.interruptions().stream()
                .flatMap(each -> each.to().map(to -> Duration.between(each.from(), to)).stream())
                .max(Comparator.naturalOrder())
                .filter(longest -> isOver(rebalance))
                .map(longest -> work + " stood still for up to " + HumanReadable.duration(longest) + ".")
                .orElse(work + " stopped.");
    }

    static TimelineEvent once(
            Category type, String kind, String subject, Instant time, List<String> instances, Account account) {
        return new TimelineEvent(type, kind, subject, time, time, Optional.empty(), 1, instances, account);
    }

    /** Returns an event for each problem that is reported now. The most important problem must be first in the list. */
    static List<TimelineEvent> open(List<OpenProblem> problems) {
        return problems.stream()
                .map(open -> {
                    Problem problem = open.problem();
                    boolean effect =
                            problem.kind().isEffectOf(problems.get(0).problem().kind());
                    return of(problem, effect, open.lastedUntil()).foundAt(open.foundAt(), Facts.of(problem));
                })
                .toList();
    }

    static TimelineEvent of(Problem problem, boolean effect, Instant now) {
        Kind kind = problem.kind();
        Category type = kind == Kind.DEPLOYMENT_WAITING || kind == Kind.DEPLOYMENT_REFUSED
                ? Category.DEPLOYMENT
                : Category.PROBLEM;
        String title = problem.timelessTitle();
        String text = problem.text() + (problem.mayHaveBegunAt().isPresent() ? " Topoxy did not see it begin." : "");
        Account account = new Account(kind.severity(), effect, title, text, problem.command(), problem.mentions());
        return new TimelineEvent(
                type, kind.name(), problem.subject(), problem.since(), now, Optional.empty(), 1, List.of(), account);
    }
}
