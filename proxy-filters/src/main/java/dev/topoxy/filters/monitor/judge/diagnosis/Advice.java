package dev.topoxy.filters.monitor.judge.diagnosis;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.monitor.model.application.Application;
import dev.topoxy.filters.monitor.model.application.HumanReadable;
import dev.topoxy.filters.monitor.model.application.Patience;
import dev.topoxy.filters.monitor.observe.activity.ThreadActivity;
import dev.topoxy.filters.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Advice that several rules give. The text of every problem follows these rules:
 *
 * <ol>
 *   <li>It says what was seen.
 *   <li>It names one cause only if the evidence excludes the others. Otherwise it lists those that remain, with a way to
 *       tell them apart.
 *   <li>If a fix cannot be undone, it says what would be lost, and refers to a procedure in the manual.
 * </ol>
 */
final class Advice {

    /** For a thread that is known not to poll. */
    static final String HANG = "A thread dump shows where it hangs.";

    /** Follows a sentence about an exception. None of the examples causes an error on the wire. */
    static final String EXCEPTIONS = "Typical causes are a record that cannot be processed, a result larger than"
            + " `max.request.size`, and another system that is down.";

    static final String REBUILD = "Rebuilding the state repeats all output, and loses what the input no longer has."
            + " If you need to, follow docs/problems.md#rebuild-the-state.";

    static final String SHARED_ID = "If they are different applications, give each its own `application.id`.";

    private Advice() {}

    /** Returns why a member that sends heartbeats may have committed nothing since some time. */
    static String forBlocked(Application application, Optional<String> member, Instant since) {
        return MainActivity.ofMember(application, member, since).obstacle().orElseGet(() -> {
            if (!application.obstacles().outages().isEmpty()) {
                return "It may wait for a broker that is down. A thread dump shows whether it hangs in Kafka's clients"
                        + " or in the application's code.";
            } else if (!application.hasLiveMembers()) {
                return "Its consumers still fetch. If it commits at checkpoints, find out why these fail.";
            }
            if (application.offsets().isShareGroup()) {
                return "It hangs, or does not acknowledge its records. A thread dump shows a hang, and its log a failure.";
            }
            boolean polls = keepsPolling(application, member, since);
            if (application.membership().isPlainConsumer()) {
                return (polls
                                ? "It keeps polling, so it does not hang. It has paused these partitions, or keeps"
                                        + " failing to read or commit a record. Look for an exception in its log. Without one,"
                                : "It hangs, has paused these partitions, or keeps failing to read or commit a record."
                                        + " A thread dump shows a hang, and its log a failure. Without either,")
                        + " look for a call of `pause()` or a paused connector."
                        + forUnassignedTopics(application);
            }
            return (polls
                            ? "Its thread keeps polling, so no processor hangs. Look"
                            : "A processor hangs, or the task is paused. A thread dump shows a hang. Without one, look")
                    + " for a call of `KafkaStreams.pause()` or a long `max.task.idle.ms`.";
        });
    }

    /** The leader of a kafkajs group assigns only its own topics, even to members that have subscribed to others. */
    private static String forUnassignedTopics(Application application) {
        Instant since = application.membership().members().stream()
                .map(Member::tasksChanged)
                .min(Comparator.naturalOrder())
                .orElse(application.time());
        List<String> unassigned = application.topicUse().uses().stream()
                .filter(use ->
                        use.kind() == TopicUse.Kind.SUBSCRIBED && !Patience.SAME_ROUND.hasPassed(use.last(), since))
                .map(TopicUse.Use::topic)
                .filter(topic -> application.membership().members().stream()
                        .allMatch(member -> member.partitions()
                                .filter(own -> !own.byTopic().containsKey(topic))
                                .isPresent()))
                .toList();
        return unassigned.isEmpty() || application.instances().isPartial()
                ? ""
                : " Nobody was assigned " + HumanReadable.names(unassigned) + ", although a member has subscribed."
                        + " If different applications share this `group.id`, give each its own.";
    }

    /** A hang begins before the first commit that is missing, and a member is only blocked after two of them. */
    private static boolean keepsPolling(Application application, Optional<String> member, Instant since) {
        Instant halfway = since.plus(Duration.between(since, application.time()).dividedBy(2));
        return application.metrics().threads().stream()
                .filter(thread -> member.equals(Optional.of(thread.memberId())))
                .anyMatch(thread -> thread.secondsSincePoll().stream()
                        .anyMatch(seconds -> seconds >= 0
                                && seconds
                                        < Duration.between(halfway, thread.reportedAt())
                                                .toSeconds()));
    }

    /** Returns why members may have stopped sending heartbeats at some time. */
    static String forSilent(Application application, Predicate<String> members, Instant since) {
        return BrokerWait.ofMembers(application, members, since)
                .map(BrokerWait::advice)
                .orElse(
                        isConnected(application, members)
                                ? "It is still connected, so its process hangs, or its host or network is down. If you can take a thread"
                                        + " dump, it shows where it hangs."
                                : "It was stopped, has crashed or is cut off. The end of its log says which.");
    }

    /** Returns whether a present or former member still has a connection. */
    static boolean isConnected(Application application, Predicate<String> members) {
        return application.activity().threads().stream()
                .filter(ThreadActivity::connected)
                .anyMatch(thread -> thread.member().filter(members).isPresent());
    }
}
