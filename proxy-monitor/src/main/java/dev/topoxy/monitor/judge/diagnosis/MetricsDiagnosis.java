package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Direction;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Flow;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Latency;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds problems in the metrics that the clients of an application report.
 *
 * <p>Dropped records are reported if there are at least 100 in all, 10 in the last minute, and 0.1 % of the input.
 */
final class MetricsDiagnosis {

    /** The fraction of the dropped records that counts as "nearly all". */
    private static final double NEARLY_ALL = 0.8;

    /** The upper limit for the reported time since the last poll, because clients may report any number. */
    private static final double MAX_SECONDS = Duration.ofDays(1).toSeconds();

    /**
     * Dropped records are only reported if there are at least this many in total, and at least a tenth of this number
     * in the last minute.
     */
    private static final int MANY_DROPPED = 100;

    private static final double FEW_DROPPED_PART = 0.001;
    private static final Pattern JOIN_RESPONSES =
            Pattern.compile("-subscription-response(-\\d+)?-topic$", Pattern.CASE_INSENSITIVE);

    private static final double BUSY = 0.8;
    private static final double HOT_PART = 0.5;
    private static final int HOT_FACTOR = 4;

    private final Application application;
    private final ApplicationMetrics metrics;
    private final List<Problem> problems = new ArrayList<>();

    private MetricsDiagnosis(Application application) {
        this.application = application;
        this.metrics = application.metrics();
    }

    /** Returns the problems in no particular order. */
    static List<Problem> of(Application application) {
        if (application.reported().isEmpty()) {
            return List.of();
        }
        MetricsDiagnosis diagnosis = new MetricsDiagnosis(application);
        diagnosis.findBlockedThreads();
        diagnosis.findDroppedRecords();
        diagnosis.findDeadThreads();
        diagnosis.findHotPartitions();
        return diagnosis.problems;
    }

    /**
     * Finds stream threads that have not polled for minutes. Their lag does not show this, because they keep reporting
     * their last lag, which may be 0. A thread that is merely slow polls again after half of
     * {@code max.poll.interval.ms}, which is 2.5 minutes by default. Plain consumers are skipped, because they may wait
     * inside one poll for any length of time.
     */
    private void findBlockedThreads() {
        List<ApplicationMetrics.StreamThread> blocked = metrics.threads().stream()
                .filter(thread -> Member.thread(thread.clientId()).isPresent())
                .filter(thread -> thread.secondsSincePoll().orElse(0)
                        >= DiagnosisTimeouts.POLL.duration().toSeconds())
                .toList();
        if (blocked.isEmpty()) {
            return;
        }
        Duration waited = Duration.ofSeconds(
                (long) Math.min(MAX_SECONDS, blocked.get(0).secondsSincePoll().orElse(0)));
        Optional<String> member = Optional.of(blocked.get(0).memberId());
        String instance = member.flatMap(application.instances()::ofMember).orElse("an instance");
        Instant since = application.time().minus(waited);
        String title =
                blocked.size() + " of " + HumanReadable.plural(metrics.threads().size(), "thread")
                        + (blocked.size() == 1 ? " is" : " are") + " blocked";
        FindingText text = FindingText.of(
                        "A thread of " + instance + " has not polled for " + HumanReadable.duration(waited) + ".")
                .then(MainActivity.ofMember(application, member, since)
                        .obstacle()
                        .orElse(FindingText.EMPTY.nextStep(Advice.HANG)));
        problems.add(Problem.of(Kind.NO_PROGRESS, LagDiagnosis.BLOCKED, title, text, since)
                .atMember(member));
    }

    private void findDroppedRecords() {
        // Ignore subtopologies with a foreign-key join, which by design drops the responses for rows that have changed
        // in the meantime.
        Set<String> joining = metrics.flows().stream()
                .filter(flow -> flow.direction() == Direction.CONSUMED
                        && JOIN_RESPONSES.matcher(flow.topic()).find())
                .map(flow -> Tasks.subtopology(flow.task()))
                .collect(Collectors.toSet());
        List<Task> tasks = metrics.tasks().stream()
                .filter(task -> !joining.contains(Tasks.subtopology(task.task())))
                .toList();
        double dropped = tasks.stream()
                .flatMapToDouble(task -> task.droppedPerMinute().stream())
                .sum();
        double consumed = application.consumedPerSecond().orElse(0) * 60;
        double total =
                tasks.stream().mapToDouble(task -> task.dropped().orElse(0)).sum();
        if (total < MANY_DROPPED || dropped * 10 < MANY_DROPPED || dropped < consumed * FEW_DROPPED_PART) {
            return;
        }
        Optional<Task> most = tasks.stream()
                .max(Comparator.comparingDouble(task -> task.droppedPerMinute().orElse(0)))
                .filter(task ->
                        metrics.tasks().size() > 1 && task.droppedPerMinute().orElse(0) >= NEARLY_ALL * dropped);
        Optional<String> deadLetters = deadLetterTopic(tasks, dropped);
        FindingText text = FindingText.of(HumanReadable.count(dropped) + " in the last minute"
                        + most.map(task -> ", nearly all by task " + task.task())
                                .orElse("") + ".")
                .evidence(deadLetters
                        .map(topic -> "The application writes to " + topic
                                + " outside of its sinks, as a dead-letter handler does.")
                        .orElseGet(this::whyDropped))
                .nextStep("Look for warnings in the application's log.");
        String title = deadLetters
                .map(topic -> "Failed records seem to go to " + topic)
                .orElse("Records are being dropped");
        problems.add(Problem.of(Kind.RECORDS_DROPPED, title, text, application.time())
                .inTask(most.map(Task::task))
                .atMember(most.map(Task::memberId)));
    }

    /**
     * Returns the topic that gets nearly all dropped records. Kafka Streams counts a dead letter (KIP-1034) as dropped,
     * and as produced by the node that has failed. Only sources and the last nodes of a branch report a latency.
     */
    private Optional<String> deadLetterTopic(List<Task> tasks, double droppedPerMinute) {
        Set<String> sinks =
                metrics.latencies().stream().map(Latency::node).collect(Collectors.toCollection(HashSet::new));
        metrics.flows().stream()
                .filter(flow -> flow.direction() == Direction.CONSUMED)
                .forEach(source -> sinks.remove(source.node()));
        Set<String> dropping = tasks.stream()
                .filter(task -> task.droppedPerMinute().orElse(0) > 0)
                .map(Task::task)
                .collect(Collectors.toSet());
        Map<String, Double> perMinute = metrics.flows().stream()
                .filter(flow -> flow.direction() == Direction.PRODUCED
                        && dropping.contains(flow.task())
                        && !sinks.contains(flow.node()))
                .collect(Collectors.groupingBy(
                        Flow::topic,
                        Collectors.summingDouble(flow -> 60 * flow.records().orElse(0))));
        return perMinute.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(most -> !metrics.latencies().isEmpty() && most.getValue() >= NEARLY_ALL * droppedPerMinute)
                .map(Map.Entry::getKey);
    }

    private String whyDropped() {
        return application.errors().failures().stream()
                .filter(failure -> ErrorState.keepsLosingRecords(failure)
                        && ErrorState.of(application, failure) == ErrorState.HARMFUL)
                .findFirst()
                .map(failure -> "The brokers reject records for " + failure.topic() + " with " + failure.error() + ".")
                .orElse("They may " + (TaskTime.hasStores(application) ? "be late, " : "")
                        + "lack a key, be unreadable, or have failed in processing.");
    }

    private void findDeadThreads() {
        for (ApplicationMetrics.StreamProcess process : metrics.processes()) {
            long failed = process.failedThreads().orElse(0);
            boolean hasNoThreads = process.aliveThreads().orElse(1) == 0 && process.state() != State.STOPPING;
            if (process.state() == State.FAILED || (failed > 0 && hasNoThreads && !hasJustFailed(process))) {
                String title = "An instance has stopped after an error";
                FindingText text = FindingText.of("All threads of " + instanceOf(process) + " have ended.")
                        .nextStep("Look for an exception in its log, and restart it.");
                problems.add(Problem.of(Kind.INSTANCE_FAILED, process.processId(), title, text, application.time()));
            } else if (failed > 0 && hasJustFailed(process)) {
                problems.add(Problem.of(
                        Kind.THREAD_DIED,
                        process.processId(),
                        HumanReadable.plural(failed, "thread") + " died",
                        FindingText.EMPTY.nextStep("Look for an exception in the log of " + instanceOf(process) + "."),
                        process.lastFailure().orElse(application.time())));
            }
        }
    }

    /**
     * Returns whether a thread has failed recently. The count of failed threads cannot show that, because it covers the
     * whole life of the process.
     */
    private boolean hasJustFailed(ApplicationMetrics.StreamProcess process) {
        return process.lastFailure()
                .filter(time -> !DiagnosisTimeouts.EVENT_SHOWN.hasPassed(time, application.time()))
                .isPresent();
    }

    private String instanceOf(ApplicationMetrics.StreamProcess process) {
        return application.membership().members().stream()
                .filter(member ->
                        member.processId().filter(process.processId()::equals).isPresent())
                .map(Member::instance)
                .findFirst()
                .orElse("process " + process.processId());
    }

    private void findHotPartitions() {
        Map<String, Double> busy = metrics.threads().stream()
                .collect(Collectors.toMap(
                        ApplicationMetrics.StreamThread::memberId,
                        thread -> thread.busy().orElse(0),
                        Double::max));
        Map<String, List<Flow>> byTopic = metrics.flows().stream()
                .filter(flow -> flow.direction() == Direction.CONSUMED
                        && !flow.task().isEmpty()
                        && flow.records().isPresent())
                .collect(Collectors.groupingBy(Flow::topic));
        Function<Flow, Double> rate = flow -> flow.records().orElse(0);
        byTopic.forEach((topic, flows) -> {
            double total = flows.stream().mapToDouble(rate::apply).sum();
            Flow hottest = flows.stream().max(Comparator.comparing(rate)).orElseThrow();
            double others = (total - rate.apply(hottest)) / Math.max(1, flows.size() - 1);
            if (flows.size() < 3
                    || rate.apply(hottest) < total * HOT_PART
                    || rate.apply(hottest) < others * HOT_FACTOR) {
                return;
            }
            String member = application.activeTasks().getOrDefault(hottest.task(), "");
            double load = busy.getOrDefault(member, 0.0);
            if (load < BUSY) {
                return;
            }
            String partition = Tasks.partition(hottest.task());
            String title = "Partition " + partition + " of " + topic + " has most of the load";
            FindingText text = FindingText.of(
                            "Task " + hottest.task() + " reads " + Math.round(100 * rate.apply(hottest) / total)
                                    + " % of the records, and its thread is " + Math.round(100 * load)
                                    + " % busy.")
                    .nextStep(
                            "More instances cannot share a partition. Check whether a few keys have most of the records.");
            OptionalInt number =
                    partition.matches("\\d{1,9}") ? OptionalInt.of(Integer.parseInt(partition)) : OptionalInt.empty();
            problems.add(Problem.of(Kind.HOT_PARTITION, topic, title, text, application.time())
                    .inTopic(topic)
                    .inPartition(number)
                    .inTask(Optional.of(hottest.task()))
                    .atMember(Optional.of(member)));
        });
    }
}
