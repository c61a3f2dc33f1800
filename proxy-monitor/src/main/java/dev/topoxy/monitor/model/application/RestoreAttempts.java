package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory;
import dev.topoxy.monitor.model.member.MemberHistory.Run;
import dev.topoxy.monitor.model.restore.ChangelogReader;
import dev.topoxy.monitor.model.restore.ChangelogReader.Owner;
import dev.topoxy.monitor.model.restore.ChangelogReader.Read;
import dev.topoxy.monitor.model.restore.RestoreSpeed;
import dev.topoxy.monitor.model.restore.Restores.Attempt;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the runs of an application's instances in which the restore of state has not finished. Several such runs in a
 * row show that an instance keeps restarting during its restore.
 *
 * <p>The runs are derived from the connections of restore consumers and global consumers. The members of the group
 * would not show them all, because an instance only joins its group after it has loaded its global tables.
 */
record RestoreAttempts(Application application, Map<Integer, List<ObservedPartition>> inputs, Instant proxyStartedAt) {

    /**
     * Returns the attempts, oldest first.
     *
     * @param inputs the observed input partitions of the application, by partition number
     */
    static List<Attempt> of(
            Application application,
            Map<Integer, List<ObservedPartition>> inputs,
            List<ChangelogReader> readers,
            Instant proxyStartedAt) {
        RestoreAttempts attempts = new RestoreAttempts(application, inputs, proxyStartedAt);
        var byReplica = readers.stream()
                .filter(attempts::isStillAwaited)
                .sorted(Comparator.comparing(RestoreAttempts::start))
                .collect(Collectors.groupingBy(RestoreAttempts::replica));
        return byReplica.values().stream()
                .flatMap(ofReplica -> attempts.byRun(ofReplica).stream())
                .map(attempts::attempt)
                .sorted(Comparator.comparing(Attempt::start))
                .toList();
    }

    private static Instant start(ChangelogReader reader) {
        return RestoreAssessment.earliest(reader.owner().isGlobal() ? reader.reads() : reader.unfinished());
    }

    private static String replica(ChangelogReader reader) {
        Owner owner = reader.owner();
        return new MemberHistory.Client("", owner.address(), reader.instance(), Optional.empty(), OptionalInt.empty())
                .replica();
    }

    private Stream<Run> runsOf(ChangelogReader reader) {
        return application.memberHistory().runs().stream()
                .filter(run -> run.client().id().startsWith(reader.owner().process() + "-StreamThread-"));
    }

    /**
     * Returns whether the application has been waiting for this consumer's restore since the restore began, and for
     * nothing else.
     */
    private boolean isStillAwaited(ChangelogReader reader) {
        Instant start = start(reader);
        if (reader.owner().isGlobal()) {
            return !reader.unfinished().isEmpty()
                    && application.memberHistory().runs().stream()
                            .noneMatch(run -> run.end().isAfter(start)
                                    && run.client()
                                            .address()
                                            .equals(reader.owner().address()));
        }
        // Only a fetch of the input shows that a restore has finished. A new proxy has missed the earlier fetches, and
        // sees
        // the next ones when the consumers have reconnected.
        if (start.isBefore(proxyStartedAt)
                && !DiagnosisTimeouts.RESTART.hasPassed(proxyStartedAt, application.time())) {
            return false;
        }
        boolean mayFailAtRecord =
                inputs.values().stream().flatMap(List::stream).anyMatch(input -> hasFetchedInVain(input, start));
        return !mayFailAtRecord
                && reader.unfinished().stream()
                        .flatMap(read -> inputs.getOrDefault(read.partition(), List.of()).stream())
                        .anyMatch(input -> !RestoreAssessment.isFetchedAfter(input, start));
    }

    private static boolean hasFetchedInVain(ObservedPartition input, Instant since) {
        return RestoreAssessment.isFetchedAfter(input, since)
                && input.fetch().orElseThrow().recordsTo() > input.committed()
                && input.commit()
                        .filter(commit -> commit.since().isAfter(since))
                        .isEmpty();
    }

    /**
     * Groups the connections of one instance, which are given oldest first, by the run of the instance that they belong
     * to.
     */
    private List<List<ChangelogReader>> byRun(List<ChangelogReader> readers) {
        List<List<ChangelogReader>> runs = new ArrayList<>();
        for (ChangelogReader next : readers) {
            if (runs.isEmpty() || runs.get(runs.size() - 1).stream().noneMatch(earlier -> isSameRun(earlier, next))) {
                runs.add(new ArrayList<>());
            }
            runs.get(runs.size() - 1).add(next);
        }
        return runs;
    }

    private boolean isSameRun(ChangelogReader earlier, ChangelogReader next) {
        Instant closed = earlier.closedAt().orElse(Instant.MAX);
        if (start(next).isBefore(closed)) {
            return true;
        }
        List<Run> runs =
                runsOf(next).filter(run -> !run.start().isAfter(start(next))).toList();
        return (next.owner().isGlobal() || runs.isEmpty())
                ? anyPair(next, earlier, Read::continues) && !anyPair(next, earlier, Read::startsOver)
                : runs.stream().noneMatch(run -> run.start().isAfter(start(earlier)));
    }

    private static boolean anyPair(ChangelogReader next, ChangelogReader earlier, BiPredicate<Read, Read> relation) {
        return next.reads().stream()
                .anyMatch(read -> earlier.reads().stream().anyMatch(old -> relation.test(read, old)));
    }

    private Attempt attempt(List<ChangelogReader> run) {
        ChangelogReader last = run.get(run.size() - 1);
        Instant start = start(run.get(0));
        List<Read> reads = unfinished(run);
        Optional<Run> lastRun = runsOf(last).reduce((one, next) -> next);
        String instance = lastRun.map(each -> each.client().instance()).orElse(last.instance());
        List<String> stores = reads.stream()
                .map(read -> InternalTopics.store(application.name(), read.topic()))
                .distinct()
                .sorted()
                .toList();
        Optional<Instant> closed =
                run.stream().flatMap(each -> each.closedAt().stream()).max(Comparator.naturalOrder());
        Optional<Instant> end = run.stream().anyMatch(ChangelogReader::isOpen) ? Optional.empty() : closed;
        Optional<Duration> needed =
                run.stream().collect(Collectors.groupingBy(ChangelogReader::owner)).values().stream()
                        .flatMap(ofThread -> new RestoreSpeed(ofThread, start).endOf(remaining(ofThread)).stream())
                        .max(Comparator.naturalOrder())
                        .map(done -> Duration.between(start, done));
        return new Attempt(instance, replica(last), stores, start, end, remaining(run), needed);
    }

    private static long remaining(List<ChangelogReader> readers) {
        return unfinished(readers).stream().mapToLong(Read::remaining).sum();
    }

    private static List<Read> unfinished(List<ChangelogReader> readers) {
        return ChangelogReader.latestReads(readers).stream()
                .filter(read -> read.remaining() > 0)
                .toList();
    }
}
