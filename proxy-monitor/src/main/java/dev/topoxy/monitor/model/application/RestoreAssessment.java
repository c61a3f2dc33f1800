package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.RebalanceTrigger;
import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology.Subtopology;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberHistory.Run;
import dev.topoxy.monitor.model.restore.ChangelogReader;
import dev.topoxy.monitor.model.restore.ChangelogReader.Owner;
import dev.topoxy.monitor.model.restore.ChangelogReader.Read;
import dev.topoxy.monitor.model.restore.GroupReaders;
import dev.topoxy.monitor.model.restore.Restore;
import dev.topoxy.monitor.model.restore.Restore.Part;
import dev.topoxy.monitor.model.restore.Restore.Reason;
import dev.topoxy.monitor.model.restore.Restore.Role;
import dev.topoxy.monitor.model.restore.RestoreSpeed;
import dev.topoxy.monitor.model.restore.Restores;
import dev.topoxy.monitor.observe.offset.ObservedPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Works out what a restore consumer or a global consumer is fetching for: an active task, a standby task, a warm-up
 * task or a global table. It also estimates the remaining time. This is the only class that makes these decisions.
 *
 * <p>The requests of a restore consumer name no tasks, and do not show when the consumer is done with a partition. Two
 * facts fill that gap: a changelog partition has the same number as its task, and an active task fetches no input until
 * it is restored.
 *
 * <p>For example, a member gets task 0_3 and asks for the committed offset of input partition 3, but does not fetch
 * that partition. Its restore consumer then fetches offset 40,000 of changelog partition 3, which ends at 100,000. So
 * the active task 0_3 is restoring, with 60,000 offsets left.
 */
public final class RestoreAssessment {

    private final Application application;
    private final Map<Integer, List<ObservedPartition>> inputs;
    private final List<ChangelogReader> connections;
    private final Owner owner;

    private RestoreAssessment(
            Application application, Map<Integer, List<ObservedPartition>> inputs, List<ChangelogReader> connections) {
        this.application = application;
        this.inputs = inputs;
        this.connections = connections;
        owner = connections.get(0).owner();
    }

    /**
     * Returns the restores of an application.
     *
     * @param known everything else that is known about the application, except for its offsets
     * @param partitions returns what the proxies have seen of the application's input partitions
     */
    public static Restores of(
            Application known,
            GroupReaders facts,
            Supplier<List<ObservedPartition>> partitions,
            Instant proxyStartedAt) {
        List<ChangelogReader> readers = facts.readers().stream()
                .filter(reader -> mayBelongTo(known, reader.owner()))
                .toList();
        List<Restores.LateTables> late = GlobalTableAssessment.of(known, facts.globalReads());
        if (readers.isEmpty()) {
            return new Restores(List.of(), List.of(), facts.caughtUpAt(), late);
        }
        Map<Integer, List<ObservedPartition>> inputs =
                partitions.get().stream().collect(Collectors.groupingBy(ObservedPartition::partition));
        List<Restore> restores = readers.stream()
                .collect(Collectors.groupingBy(reader -> List.of(reader.owner(), reader.instance())))
                .values()
                .stream()
                .filter(ofThread -> !facts.mayHaveFinished(ofThread))
                .flatMap(ofThread -> new RestoreAssessment(known, inputs, ofThread).restores())
                .sorted(Comparator.comparing(Restore::role)
                        .thenComparing(Restore::instance)
                        .thenComparingInt(restore -> restore.thread().orElse(0)))
                .toList();
        return new Restores(
                restores, RestoreAttempts.of(known, inputs, readers, proxyStartedAt), facts.caughtUpAt(), late);
    }

    /**
     * Returns whether a consumer may belong to an application. Any client can use the client id of the application's
     * global consumer, so a global consumer must at least have the same user as the members.
     */
    static boolean mayBelongTo(Application application, Owner owner) {
        var instances = application.errors().instances();
        return !owner.isGlobal()
                || instances.isEmpty()
                || instances.stream().anyMatch(each -> each.source().user().equals(owner.user()));
    }

    private Stream<Restore> restores() {
        return owner.isGlobal()
                ? globalTables().stream()
                : application.membership().members().stream()
                        .filter(member -> member.clientId().equals(owner.mainConsumer()) && isOfProcess(member, owner))
                        .filter(member -> application.stateOf(member).isAlive())
                        .max(Comparator.comparing((Member member) -> member.instance()
                                        .equals(connections.get(0).instance()))
                                .thenComparing(Member::lastSeen))
                        .stream()
                        .flatMap(this::ofMember);
    }

    /**
     * Returns whether a member runs in the same process as a consumer. The process id also counts, because behind a
     * load balancer the connections of one process may have different addresses.
     */
    static boolean isOfProcess(Member member, Owner owner) {
        return member.clientId().startsWith(owner.process() + "-StreamThread-")
                && (member.address().equals(owner.address())
                        || member.processId().filter(owner.process()::endsWith).isPresent());
    }

    private List<Read> latestReads(Predicate<ChangelogReader> which) {
        return ChangelogReader.latestReads(connections.stream().filter(which).toList());
    }

    private Optional<Restore> globalTables() {
        List<Read> reads = latestReads(ChangelogReader::isOpen);
        Instant since = earliest(reads);
        boolean hasJoined = application.membership().members().stream()
                .anyMatch(member ->
                        isOfProcess(member, owner) && member.lastSeen().isAfter(since));
        if (hasJoined || reads.stream().noneMatch(read -> read.remaining() > 0)) {
            return Optional.empty();
        }
        List<Read> begun = reads.stream().filter(read -> read.position() >= 0).toList();
        Reason reason =
                !begun.isEmpty() && begun.stream().allMatch(Read::isFromStart) ? Reason.NO_STATE : Reason.UNKNOWN;
        // The start offset of a partition that has not been fetched yet is only known if the other partitions had no
        // local state.
        boolean isAllKnown = begun.size() == reads.size()
                || (reason == Reason.NO_STATE && begun.stream().allMatch(read -> read.from() == 0));
        List<Part> parts = (isAllKnown || begun.isEmpty() ? reads : begun)
                .stream().map(read -> part(read, List.of(), reason)).toList();
        return Optional.of(restore(Role.GLOBAL, Optional.empty(), parts, since, isAllKnown));
    }

    private Stream<Restore> ofMember(Member member) {
        Instant started = runOf(member).map(Run::start).orElse(Instant.EPOCH);
        // Ignore connections that were closed before the member started. They belong to an earlier run, or had been
        // idle for too long.
        List<Read> reads =
                latestReads(reader -> reader.closedAt().orElse(Instant.MAX).isAfter(started));
        Map<Role, List<Read>> byRole = new EnumMap<>(Role.class);
        for (Read read : reads) {
            roleOf(member, read)
                    .ifPresent(role -> byRole.computeIfAbsent(role, first -> new ArrayList<>())
                            .add(read));
        }
        return byRole.entrySet().stream().map(each -> {
            Role role = each.getKey();
            Instant since = earliest(each.getValue());
            List<Part> parts = reads.stream()
                    .filter(read -> each.getValue().contains(read)
                            || (read.remaining() == 0
                                    && role == Role.ACTIVE
                                    && read.askedAt().isAfter(since)))
                    .map(read -> part(read, tasksOf(member, read, role), reasonOf(member, read)))
                    .toList();
            return restore(role, Optional.of(member), parts, since, true);
        });
    }

    private Optional<Role> roleOf(Member member, Read read) {
        if (read.remaining() == 0) {
            return Optional.empty();
        }
        List<String> copies = tasksOf(member, read, Role.STANDBY);
        boolean isBehind = read.isBehind()
                && connections.stream()
                        .anyMatch(reader -> reader.isOpen() && reader.reads().contains(read));
        if (!tasksOf(member, read, Role.ACTIVE).isEmpty()
                && isForActiveTask(member, read, isBehind, !copies.isEmpty())) {
            return Optional.of(Role.ACTIVE);
        }
        return copies.isEmpty() || !isBehind
                ? Optional.empty()
                : Optional.of(copies.stream().allMatch(task -> isWarmUp(member, task)) ? Role.WARMUP : Role.STANDBY);
    }

    private boolean isForActiveTask(Member member, Read read, boolean isBehind, boolean mayBeStandby) {
        if (source(read).filter(input -> isFetchedAfter(input, read.askedAt())).isPresent()) {
            // This table is restored from its input topic. The restore has ended at the committed offset, because the
            // input has been fetched since.
            return false;
        } else if (awaitedInputs(member, read).findAny().isPresent()) {
            // A read from well before the member got the task is left over from an earlier assignment of that task.
            boolean isOfThisTime = awaitedInputs(member, read)
                    .flatMap(input -> input.lookup().stream())
                    .anyMatch(lookup -> !DiagnosisTimeouts.SIMULTANEOUS.hasPassed(read.askedAt(), lookup.at()));
            // A thread pauses its standby tasks when it gets an active one.
            return isOfThisTime && (!mayBeStandby || read.askedAt().isAfter(member.tasksChanged()));
        }
        // No proxy has seen the member get the task. If the task is already running, the changelog records are the
        // task's own writes, which the restore consumer has fetched ahead.
        Instant started = runOf(member).map(Run::start).orElse(Instant.EPOCH);
        boolean runs = inputsOf(read)
                .flatMap(input -> input.fetch().stream())
                .anyMatch(fetch ->
                        fetch.at().isAfter(fetch.clientId().equals(member.clientId()) ? started : read.since()));
        return isBehind && !mayBeStandby && !runs;
    }

    private Stream<ObservedPartition> inputsOf(Read read) {
        return inputs.getOrDefault(read.partition(), List.of()).stream();
    }

    private Optional<ObservedPartition> source(Read read) {
        return inputsOf(read)
                .filter(input -> input.topic().equals(read.topic()))
                .findAny();
    }

    /**
     * Returns the input partitions that have the same number as a changelog partition, and that the member has been
     * assigned but has not fetched yet.
     */
    private Stream<ObservedPartition> awaitedInputs(Member member, Read read) {
        return inputsOf(read)
                .filter(input -> input.lookup()
                        .filter(lookup ->
                                lookup.sender().equals(member.clientId()) && !isFetchedAfter(input, lookup.at()))
                        .isPresent());
    }

    static boolean isFetchedAfter(ObservedPartition input, Instant time) {
        return input.fetch().filter(fetch -> !fetch.at().isBefore(time)).isPresent();
    }

    /**
     * Returns the member's tasks that a changelog partition may belong to. For the active role, these are active tasks.
     * For any other role, they are standby and warm-up tasks.
     */
    private List<String> tasksOf(Member member, Read read, Role role) {
        Optional<String> own = taskOf(read.topic(), read.partition());
        List<String> tasks = member.tasks().stream()
                .flatMap(all -> role == Role.ACTIVE
                        ? all.active().stream()
                        : Stream.concat(all.standby().stream(), all.warmup().stream()))
                .filter(task -> own.map(task::equals)
                        .orElseGet(() -> Tasks.partition(task).equals(String.valueOf(read.partition()))))
                .toList();
        List<String> waiting = awaitedInputs(member, read)
                .flatMap(input -> taskOf(input.topic(), input.partition()).stream())
                .filter(tasks::contains)
                .distinct()
                .toList();
        return waiting.isEmpty() ? tasks : waiting;
    }

    private Optional<String> taskOf(String topic, int partition) {
        return application.topology().topology().stream()
                .flatMap(topology -> topology.subtopologies().stream())
                .filter(each -> Stream.of(each.sourceTopics(), each.repartitionSources(), each.changelogs())
                        .anyMatch(topics -> topics.contains(topic)))
                .map(Subtopology::id)
                .findFirst()
                .map(id -> id + "_" + partition)
                .or(() -> application.taskOf(topic, partition));
    }

    /**
     * Returns whether a task is a warm-up task. The classic protocol lists a warm-up task as an extra standby task, and
     * schedules a probing rebalance to check its progress.
     */
    private boolean isWarmUp(Member member, String task) {
        if (application.membership().nextProbe().isEmpty()) {
            return member.tasks().orElseThrow().warmup().contains(task);
        }
        List<String> standbys = application.membership().members().stream()
                .flatMap(each -> each.tasks().stream())
                .flatMap(tasks -> tasks.standby().stream())
                .toList();
        int copies = Collections.frequency(standbys, task);
        return application.activeTasks().keySet().stream()
                .filter(other -> Tasks.subtopology(other).equals(Tasks.subtopology(task)))
                .anyMatch(other -> Collections.frequency(standbys, other) < copies);
    }

    private Optional<Run> runOf(Member member) {
        return runOf(application, member);
    }

    static Optional<Run> runOf(Application application, Member member) {
        return application.memberHistory().runs().stream()
                .filter(run -> run.member().equals(member.id()))
                .max(Comparator.comparing(Run::start));
    }

    private Reason reasonOf(Member member, Read latest) {
        Optional<Run> run = runOf(member);
        Read read = firstOf(latest, run.map(Run::start).orElse(Instant.EPOCH));
        Predicate<Instant> ledToIt = time -> !DiagnosisTimeouts.RESTART.hasPassed(time, read.since())
                && !DiagnosisTimeouts.SIMULTANEOUS.hasPassed(read.since(), time);
        Optional<Run> started = run.filter(each -> ledToIt.test(each.start()));
        boolean hasRestarted = started.stream()
                .anyMatch(next -> application.memberHistory().runs().stream()
                        .anyMatch(earlier -> next.follows(earlier)
                                && earlier.client()
                                        .replica()
                                        .equals(next.client().replica())));
        boolean wasCorrupted = application.memberHistory().rejoins().stream()
                .anyMatch(rejoin -> rejoin.trigger() == RebalanceTrigger.TASKS_CORRUPTED
                        && rejoin.client().id().equals(member.clientId())
                        && ledToIt.test(rejoin.time()));
        boolean wasRebalanced =
                application.membership().rebalances().stream().anyMatch(rebalance -> ledToIt.test(rebalance.time()));
        if (!read.isFromStart()) {
            return read.from() >= 0 && (started.isPresent() || wasRebalanced) ? Reason.OUTDATED_STATE : Reason.UNKNOWN;
        } else if (hasRestarted || wasCorrupted) {
            return Reason.LOST_STATE;
        }
        // The task is only certain to be new on this instance if other members ran before. Otherwise the instance may
        // have restarted.
        boolean joinsOthers = started.stream()
                .allMatch(own -> application.memberHistory().runs().stream()
                        .anyMatch(other -> DiagnosisTimeouts.SIMULTANEOUS.hasPassed(other.start(), own.start())));
        return wasRebalanced && joinsOthers ? Reason.NEW_TASK : Reason.NO_STATE;
    }

    /**
     * Returns the read with which the member began to restore a partition. If the member has reconnected since, that
     * read is on an earlier connection.
     */
    private Read firstOf(Read latest, Instant started) {
        return latest.isFromStart()
                ? latest
                : connections.stream()
                        .flatMap(reader -> reader.reads().stream())
                        .filter(read -> read.name().equals(latest.name()) && read.remaining() > 0)
                        .filter(read -> !read.since().isBefore(started))
                        .min(Comparator.comparing(Read::since))
                        .orElse(latest);
    }

    private Part part(Read read, List<String> tasks, Reason reason) {
        long end = source(read)
                .map(ObservedPartition::committed)
                .filter(committed -> committed >= 0 && !owner.isGlobal())
                .map(committed -> Math.min(committed, read.end()))
                .orElse(read.end());
        long start = Math.max(0, read.start());
        String store = InternalTopics.store(application.name(), read.topic());
        long remaining = Math.max(0, end - Math.max(start, read.position()));
        return new Part(store, read.partition(), tasks, remaining, Math.max(0, end - start), reason);
    }

    private Restore restore(Role role, Optional<Member> member, List<Part> parts, Instant since, boolean isAllKnown) {
        RestoreSpeed speed = new RestoreSpeed(connections, since);
        Duration timeout =
                DiagnosisTimeouts.BLOCKED.orLonger(speed.longestStep().multipliedBy(2));
        boolean isStuck = application.observed().since(speed.movedAt()).compareTo(timeout) >= 0;
        Instant now = application.time();
        String instance = member.map(Member::instance).orElse(connections.get(0).instance());
        OptionalInt thread = owner.isGlobal() ? OptionalInt.empty() : OptionalInt.of(owner.thread());
        Optional<Duration> timeLeft = speed.endOf(Restore.remaining(parts))
                .filter(end -> isAllKnown && !isStuck && end.isAfter(now))
                .map(end -> Duration.between(now, end));
        Optional<String> id = member.map(Member::id);
        return new Restore(
                role, instance, thread, id, owner.blocksThread(), parts, since, speed.movedAt(), isStuck, timeLeft);
    }

    static Instant earliest(List<Read> reads) {
        return reads.stream().map(Read::since).min(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    }
}
