package dev.topoxy.filters.diagnosis;

import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.HumanReadable;
import dev.topoxy.filters.diagnosis.Problem.Kind;
import dev.topoxy.filters.offset.GroupOffsets;
import dev.topoxy.filters.offset.PartitionOffsets;
import dev.topoxy.filters.offset.PartitionOffsets.Backlog;
import dev.topoxy.filters.offset.PartitionOffsets.Blockage;
import dev.topoxy.filters.offset.PartitionOffsets.Loss;
import dev.topoxy.filters.offset.PartitionOffsets.OpenTransaction;
import dev.topoxy.filters.offset.PartitionOffsets.Trend;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds, from offsets, records that wait too long for a running application, and records that it has lost. */
final class LagDiagnosis {

    /** Time for which records must be overdue. Shorter peaks of the input are no problem. */
    private static final Duration BEHIND = Duration.ofSeconds(45);

    /** Overdue records that are always acceptable. */
    private static final int FEW = 20;

    /** Factor by which the input must exceed the progress, so that it is no noise. */
    private static final double FASTER = 1.05;

    /** A wait that is a problem even if it does not grow, unless the progress exceeds the input by {@link #FASTER}. */
    private static final Duration LONG_WAIT = Duration.ofMinutes(5);

    /** Time for which a loss is reported at least, so that each proxy and reader can notice it. */
    private static final Duration LOSS_NOTICED = Duration.ofSeconds(20);

    /** Time for which it is reported while more can be lost. By default, brokers delete records every five minutes. */
    static final Duration LOSS_SHOWN = Duration.ofSeconds(330);

    /** Part of the lag that counts as nearly all. */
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
        diagnosis.findLosses();
        if (application.hasLiveMembers()) {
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

    private void findLosses() {
        Instant recently = application.time().minus(LOSS_SHOWN);
        grouped(
                        each -> each.loss()
                                .map(Loss::noticedAt)
                                .filter(recently::isBefore)
                                .isPresent(),
                        PartitionOffsets::topic)
                .forEach(this::addLoss);
    }

    private void addLoss(String topic, List<PartitionOffsets> partitions) {
        Instant noticed = partitions.stream()
                .flatMap(each -> each.loss().stream())
                .map(Loss::noticedAt)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        boolean hasCaughtUp = Diagnosis.isWorking(application)
                && partitions.stream()
                        .allMatch(each -> each.backlog()
                                .filter(backlog -> backlog.overdue() == 0)
                                .isPresent());
        if (hasCaughtUp && !noticed.plus(LOSS_NOTICED).isAfter(application.time())) {
            return;
        }
        long records = partitions.stream()
                .flatMap(each -> each.loss().stream())
                .mapToLong(loss -> loss.to() - loss.from())
                .sum();
        PartitionOffsets first = partitions.get(0);
        Loss loss = first.loss().orElseThrow();
        problems.add(locate(
                Problem.of(
                        Kind.RECORDS_LOST,
                        topic,
                        "About " + HumanReadable.plural(records, "record") + " of " + topic
                                + " were deleted before they were read",
                        "Partition " + first.partition() + " lost the offsets " + loss.from() + " to " + (loss.to() - 1)
                                + others(partitions) + ". Retention or a tool has removed them. Produce them again if"
                                + " you need them, and make retention.ms longer than the application is ever behind.",
                        noticed),
                first,
                loss.from()));
    }

    private static String others(List<PartitionOffsets> partitions) {
        int more = partitions.size() - 1;
        return more == 0
                ? ""
                : ", and " + HumanReadable.plural(more, "more partition") + (more == 1 ? " is" : " are") + " affected";
    }

    private void findOpenTransactions() {
        grouped(each -> each.openTransaction().isPresent(), PartitionOffsets::topic)
                .forEach(this::addOpenTransaction);
    }

    private void addOpenTransaction(String topic, List<PartitionOffsets> partitions) {
        PartitionOffsets first = partitions.get(0);
        OpenTransaction open = first.openTransaction().orElseThrow();
        Optional<String> id = open.transactionalId();
        Problem problem = locate(
                        Problem.of(
                                Kind.OPEN_TRANSACTION,
                                topic,
                                "An open transaction blocks partition " + first.partition() + " of " + topic
                                        + " at offset " + open.offset(),
                                id.map(name -> "The transaction of " + name).orElse("It") + " has been open for "
                                        + HumanReadable.duration(open.age()) + others(partitions) + ". "
                                        + waiting(lag(partitions))
                                        + " behind it. Stop or fix its producer. The broker aborts it after that"
                                        + " producer's transaction.timeout.ms.",
                                application.time().minus(open.age())),
                        first,
                        open.offset())
                .withCommand(ShellCommand.DESCRIBE_PRODUCERS, topic, first.partition());
        problems.add(id.map(name -> problem.mentioning(name, Optional.empty())).orElse(problem));
    }

    private void findBlockedMembers() {
        List<PartitionOffsets> blocked = offsets.partitions().stream()
                .filter(each -> each.blockage().isPresent())
                .sorted(Comparator.comparing((PartitionOffsets each) ->
                                each.blockage().orElseThrow().age())
                        .reversed())
                .toList();
        if (blocked.isEmpty()) {
            return;
        }
        PartitionOffsets first = blocked.get(0);
        Blockage longest = first.blockage().orElseThrow();
        long records = blocked.stream()
                .flatMap(each -> each.blockage().stream())
                .mapToLong(Blockage::records)
                .sum();
        boolean exact = blocked.stream().allMatch(each -> each.backlog().isPresent());
        List<String> instances = blocked.stream()
                .flatMap(each -> each.member().flatMap(application::instanceOf).stream())
                .distinct()
                .toList();
        problems.add(locate(
                Problem.of(
                        Kind.NO_PROGRESS,
                        "blocked",
                        "Blocked at offset " + longest.offset() + " of " + first.topic() + ", partition "
                                + first.partition(),
                        (instances.isEmpty()
                                        ? "Nothing was committed"
                                        : HumanReadable.names(instances) + " committed nothing")
                                + " for " + HumanReadable.duration(longest.age()) + others(blocked) + ". "
                                + (exact ? "" : "At least ") + waiting(records)
                                + ". Take a thread dump: the application probably waits for another system.",
                        application.time().minus(longest.age())),
                first,
                longest.offset()));
    }

    /** A member may work off one partition after another, so its partitions only count together. */
    private void findSlowMembers() {
        List<PartitionOffsets> behind = grouped(
                        each -> each.trend().isPresent() && each.backlog().isPresent(),
                        each -> each.member().orElse(""))
                .values()
                .stream()
                .filter(LagDiagnosis::isFallingBehind)
                .flatMap(List::stream)
                .toList();
        behind.stream()
                .collect(Collectors.groupingBy(PartitionOffsets::topic, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .max(Comparator.comparingLong(LagDiagnosis::lag))
                .ifPresent(this::addFallingBehind);
    }

    private static boolean isFallingBehind(List<PartitionOffsets> partitions) {
        Trend trend = trend(partitions);
        long overdue = partitions.stream()
                .flatMap(each -> each.backlog().stream())
                .mapToLong(Backlog::overdue)
                .sum();
        if (trend.behind().compareTo(BEHIND) < 0 || overdue < FEW) {
            return false;
        }
        boolean isLong = trend.behind().compareTo(LONG_WAIT) >= 0
                && overdue >= trend.consumedPerSecond() * LONG_WAIT.toSeconds();
        return trend.arrivingPerSecond() > trend.consumedPerSecond() * (isLong ? 1 / FASTER : FASTER);
    }

    private static Trend trend(List<PartitionOffsets> partitions) {
        List<Trend> trends =
                partitions.stream().flatMap(each -> each.trend().stream()).toList();
        return new Trend(
                trends.stream()
                        .map(Trend::behind)
                        .max(Comparator.naturalOrder())
                        .orElseThrow(),
                trends.stream().mapToDouble(Trend::arrivingPerSecond).sum(),
                trends.stream().mapToDouble(Trend::consumedPerSecond).sum());
    }

    private void addFallingBehind(List<PartitionOffsets> behind) {
        String topic = behind.get(0).topic();
        GroupOffsets inTopic = offsets.only(each -> each.topic().equals(topic));
        long records = lag(inTopic.partitions());
        Trend trend = trend(behind);
        int total = inTopic.partitions().size();
        String scope = behind.size() < total ? ", counting " + behind.size() + " of " + total + " partitions" : "";
        String text = waiting(records)
                + inTopic.age()
                        .map(age -> ", the oldest for " + HumanReadable.duration(age))
                        .orElse("") + ". "
                + rate(trend.arrivingPerSecond()) + " arrive per second, and " + rate(trend.consumedPerSecond())
                + " are processed" + scope + ". ";
        PartitionOffsets highest = behind.stream()
                .max(Comparator.comparingLong(each -> each.lag().orElse(0)))
                .orElseThrow();
        List<PartitionOffsets> ofMember =
                inTopic.only(each -> each.member().equals(highest.member())).partitions();
        Optional<String> instance = highest.member().flatMap(application::instanceOf);
        Function<String, Problem> problem = advice -> Problem.of(
                        Kind.FALLING_BEHIND,
                        "",
                        topic + " is falling behind",
                        text + advice,
                        application.time().minus(trend.behind()))
                .inTopic(topic);
        if (total > 1 && highest.lag().orElse(0) >= NEARLY_ALL * records) {
            problems.add(locate(
                    problem.apply(
                            "Nearly all are in partition " + highest.partition() + ", so more instances do not help."),
                    highest,
                    highest.backlog().orElseThrow().offset()));
        } else if (instance.isPresent()
                && ofMember.size() < inTopic.partitions().size()
                && lag(ofMember) >= NEARLY_ALL * records) {
            problems.add(problem.apply("Nearly all are at " + instance.get() + ". Check that instance.")
                    .atMember(highest.member()));
        } else {
            problems.add(problem.apply("Make the processing faster, or add threads or instances."));
        }
    }

    private Problem locate(Problem problem, PartitionOffsets partition, long offset) {
        return problem.inTopic(partition.topic())
                .inPartition(OptionalInt.of(partition.partition()))
                .atOffset(offset)
                .inTask(application.taskOf(partition.topic(), partition.partition()))
                .atMember(partition.member());
    }

    private static long lag(List<PartitionOffsets> partitions) {
        return partitions.stream().flatMapToLong(each -> each.lag().stream()).sum();
    }

    private static String waiting(long records) {
        return HumanReadable.plural(records, "record") + (records == 1 ? " waits" : " wait");
    }

    private static String rate(double perSecond) {
        return perSecond < 10 ? String.valueOf(Math.round(perSecond * 10) / 10.0) : HumanReadable.count(perSecond);
    }
}
