package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.Protocol;
import dev.topoxy.filters.group.Rebalance;
import dev.topoxy.filters.group.Rebalance.Cause;
import dev.topoxy.filters.group.Rebalance.Interruption;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** Finds problems with the members of an application and their tasks, as learned from heartbeats. */
final class MembershipDiagnosis {

    private static final FindingText UNEVEN = FindingText.EMPTY
            .detail("No warm-up is under way that would move tasks.")
            .nextStep("Compare the versions and racks of the instances.");

    private final Application application;
    private final List<Problem> problems = new ArrayList<>();

    private MembershipDiagnosis(Application application) {
        this.application = application;
    }

    /** Returns the problems in no particular order. */
    static List<Problem> of(Application application) {
        MembershipDiagnosis diagnosis = new MembershipDiagnosis(application);
        // Skip the classic protocol. There, a closed instance does not leave the group, so scaling down looks like a
        // crash.
        if (application.hasLiveMembers()
                && application.membership().protocol().orElse(Protocol.STREAMS) == Protocol.STREAMS) {
            diagnosis.findRemovedMembers();
        }
        diagnosis.findUnevenTasks();
        return diagnosis.problems;
    }

    /** Finds members that the broker removed because of missing heartbeats, and that no new member has replaced. */
    private void findRemovedMembers() {
        // A member may have continued at another proxy, which has not seen it disappear.
        Set<String> continued = application.membership().members().stream()
                .map(Member::id)
                .collect(Collectors.toCollection(HashSet::new));
        int replacements = 0;
        for (Rebalance rebalance : application.membership().rebalances()) {
            if (rebalance.cause() == Cause.JOINED) {
                List<String> added = newMembers(rebalance);
                replacements += added.size();
                continued.addAll(rebalance.members());
                added.forEach(continued::remove);
            } else if (rebalance.cause() == Cause.TIMED_OUT) {
                Rebalance removal = without(continued, rebalance);
                int missing = removal.members().size() - replacements - joinedShortlyBefore(rebalance);
                replacements = Math.max(0, -missing);
                if (missing > 0) {
                    report(removal);
                }
            }
            if (rebalance.isDeparture()) {
                // These members were still in the group at this rebalance, so they must have continued after any
                // earlier removal.
                continued.addAll(rebalance.members());
            }
        }
    }

    /** Returns the members of a join that can replace others. One that is back after its own removal cannot. */
    private List<String> newMembers(Rebalance join) {
        Set<String> removed = application.membership().rebalances().stream()
                .filter(earlier -> earlier.cause() == Cause.TIMED_OUT && earlier.number() < join.number())
                .flatMap(earlier -> earlier.members().stream())
                .collect(Collectors.toSet());
        return join.members().stream().filter(id -> !removed.contains(id)).toList();
    }

    /** Returns a copy of a removal that leaves out the members that have continued anyway, and their instances. */
    private Rebalance without(Set<String> continued, Rebalance removal) {
        Set<String> returned = new HashSet<>(removal.members());
        returned.retainAll(continued);
        if (returned.isEmpty()) {
            return removal;
        }
        List<String> members = new ArrayList<>(removal.members());
        members.removeAll(returned);
        List<String> instances = new ArrayList<>(removal.instances());
        application.membership().members().stream()
                .filter(member -> returned.contains(member.id()))
                .forEach(member -> instances.remove(member.instance()));
        // If no instance is left, keep them all. Some threads of an instance may be missing while others
        // continue.
        List<String> named = instances.isEmpty() ? removal.instances() : instances;
        // It is unknown which tasks belonged to the missing members.
        return new Rebalance(removal.number(), removal.time(), removal.cause(), members, named, List.of());
    }

    /**
     * Returns the number of members that joined between the last heartbeat of a member and its removal. A replacement
     * may join before the broker removes the silent member.
     */
    private int joinedShortlyBefore(Rebalance removal) {
        Instant silentSince = silentSince(removal);
        return application.membership().rebalances().stream()
                .filter(rebalance -> rebalance.cause() == Cause.JOINED
                        && rebalance.number() < removal.number()
                        && rebalance.time().isAfter(silentSince))
                .mapToInt(rebalance -> newMembers(rebalance).size())
                .sum();
    }

    private static Instant silentSince(Rebalance removal) {
        return removal.interruptions().stream()
                .map(Interruption::from)
                .min(Comparator.naturalOrder())
                .orElse(removal.time().minus(DiagnosisTimeouts.RESTART.duration()));
    }

    private void report(Rebalance removal) {
        boolean over = removal.interruptions().stream()
                .allMatch(interruption -> interruption.to().isPresent());
        Instant lastChange = removal.interruptions().stream()
                .flatMap(interruption -> interruption.to().stream())
                .reduce(removal.time(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        // A removal right after a pause of a proxy is an effect of that pause.
        if (DiagnosisTimeouts.EVENT_SHOWN.hasPassed(lastChange, application.time())
                || !DiagnosisTimeouts.AFTER_PAUSE.hasPassed(
                        application.observed().from(), removal.time())) {
            return;
        }
        int tasks = removal.tasksMoved();
        Optional<Duration> longest = removal.interruptions().stream()
                .map(interruption ->
                        Duration.between(interruption.from(), interruption.to().orElse(application.time())))
                .max(Comparator.naturalOrder());
        String effect = longest.map(time -> over
                        ? " Its " + HumanReadable.plural(tasks, "task") + " did not run for "
                                + HumanReadable.duration(time) + " until other members took over."
                        : " Its " + HumanReadable.plural(tasks, "task") + " stopped " + HumanReadable.duration(time)
                                + " ago.")
                .orElse("");
        String who = HumanReadable.names(removal.instances());
        FindingText text = FindingText.of("The broker removed "
                        + HumanReadable.plural(removal.members().size(), "thread") + " of " + who
                        + " because heartbeats were missing." + effect)
                .then(Advice.forSilent(application, removal.members()::contains, silentSince(removal)));
        problems.add(
                Problem.of(Kind.MEMBER_REMOVED, removal.time().toString(), who + " disappeared", text, removal.time())
                        .atMember(removal.members().stream().findFirst()));
    }

    /** Returns the number of a member's tasks as Kafka counts them for balancing: active and standby tasks together. */
    private static int load(Member member) {
        return member.tasks()
                .map(tasks -> tasks.active().size() + tasks.standby().size())
                .orElse(0);
    }

    private void findUnevenTasks() {
        List<Member> members = application.membership().members();
        boolean settled = members.stream()
                .allMatch(member -> application.stateOf(member) == MemberState.RUNNING
                        && member.tasks()
                                .filter(tasks -> tasks.warmup().isEmpty())
                                .isPresent());
        int tasks = members.stream().mapToInt(MembershipDiagnosis::load).sum();
        boolean warmingUp = application.membership().nextProbe().isPresent();
        if (!settled
                || warmingUp
                || members.size() < 2
                || members.stream().mapToInt(member -> member.active().size()).sum() < members.size()) {
            return;
        }
        List<Member> unused =
                members.stream().filter(member -> load(member) == 0).toList();
        List<String> idle = unused.stream().map(Member::instance).distinct().toList();
        Member most = members.stream()
                .max(Comparator.comparingInt(MembershipDiagnosis::load))
                .orElseThrow();
        int average = tasks / members.size();
        if (!idle.isEmpty()) {

            problems.add(Problem.of(
                    Kind.UNEVEN_TASKS,
                    unused.size() + " of " + members.size() + " threads have no tasks",
                    FindingText.of("They belong to " + HumanReadable.names(idle) + ", and the others run all " + tasks
                                    + ".")
                            .then(UNEVEN),
                    application.time()));
        } else if (load(most) >= 2 * average + 2) {
            String title = "One thread has " + load(most) + " of " + tasks + " tasks";
            FindingText text = FindingText.of("It belongs to " + most.instance() + ". The average is " + average + ".")
                    .then(UNEVEN);
            problems.add(Problem.of(Kind.UNEVEN_TASKS, title, text, application.time())
                    .atMember(Optional.of(most.id())));
        }
    }
}
