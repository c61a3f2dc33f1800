package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DeclaredLimits;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Backlog;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Blockage;
import dev.topoxy.monitor.model.offset.PartitionOffsets.OpenTransaction;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Timeliness;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Trend;
import dev.topoxy.monitor.model.offset.PartitionState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the problems that the offsets of a running application show: partitions of a silent member, open transactions
 * that hold back a reader, members that commit nothing in all or some of their partitions, and members that fall behind.
 */
final class LagDiagnosis {

    /** The subject that identifies the problem of blocked partitions. */
    static final String BLOCKED = "blocked";

    /** With fewer overdue records than this, a trend means nothing. */
    private static final int FEW = 20;

    /** The fraction of the records that counts as "nearly all". */
    private static final double NEARLY_ALL = 0.8;

    private final Application application;
    private final GroupOffsets offsets;
    private final List<Problem> problems = new ArrayList<>();

    private LagDiagnosis(Application application) {
        this.application = application;
        this.offsets = application.offsets();
    }

    /** Returns the problems in no particular order. */
    static List<Problem> of(Application application) {
        LagDiagnosis diagnosis = new LagDiagnosis(application);
        if (application.hasLiveReaders()) {
            diagnosis.findSilentMembers();
            diagnosis.findOpenTransactions();
            diagnosis.findBlockedMembers();
            diagnosis.findSlowMembers();
        }
        return diagnosis.problems;
    }

    private Map<String, List<PartitionOffsets>> grouped(
            Predicate<PartitionOffsets> condition, Function<PartitionOffsets, String> key) {
        return offsets.partitions().stream()
                .filter(condition)
                .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
    }

    /**
     * Returns a clause that says how many partitions besides the first are affected, or an empty string if there is
     * only one partition.
     */
    static String others(List<?> partitions) {
        int more = partitions.size() - 1;
        return more == 0
                ? ""
                : ", and " + HumanReadable.plural(more, "more partition") + (more == 1 ? " is" : " are") + " affected";
    }

    private void findOpenTransactions() {
        grouped(each -> each.state() == PartitionState.HELD, PartitionOffsets::topic)
                .forEach(this::addOpenTransaction);
    }

    private void addOpenTransaction(String topic, List<PartitionOffsets> partitions) {
        PartitionOffsets first = partitions.get(0);
        OpenTransaction open = first.openTransaction().orElseThrow();
        Optional<String> id = open.transactionalId();
        String title = "An open transaction blocks partition " + first.partition() + " of " + topic + " at offset "
                + open.offset();
        FindingText text = FindingText.of(id.map(name -> "The transaction of " + name)
                                .orElse("It") + " has been open for "
                        + HumanReadable.duration(open.age()) + others(partitions) + ". " + waiting(lag(partitions))
                        + " behind it.")
                .nextStep("Check its producer. The broker aborts it after that producer's transaction.timeout.ms.");
        Instant since = application.time().minus(open.age());
        Problem problem = locate(Problem.of(Kind.OPEN_TRANSACTION, topic, title, text, since), first, open.offset())
                .withCommand(ShellCommand.DESCRIBE_PRODUCERS, topic, first.partition());
        problems.add(id.map(name -> problem.mentioning(name, Optional.empty())).orElse(problem));
    }

    /**
     * Finds the partitions of members that have stopped sending heartbeats. No other member takes over these partitions
     * until the session expires, which may take many minutes.
     */
    private void findSilentMembers() {
        Map<String, Member> missed = application.membership().members().stream()
                .filter(member -> DiagnosisTimeouts.RESTART.hasPassed(member.lastSeen(), application.observed()))
                .collect(Collectors.toMap(Member::id, member -> member, (one, other) -> one));
        List<PartitionOffsets> unattended = offsets.in(PartitionState.UNATTENDED).stream()
                .filter(each -> each.member().filter(missed::containsKey).isPresent())
                .filter(each -> each.backlog().map(Backlog::holdsRecords).orElse(true))
                .toList();
        if (unattended.isEmpty()) {
            return;
        }
        List<Member> silent = unattended.stream()
                .flatMap(each -> each.member().stream())
                .map(missed::get)
                .toList();
        Instant since = silent.stream()
                .map(Member::lastSeen)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        PartitionOffsets first = unattended.get(0);
        List<String> instances =
                silent.stream().map(Member::instance).distinct().toList();
        List<String> topics =
                unattended.stream().map(PartitionOffsets::topic).distinct().toList();
        String title = "Nobody reads " + unattended.size() + " of "
                + HumanReadable.plural(offsets.partitions().size(), "partition");
        FindingText text = FindingText.of(HumanReadable.names(instances) + " sent no heartbeat for "
                        + HumanReadable.duration(since, application.time()) + ". "
                        + (first.backlog().isPresent()
                                ? waiting(lag(unattended)) + " in " + HumanReadable.names(topics) + ". "
                                : ""))
                .then(Advice.forSilent(application, missed::containsKey, since))
                .nextStep(
                        "The others take over after session.timeout.ms, or when you remove its members from the group.");
        problems.add(Problem.of(Kind.NO_PROGRESS, "silent", title, text, since)
                .in(first)
                .atMember(first.member()));
    }

    private void findBlockedMembers() {
        List<PartitionOffsets> blocked = offsets.in(PartitionState.BLOCKED).stream()
                .sorted(Comparator.comparing((PartitionOffsets each) ->
                                each.blockage().orElseThrow().age())
                        .reversed())
                .toList();
        if (blocked.isEmpty()) {
            return;
        }
        PartitionOffsets first = blocked.get(0);
        Blockage longest = first.blockage().orElseThrow();
        Instant since = application.time().minus(longest.age());
        long records = blocked.stream()
                .flatMap(each -> each.blockage().stream())
                .mapToLong(Blockage::records)
                .sum();
        boolean exact = blocked.stream().allMatch(each -> each.backlog().isPresent());
        List<String> instances = blocked.stream()
                .flatMap(each -> each.member().flatMap(application.instances()::ofMember).stream())
                .distinct()
                .toList();
        String title = (Advice.readsOn(application, first, since) ? "Commits stand" : "Blocked") + " at offset "
                + longest.offset() + " of " + first.topic() + ", partition " + first.partition();
        String who =
                instances.isEmpty() ? "Nothing was committed" : HumanReadable.names(instances) + " committed nothing";
        FindingText text = FindingText.of(who + " for " + HumanReadable.duration(longest.age()) + others(blocked) + ". "
                        + (exact ? "" : "At least ") + waiting(records) + ".")
                .then(Advice.forBlocked(application, first, since));
        problems.add(locate(Problem.of(Kind.NO_PROGRESS, BLOCKED, title, text, since), first, longest.offset()));
    }

    /**
     * Finds the members that fall behind. The partitions of a member are assessed together, because the member may work
     * through them one after another.
     */
    private void findSlowMembers() {
        Predicate<PartitionOffsets> hasTrend =
                each -> each.state() == PartitionState.BEHIND && each.trend().isPresent();
        Function<PartitionOffsets, String> member = each -> each.member().orElse("");
        List<PartitionOffsets> standing = grouped(hasTrend, member).values().stream()
                .filter(this::isFallingBehind)
                .flatMap(ofMember -> StandingCommits.among(ofMember, application).stream())
                .toList();
        // An application has one problem about blocked partitions, and a member that commits nothing matters more.
        if (!standing.isEmpty() && offsets.in(PartitionState.BLOCKED).isEmpty()) {
            addStandingCommits(standing);
        }
        List<PartitionOffsets> behind =
                grouped(hasTrend.and(each -> !standing.contains(each)), member).values().stream()
                        .filter(this::isFallingBehind)
                        .flatMap(List::stream)
                        .toList();
        Collection<List<PartitionOffsets>> byTopic = behind.stream()
                .collect(Collectors.groupingBy(PartitionOffsets::topic, TreeMap::new, Collectors.toList()))
                .values();
        long most = byTopic.stream().mapToLong(LagDiagnosis::lag).max().orElse(0);
        // Among topics with a similar lag, take the first by name, so that the title does not change with each commit.
        byTopic.stream()
                .filter(topic -> 2 * lag(topic) >= most)
                .findFirst()
                .ifPresent(topic -> addFallingBehind(topic, standing));
    }

    /**
     * Adds the problem of partitions that their members pass over. It has no advice, because several causes fit. Such
     * a member makes some progress, but not enough. So an operator who ignores falling behind does not want an alarm,
     * and one who only ignores a lack of progress does.
     */
    private void addStandingCommits(List<PartitionOffsets> standing) {
        PartitionOffsets first = Collections.max(standing, Comparator.comparing(StandingCommits::stalled));
        Backlog backlog = first.minimumBacklog().orElseThrow();
        String who = first.member().flatMap(application.instances()::ofMember).orElse("Its member");
        String title = "Commits stand at offset " + backlog.offset() + " of " + first.topic() + ", partition "
                + first.partition();
        FindingText text = FindingText.of(who
                + " commits in its other partitions, but has not advanced in this one for "
                + HumanReadable.duration(backlog.stalled()) + others(standing) + ". " + waiting(lag(standing)) + ".");
        Instant since = application.time().minus(backlog.stalled());
        DeclaredLimits limits = application.declaredLimits();
        Kind kind = limits.ignores(Kind.FALLING_BEHIND) || limits.ignores(Kind.NO_PROGRESS)
                ? Kind.FALLING_BEHIND
                : Kind.NO_PROGRESS;
        problems.add(locate(Problem.of(kind, BLOCKED, title, text, since), first, backlog.offset()));
    }

    private boolean isFallingBehind(List<PartitionOffsets> partitions) {
        Trend trend = Trend.sum(partitions).orElseThrow();
        // A member that has just taken over late records is not to blame for them.
        if (!DiagnosisTimeouts.BEHIND.isOverAfter(trend.behind())) {
            return false;
        }
        Set<Timeliness> timeliness =
                partitions.stream().map(PartitionOffsets::timeliness).collect(Collectors.toSet());
        if (timeliness.contains(Timeliness.LATE_FOR_LONG)) {
            return trend.consumedPerSecond() > 0 || trend.grows();
        }

        return timeliness.contains(Timeliness.LATE)
                && (application.declaredLimits().maxDelay().isPresent()
                        || (overdue(partitions) >= FEW && trend.grows()));
    }

    private void addFallingBehind(List<PartitionOffsets> behind, List<PartitionOffsets> standing) {
        String topic = behind.get(0).topic();
        GroupOffsets inTopic = offsets.only(each -> each.topic().equals(topic));
        long records = lag(inTopic.partitions());
        Trend trend = Trend.sum(behind).orElseThrow();
        int total = inTopic.partitions().size();
        String scope = behind.size() < total ? ", counting " + behind.size() + " of " + total + " partitions" : "";
        String oldest = inTopic.age()
                .map(age -> ", the oldest for " + waited(age, inTopic.mayBeOlder()))
                .orElse("");
        Optional<Duration> maxDelay = application.declaredLimits().maxDelay();
        FindingText text = FindingText.of(
                        (inTopic.lag().isPresent() ? "" : "At least ") + waiting(records) + oldest + ".")
                .detail(rate(trend.arrivingPerSecond()) + " arrive per second, and " + rate(trend.consumedPerSecond())
                        + " are processed" + scope + ".")
                .detail(trend.shrinks() ? "That has not made up for the earlier input." : "")
                .evidence(maxDelay.map(max -> "They may wait for " + HumanReadable.duration(max) + ".")
                        .orElse(""));
        Instant since = application.time().minus(trend.behind());
        problems.add(withAdvice(
                Problem.of(Kind.FALLING_BEHIND, topic + " is falling behind", text, since)
                        .inTopic(topic),
                inTopic.only(each -> !standing.contains(each)).partitions(),
                inTopic.lag(),
                behind.get(0)));
    }

    /** Returns a problem of a topic that was last found to fall behind at the given time, with its present lag. */
    static Optional<Problem> withCurrentLag(Problem problem, Instant foundAt, Application application) {
        OptionalLong lag = application
                .figures(topic -> problem.topic().equals(Optional.of(topic)))
                .offsets()
                .lag();
        if (problem.kind() != Kind.FALLING_BEHIND || lag.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(problem.saying(FindingText.of(waiting(lag.getAsLong())
                        + " now. Topoxy last confirmed this problem "
                        + HumanReadable.duration(foundAt, application.time())
                        + " ago, and waits to see whether it is over."))
                .keepingCauseOf(problem));
    }

    /**
     * Adds advice about the first slow partition, unless one partition or member has nearly all records. The
     * partition with the highest lag is not used, because it changes with each commit.
     *
     * @param waiting the lag on the topic, which the problem's text gives
     */
    private Problem withAdvice(
            Problem problem, List<PartitionOffsets> inTopic, OptionalLong waiting, PartitionOffsets first) {
        Optional<PartitionOffsets> hot = withNearlyAll(inTopic, waiting, PartitionOffsets::partition);
        Optional<PartitionOffsets> ofSlowMember = withNearlyAll(inTopic, waiting, PartitionOffsets::member);
        Optional<String> member = hot.or(() -> ofSlowMember).orElse(first).member();
        MainActivity activity = MainActivity.ofMember(application, member, problem.since());
        if (hot.isPresent()) {
            return locate(problem, hot.get())
                    .adding(FindingText.of(
                            "Nearly all are in partition " + hot.get().partition() + "."))
                    .explainedBy(activity.whySlow("check whether a few keys have most of the records"));
        }
        boolean isOnlyOneBehind = inTopic.stream().allMatch(each -> each.equals(first) || each.isKeepingUp());
        Problem located = isOnlyOneBehind ? locate(problem, first) : problem;
        return ofSlowMember
                .flatMap(PartitionOffsets::member)
                .flatMap(application.instances()::ofMember)
                .map(instance -> located.adding(FindingText.of("Nearly all are at " + instance + "."))
                        .atMember(member))
                .orElse(located)
                .explainedBy(activity.whySlow(Advice.forScaling(application, member)));
    }

    /**
     * Groups partitions by a key. If one of several groups has nearly all waiting records, and nearly all overdue
     * ones, returns the first partition of that group. Either number alone depends on who has committed last.
     */
    private static Optional<PartitionOffsets> withNearlyAll(
            List<PartitionOffsets> all, OptionalLong waiting, Function<PartitionOffsets, ?> key) {
        long total = overdue(all);
        return all.stream().collect(Collectors.groupingBy(key)).values().stream()
                .filter(some -> some.size() < all.size() && overdue(some) > NEARLY_ALL * total)
                .filter(some -> waiting.isPresent() && lag(some) > NEARLY_ALL * waiting.getAsLong())
                .map(some -> some.get(0))
                .findFirst();
    }

    private static long overdue(List<PartitionOffsets> partitions) {
        return partitions.stream()
                .mapToLong(each -> each.backlog().map(Backlog::overdue).orElseGet(each::leastLag))
                .sum();
    }

    private Problem locate(Problem problem, PartitionOffsets partition) {
        return locate(
                problem,
                partition,
                partition.minimumBacklog().map(Backlog::offset).orElse(0L));
    }

    private Problem locate(Problem problem, PartitionOffsets partition, long offset) {
        return problem.in(partition)
                .atOffset(offset)
                .inTask(application.taskOf(partition))
                .atMember(partition.member());
    }

    private static long lag(List<PartitionOffsets> partitions) {
        return partitions.stream().mapToLong(PartitionOffsets::leastLag).sum();
    }

    static String waiting(long records) {
        return HumanReadable.plural(records, "record") + (records == 1 ? " waits" : " wait");
    }

    static String waited(Duration age, boolean mayBeOlder) {
        return (mayBeOlder ? "at least " : "") + HumanReadable.duration(age);
    }

    private static String rate(double perSecond) {
        return Math.round(perSecond * 10) < 100
                ? String.valueOf(Math.round(perSecond * 10) / 10.0)
                : HumanReadable.count(perSecond);
    }
}
