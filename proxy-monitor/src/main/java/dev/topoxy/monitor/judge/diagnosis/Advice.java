package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.TaskTime;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.member.MemberState;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Sentences of advice that are shared by several of the rules that find problems. The text of every problem follows
 * these guidelines:
 *
 * <ol>
 *   <li>The text says what was observed.
 *   <li>The text names a single cause only if the evidence excludes all other causes. Otherwise it lists the possible
 *       causes, with a way to tell them apart.
 *   <li>If a fix cannot be undone, a {@link Caution} says what would be lost, and refers to a procedure in the manual.
 * </ol>
 */
final class Advice {

    static final String HANG = "If it hangs, a thread dump shows where.";

    /**
     * Lists possible sources of an exception that follows a fetch. None of these sources causes an error that the proxy
     * could see in the traffic.
     */
    static final String EXCEPTIONS =
            "It may come from a record, from a result larger than `max.request.size`, or from another system.";

    static final String SHARED_ID = "If they are different applications, give each its own `application.id`.";

    /** Replaces {@link #askForSteps} if it is unknown which input has grown. */
    static final String ASK_FOR_STEPS =
            "run `topoxy topic INPUT --partitions COUNT` with the input's present count for the next steps";

    private static final CommandTemplate TOPIC_STEPS =
            new CommandTemplate("topoxy topic {topic} --partitions {number}");

    private Advice() {}

    /** Returns a clause with the command that prints the steps for an input that has grown to this size. */
    static String askForSteps(String input, int partitions) {
        return TOPIC_STEPS
                .with(List.of(input, partitions))
                .map(command -> "run `" + command + "` for the next steps")
                .orElse(ASK_FOR_STEPS);
    }

    /**
     * Returns the advice for topics that must have the same size, of which one may have grown.
     *
     * @param ask the result of {@link #askForSteps}
     */
    static FindingText forGrownInput(String ask) {
        return FindingText.EMPTY
                .nextStep("If an input has grown, stop the application, and " + ask
                        + ": see docs/problems.md#an-input-has-grown.")
                .caution(Caution.ADD_PARTITIONS);
    }

    /** Returns why a member that sends heartbeats may have committed nothing since the given time. */
    static FindingText forBlocked(Application application, PartitionOffsets partition, Instant since) {
        Optional<FindingText> obstacle =
                MainActivity.ofMember(application, partition.member(), since).obstacle();
        if (obstacle.isPresent()) {
            return obstacle.get();
        } else if (!application.obstacles().outages().isEmpty()) {
            return FindingText.of("It may wait for a broker that is down.").nextStep(HANG);
        } else if (!application.hasLiveMembers()) {
            return FindingText.of("Its consumers still fetch.")
                    .nextStep("If it commits at checkpoints, find out why these fail.");
        }
        FindingText hang = keepsPolling(application, partition.member(), since)
                ? FindingText.of("It keeps polling.")
                : FindingText.EMPTY.nextStep(HANG);
        return hang.then(besidesHang(application, partition, since));
    }

    private static FindingText besidesHang(Application application, PartitionOffsets partition, Instant since) {
        if (application.offsets().isShareGroup()) {
            return FindingText.EMPTY.nextStep("Check that it acknowledges its records.");
        } else if (!application.membership().isPlainConsumer()) {
            return FindingText.EMPTY.nextStep(
                    "Its task may wait because of `KafkaStreams.pause()` or a long `max.task.idle.ms`.");
        } else if (readsOn(application, partition, since)) {
            return FindingText.EMPTY.caution(Caution.RESTART_REPEATS).nextStep("Check that it commits its records.");
        }
        return FindingText.EMPTY
                .nextStep(
                        "If it keeps failing to read or commit, its log may say why. Also look for a call of `pause()` or a paused connector.")
                .then(forUnassignedTopics(application));
    }

    /**
     * Returns whether a plain consumer keeps fetching new records without committing. Some client libraries keep
     * fetching even while the application hangs.
     */
    static boolean readsOn(Application application, PartitionOffsets partition, Instant since) {
        return application.membership().isPlainConsumer()
                && application.positionHistory().bookmarks().stream()
                        .anyMatch(each -> each.name().equals(partition.name())
                                && each.fetched().at().isAfter(halfway(application, since)));
    }

    /** Returns a clause that says how a slow member can get less work. */
    static String forScaling(Application application, Optional<String> member) {
        boolean isPlain = application.membership().isPlainConsumer();
        List<PartitionOffsets> own =
                application.offsets().only(each -> each.member().equals(member)).partitions();
        int tasks = Collections.frequency(application.activeTasks().values(), member.orElse(""));
        long idle = application.membership().members().stream()
                .filter(each -> application.stateOf(each) == MemberState.RUNNING && each.hasNothingToRead())
                .count();
        if (application.offsets().isShareGroup()) {
            return "add consumers";
        } else if ((tasks > 0 ? tasks : own.size()) < 2) {
            return hasState(application)
                    ? "move to a larger topic with docs/move.md, because neither further instances nor added partitions give its state more tasks"
                    : "ask `topoxy topic --partitions` for a safe way to more partitions, because a further instance would get none";
        } else if (isPlain
                && own.stream().map(PartitionOffsets::topic).distinct().count() == own.size()) {
            return "spread its " + own.size() + " topics over several consumers, which the range assignor does not do";
        }
        return idle > 0
                ? "find out why " + HumanReadable.plural(idle, isPlain ? "consumer" : "thread") + " got nothing to read"
                : "add threads or instances";
    }

    private static boolean hasState(Application application) {
        return TaskTime.hasStores(application)
                || application
                        .partialTopology()
                        .filter(topology -> !topology.stores(application.name()).isEmpty())
                        .isPresent();
    }

    /**
     * Returns sentences about subscribed topics that were assigned to no member. That happens with kafkajs, whose group
     * leader only assigns its own topics, even to members that have subscribed to other topics.
     */
    private static FindingText forUnassignedTopics(Application application) {
        Instant since = application.membership().members().stream()
                .map(Member::tasksChanged)
                .min(Comparator.naturalOrder())
                .orElse(application.time());
        List<String> unassigned = application.topicUse().uses().stream()
                .filter(use -> use.kind() == TopicUse.Kind.SUBSCRIBED
                        && !DiagnosisTimeouts.SIMULTANEOUS.hasPassed(use.last(), since))
                .map(TopicUse.Use::topic)
                .filter(topic -> application.membership().members().stream()
                        .allMatch(member -> member.partitions()
                                .filter(own -> !own.byTopic().containsKey(topic))
                                .isPresent()))
                .toList();
        return unassigned.isEmpty() || application.instances().isPartial()
                ? FindingText.EMPTY
                : FindingText.of("Nobody was assigned " + HumanReadable.names(unassigned)
                                + ", although a member has subscribed.")
                        .nextStep("If different applications share this `group.id`, give each its own.");
    }

    /**
     * Returns the time halfway between the given time and now. Only activity after that time shows that the member does
     * not hang: a hang begins before the first missing commit, and a member only counts as blocked after two missing
     * commits.
     */
    private static Instant halfway(Application application, Instant since) {
        return since.plus(Duration.between(since, application.time()).dividedBy(2));
    }

    private static boolean keepsPolling(Application application, Optional<String> member, Instant since) {
        Instant halfway = halfway(application, since);
        return application.metrics().threads().stream()
                .filter(thread -> member.equals(Optional.of(thread.memberId())))
                .anyMatch(thread -> thread.secondsSincePoll().stream()
                        .anyMatch(seconds -> seconds >= 0
                                && seconds
                                        < Duration.between(halfway, thread.reportedAt())
                                                .toSeconds()));
    }

    /** Returns why members may have stopped sending heartbeats at the given time. */
    static FindingText forSilent(Application application, Predicate<String> members, Instant since) {
        return BrokerWait.ofMembers(application, members, since)
                .map(BrokerWait::advice)
                .orElse(
                        isConnected(application, members)
                                ? FindingText.of("It is still connected, but its host or network may be down.")
                                        .nextStep(HANG)
                                : FindingText.of("It may have been stopped, have crashed or be cut off.")
                                        .nextStep("Read the end of its log."));
    }

    /** Returns whether a present or former member still has a connection. */
    static boolean isConnected(Application application, Predicate<String> members) {
        return application.activity().threads().stream()
                .filter(ThreadActivity::connected)
                .anyMatch(thread -> thread.member().filter(members).isPresent());
    }
}
