package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The partitions in which an application's records have waited longest without a commit. If one record makes the
 * application fail again and again, that record is in one of these partitions. There may be several partitions, because
 * a failure stops all tasks of a thread.
 *
 * @param partitions at least one partition
 * @param since time of the last progress
 */
record Stall(List<PartitionOffsets> partitions, Instant since) {

    private static final int MIN_SUSPECTS = 100;
    private static final int MAX_ALTERNATIVES = 3;

    /** Returns the stall of an application, if records wait in a partition whose committed offset is reliably known. */
    static Optional<Stall> of(Application application) {
        Instant now = application.time();
        List<PartitionOffsets> waiting = application.offsets().partitions().stream()
                .filter(partition ->
                        partition.minimumBacklog().filter(Backlog::holdsRecords).isPresent())
                .toList();
        return waiting.stream()
                .map(partition -> since(partition, now))
                .min(Comparator.naturalOrder())
                .map(since -> {
                    List<PartitionOffsets> longest = waiting.stream()
                            .filter(partition -> since(partition, now).isBefore(since.plus(Application.INTERVAL)))
                            .toList();
                    return new Stall(longest, since);
                });
    }

    private static Instant since(PartitionOffsets partition, Instant now) {
        Instant waiting = now.minus(backlog(partition).stalled());
        // The proxy only notices after a delay that records wait, so the stall may have begun up to one commit interval
        // earlier.
        Instant earliest = waiting.minus(DiagnosisTimeouts.COMMIT.duration());
        Instant committed =
                partition.commit().map(PartitionOffsets.Commit::since).orElse(earliest);
        return committed.isBefore(earliest) ? earliest : committed.isAfter(waiting) ? waiting : committed;
    }

    private static Backlog backlog(PartitionOffsets partition) {
        return partition.minimumBacklog().orElseThrow();
    }

    /** Returns whether the application has ever committed in the first partition. */
    boolean hasCommitted() {
        return partitions.get(0).commit().isPresent();
    }

    /** Returns the position in the first partition as text, such as {@code offset 939 of payments, partition 0}. */
    String position() {
        return position(partitions.get(0));
    }

    private static String position(PartitionOffsets partition) {
        return "offset " + backlog(partition).offset() + " of " + partition.topic() + ", partition "
                + partition.partition();
    }

    /**
     * Returns a sentence that lists the positions in the other partitions. Returns an empty string
     * if there is only one partition.
     */
    String alternatives() {
        List<String> others = partitions.stream().skip(1).map(Stall::position).toList();
        int named = Math.min(MAX_ALTERNATIVES, others.size());
        String more = others.size() > named
                ? "; and in " + HumanReadable.plural(others.size() - (long) named, "more partition")
                : "";
        return named == 0 ? "" : "It also stands at " + String.join("; ", others.subList(0, named)) + more + ".";
    }

    /**
     * Adds the position to a problem, and commands that print the suspect records of each partition that the problem
     * names.
     */
    Problem locate(Problem problem, Application application) {
        PartitionOffsets first = partitions.get(0);
        long offset = backlog(first).offset();
        return problem.in(first)
                .atOffset(offset)
                .inTask(application.taskOf(first))
                .withCommands(ShellCommand.sequence(partitions.stream()
                        .limit(1 + MAX_ALTERNATIVES)
                        .map(each -> ShellCommand.SHOW_RECORDS.with(
                                each.topic(), each.partition(), backlog(each).offset(), suspects(each, application)))));
    }

    /**
     * Returns how many records, from the committed offset on, are suspects. A record that causes a failure before the
     * next commit must be among them.
     */
    private static long suspects(PartitionOffsets partition, Application application) {
        double uncommitted = partition.arrivingPerSecond().orElse(0)
                * application.offsets().commitInterval().toSeconds();
        return Math.min(backlog(partition).records(), MIN_SUSPECTS + (long) uncommitted);
    }
}
