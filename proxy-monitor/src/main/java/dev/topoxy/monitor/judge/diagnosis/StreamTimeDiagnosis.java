package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PartitionTime.Jump;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds tasks whose stream time is in the future because of a record with a future timestamp. */
final class StreamTimeDiagnosis {

    private StreamTimeDiagnosis() {}

    static List<Problem> of(Application application) {
        Instant now = application.time();
        // Prefer input topics. The record also passes through repartition topics, but only the input topic leads to the
        // faulty producer.
        List<PartitionPosition> ahead = application.positionHistory().bookmarks().stream()
                .filter(each -> each.jumpAhead(now).isPresent())
                .sorted(Comparator.comparing(each -> application.isInternal(each.topic())))
                .toList();
        List<TaskTime> tasks = ahead.isEmpty() || isStateless(application) ? List.of() : TaskTime.all(application);
        return ahead.stream()
                .flatMap(partition -> tasks.stream()
                        .filter(task -> task.partitions().contains(partition.name()))
                        .map(task -> problem(application, partition, task, ahead)))
                .limit(1)
                .toList();
    }

    /**
     * Returns whether the application is known to have no state stores. It then has no windows or joins that could drop
     * late records.
     */
    private static boolean isStateless(Application application) {
        return !TaskTime.hasStores(application)
                && application.topology().topology().stream()
                        .anyMatch(known -> known.stores(application.name()).isEmpty());
    }

    private static String place(Jump jump) {
        long last = jump.to() - 1;
        return jump.from() == last ? "at offset " + last : "among the offsets " + jump.from() + " to " + last;
    }

    private static Problem problem(
            Application application, PartitionPosition partition, TaskTime task, List<PartitionPosition> all) {
        Jump jump = partition.time().jump().orElseThrow();
        String lead = HumanReadable.duration(jump.lead(application.time()));
        String title = "The stream time of " + TaskTime.label(task.task()) + " is " + lead + " in the future";
        FindingText text = FindingText.of(
                        "A record with a future timestamp is " + place(jump) + " in partition " + partition.partition()
                                + " of " + partition.topic() + LagDiagnosis.others(all)
                                + ".")
                .evidence(
                        "Until the clock catches up, any step that depends on stream time may drop other records as late.")
                .evidence("A wrong clock on the host of a proxy can look the same.")
                .nextStep(
                        "A restart does not help. Fix the producer, or correct such timestamps in a TimestampExtractor.")
                .caution(Caution.REBUILD_FOR_STREAM_TIME);
        long records = jump.to() - jump.from();
        return Problem.of(Kind.STREAM_TIME_AHEAD, title, text, jump.at())
                .in(partition)
                .atOffset(jump.from())
                .inTask(Optional.of(task.task())
                        .filter(id -> !id.equals(partition.name().toString())))
                .withCommand(
                        ShellCommand.SHOW_TIMESTAMPS, partition.topic(), partition.partition(), jump.from(), records);
    }
}
