package dev.topoxy.monitor.model.application;

import dev.topoxy.filters.group.Tasks;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.model.offset.PartitionPosition;
import dev.topoxy.monitor.model.offset.PartitionTime;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The stream time of one task, which is the highest timestamp that the task had processed at its last commit.
 *
 * @param task the task id, or the name of the partition if it is unknown which subtopology reads the topic
 * @param partitions the task's partitions whose stream time is known, sorted
 * @param since when this stream time was first committed
 */
public record TaskTime(String task, List<TopicPartition> partitions, Instant time, Instant since, State state) {

    /** The last instant that all formats can show: the end of the year 9999. */
    private static final long MAX_MILLIS = 253_402_300_799_000L;

    /** How a stream time relates to the wall clock. */
    public enum State {
        /** A record with a future timestamp has moved the stream time into the future. */
        AHEAD,
        /** The stream time has not advanced for a while. */
        STANDING,
        /** The stream time advances, but is well behind the wall clock. */
        TRAILING,
        CURRENT
    }

    /** Returns "task 0_1" for a {@link #task} that is a task id, and "partition orders-1" for any other. */
    public static String label(String task) {
        return (isTaskId(task) ? "task " : "partition ") + task;
    }

    private static boolean isTaskId(String task) {
        return task.lastIndexOf('_') > task.lastIndexOf('-');
    }

    /** Returns the tasks of an application whose time is known, sorted. */
    public static List<TaskTime> all(Application application) {
        Set<TopicPartition> read = application.offsets().partitions().stream()
                .map(PartitionOffsets::name)
                .collect(Collectors.toSet());
        Map<String, Optional<String>> subtopologies = new HashMap<>();
        return application.positionHistory().bookmarks().stream()
                .filter(each -> each.time().isKnown() && read.contains(each.name()))
                .collect(Collectors.groupingBy(
                        each -> subtopologies
                                .computeIfAbsent(each.topic(), topic -> subtopologyOf(application, topic))
                                .map(id -> id + "_" + each.partition())
                                .orElseGet(each.name()::toString),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .entrySet()
                .stream()
                .map(task -> of(application, task.getKey(), task.getValue()))
                .sorted(Comparator.comparing(TaskTime::task, Tasks.BY_ID))
                .toList();
    }

    private static Optional<String> subtopologyOf(Application application, String topic) {
        return application.taskOf(topic, 0).map(Tasks::subtopology).or(() -> onlySubtopology(application));
    }

    private static Optional<String> onlySubtopology(Application application) {
        List<String> ids = application.activeTasks().keySet().stream()
                .map(Tasks::subtopology)
                .distinct()
                .toList();
        return ids.size() == 1
                        && !application.instances().isPartial()
                        && !application.membership().isPlainConsumer()
                ? Optional.of(ids.get(0))
                : Optional.empty();
    }

    private static TaskTime of(Application application, String task, List<PartitionPosition> partitions) {
        PartitionPosition leading = Collections.max(
                partitions, Comparator.comparingLong(each -> each.time().millis()));
        PartitionTime latest = leading.time();
        Instant time = Instant.ofEpochMilli(Math.min(latest.millis(), MAX_MILLIS));
        Instant now = application.time();
        Duration tolerance = tolerance(application);
        State state;
        if (leading.jumpAhead(now).isPresent()) {
            state = State.AHEAD;
        } else if (latest.since().plus(tolerance).isBefore(now)) {
            state = State.STANDING;
        } else {
            state = time.plus(tolerance).isBefore(latest.since()) ? State.TRAILING : State.CURRENT;
        }
        return new TaskTime(
                task, partitions.stream().map(PartitionPosition::name).toList(), time, latest.since(), state);
    }

    /**
     * Returns how far a stream time may be from the wall clock. The tolerance covers at least two commit intervals,
     * because stream times and writes are only updated by a commit.
     */
    private static Duration tolerance(Application application) {
        return DiagnosisTimeouts.STREAM_TIME.orLonger(
                application.offsets().commitInterval().multipliedBy(2));
    }

    /** Returns why the windows of a running application may emit nothing, as sentences for the user. */
    public static Optional<String> whyNoResults(Application application, List<TaskTime> tasks) {
        if (tasks.isEmpty() || !application.hasLiveMembers()) {
            return Optional.empty();
        }
        Optional<String> withheld = Optional.of(
                        "The application writes state, but no output. A final result is only emitted"
                                + " when stream time has passed the end of its window and the grace period.")
                .filter(any -> writesOnlyState(application));
        return Stream.concat(whyWindowsStayOpen(tasks, application.time()).stream(), withheld.stream())
                .reduce((first, second) -> first + " " + second);
    }

    private static Optional<String> whyWindowsStayOpen(List<TaskTime> tasks, Instant now) {
        List<TaskTime> standing = in(State.STANDING, tasks);
        List<TaskTime> trailing = in(State.TRAILING, tasks);
        if (!standing.isEmpty()) {
            Instant since = Collections.max(standing, Comparator.comparing(TaskTime::since)).since;
            return Optional.of(subject(standing) + " has not advanced for "
                    + HumanReadable.duration(since, now)
                    + ". Only a later record in the same task can close a window.");
        } else if (!trailing.isEmpty()) {
            Instant time = Collections.min(trailing, Comparator.comparing(TaskTime::time)).time;
            return Optional.of(subject(trailing) + " is up to " + HumanReadable.duration(time, now)
                    + " behind the clock. A window stays open until stream time has passed its end and its grace"
                    + " period.");
        }
        return Optional.empty();
    }

    private static List<TaskTime> in(State state, List<TaskTime> tasks) {
        return tasks.stream().filter(task -> task.state == state).toList();
    }

    private static String subject(List<TaskTime> tasks) {
        List<String> names = tasks.stream().map(TaskTime::task).toList();
        String noun = names.stream().allMatch(TaskTime::isTaskId) ? "task" : "partition";
        return "The stream time of " + noun + (names.size() == 1 ? " " : "s ") + HumanReadable.names(names);
    }

    /** Returns whether the metrics or the topics of an application show that it has a state store. */
    public static boolean hasStores(Application application) {
        return !application.metrics().stores().isEmpty()
                || application
                        .discovered()
                        .filter(group -> !group.changelogs().isEmpty())
                        .isPresent()
                || application.topicUse().uses().stream()
                        .anyMatch(use -> InternalTopics.isChangelog(application.name(), use.topic()));
    }

    private static boolean writesOnlyState(Application application) {

        Set<String> written = application
                .topicUse()
                .topics(TopicUse.Kind.WRITTEN, application.time().minus(tolerance(application)));
        return written.stream().allMatch(application::isInternal)
                && written.stream().anyMatch(topic -> InternalTopics.isChangelog(application.name(), topic));
    }
}
