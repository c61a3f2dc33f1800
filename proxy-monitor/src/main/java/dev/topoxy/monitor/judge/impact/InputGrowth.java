package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.STOPS;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopicFlow.Subtopology;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Predicts what more partitions in an input do to a Streams application. The group's leader and, with the streams
 * protocol, the group coordinator apply the same rules:
 *
 * <ol>
 *   <li>A subtopology has as many tasks as its largest source topic has partitions. So must its changelogs.
 *   <li>A repartition topic has as many partitions as its writer has tasks, unless the application sets the number.
 *   <li>Afterwards, a repartition topic that is joined with an external topic gets the number of that topic.
 *   <li>An existing internal topic with another number stops the application.
 * </ol>
 *
 * <p>If only repartition topics are joined, a leader gives all of them the highest number from rule 2. The group
 * coordinator of Kafka 4.3 takes the numbers that they already have.
 *
 * <p>A description does not show the number in rule 2. It follows from a topic that differs from its running writer.
 */
final class InputGrowth {

    private final TopicUser user;
    private final TopicFlow flow;
    private final Answers<String, Integer> partitions;
    private final String topic;
    private final int count;
    private final Set<String> repartitionTopics;
    private final List<String> patternInputs;
    private final Map<String, Subtopology> readers = new HashMap<>();
    private final Map<String, Integer> writerCounts = new HashMap<>();

    InputGrowth(TopicUser user, TopicFlow flow, Answers<String, Integer> partitions, TopicChange.AddPartitions change) {
        this.user = user;
        this.flow = flow;
        this.partitions = partitions;
        this.topic = change.topic();
        this.count = change.count();
        repartitionTopics = Set.copyOf(user.topics().topics(Role.REPARTITION::equals));
        patternInputs = user.topics().topics(Role.PATTERN_INPUT::equals);
        for (Subtopology each : flow.subtopologies()) {
            each.sources().forEach(source -> readers.put(source, each));
            each.sinks().forEach(sink -> writerCounts.merge(sink, 1, Integer::sum));
        }
    }

    Impact impact() {
        String source = patternInputs.contains(topic) ? TopicFlow.PATTERN : topic;
        List<Subtopology> reading = flow.subtopologies().stream()
                .filter(each -> each.sources().contains(source))
                .toList();
        if (reading.size() != 1) {
            return UNKNOWN.because("Its topology does not show which subtopology reads the topic.");
        }
        Impact impact = impactOn(reading.get(0), source);
        return impact.outcome() == FINE && !user.topics().isDescribed()
                ? UNKNOWN.because("Without a description, Topoxy does not know all of its state stores."
                        + " Run `topoxy publish-topology`.")
                : impact;
    }

    private Impact impactOn(Subtopology reader, String source) {
        List<Impact> impacts = new ArrayList<>();
        if (reader.statefulSources().contains(source)) {
            impacts.add(WRONG_RESULTS.because("Keys move to other tasks, away from their state in "
                    + HumanReadable.names(reader.stores()) + "."
                    + (reader.sources().size() > 1 ? " If the topic is joined, it may stop instead." : "")));
        }
        List<String> sources = reader.sources().stream()
                .flatMap(each -> each.equals(TopicFlow.PATTERN) ? patternInputs.stream() : Stream.of(each))
                .toList();
        if (!partitions.values().keySet().containsAll(sources)) {
            impacts.add(unknownPartitions(sources));
            return Impact.worst(impacts.stream());
        }
        int tasks = sources.stream().mapToInt(this::partitionsOf).max().orElse(0);
        if (count > leastTasks(reader, tasks)) {
            reader.stores().forEach(store -> changelog(store).ifPresent(impacts::add));
            reader.sinks().stream()
                    .filter(repartitionTopics::contains)
                    .forEach(sink -> impacts.add(repartition(sink, reader, tasks)));
        }
        impacts.add(FINE.because("It keeps no state by the keys of this topic, and only rebalances."));
        return Impact.worst(impacts.stream());
    }

    /** A topic that was read through a pattern may belong to another subtopology, or may no longer match. */
    private int leastTasks(Subtopology reader, int tasks) {
        return reader.sources().contains(TopicFlow.PATTERN)
                ? Math.min(tasks, user.runningTasks().getOrDefault(reader.id(), 0))
                : tasks;
    }

    /** Returns the impact on a store that gets more tasks. Empty if its changelog is large enough. */
    private Optional<Impact> changelog(String store) {
        String changelog = InternalTopics.changelog(user.name(), store);
        if (partitions.errors().get(changelog) instanceof UnknownTopicOrPartitionException) {
            return Optional.of(UNKNOWN.because("Its store " + store + " has no changelog. If the store is restored"
                    + " from another input, the new tasks wait for partitions that this input lacks."));
        }
        if (!partitions.values().containsKey(changelog)) {
            return Optional.of(unknownPartitions(List.of(changelog)));
        }
        return count > partitionsOf(changelog) ? Optional.of(tooSmall("changelog", changelog)) : Optional.empty();
    }

    /** Returns the impact on a repartition topic whose writer gets more tasks than the {@code tasks} that it has. */
    private Impact repartition(String sink, Subtopology writer, int tasks) {
        Subtopology next = readers.get(sink);
        if (next == null || !partitions.values().containsKey(sink)) {
            return unknownPartitions(List.of(sink));
        }
        boolean isRunning = user.runningTasks().getOrDefault(writer.id(), 0) == tasks;
        if (flow.implicitRepartitions().containsAll(next.sources()) && count > partitionsOf(sink)) {
            return next.sources().size() == 1 || user.isClassic()
                    ? tooSmall("repartition topic", sink)
                    : UNKNOWN.because("With the streams protocol, the brokers may keep the partitions of " + sink
                            + " if it is joined with another repartition topic. Otherwise it stops.");
        }
        if (!isRunning) {
            return UNKNOWN.because("Its tasks do not all run, so Topoxy cannot tell whether " + sink
                    + " keeps its number of partitions.");
        }
        boolean isFixed = writer.stores().isEmpty()
                && next.sources().size() == 1
                && writerCounts.getOrDefault(sink, 0) == 1
                && partitionsOf(sink) != tasks;
        if (isFixed || count <= partitionsOf(sink) || followsJoinedInput(next)) {
            return FINE.because("The repartition topic " + sink + " keeps its "
                    + HumanReadable.plural(partitionsOf(sink), "partition") + ", so no key moves away from its state.");
        }
        return UNKNOWN.because("It stops, because " + sink + " would need " + count + " partitions, unless its code"
                + " sets `Repartitioned.numberOfPartitions`, or joins that topic with an input.");
    }

    /**
     * Returns whether rule 3 keeps the repartition topic of a subtopology as it is. Further repartition topics are sized
     * before that rule applies, so it does not protect them.
     */
    private boolean followsJoinedInput(Subtopology next) {
        return next.isJoin()
                && next.sources().stream()
                        .anyMatch(other -> !repartitionTopics.contains(other) && !other.equals(TopicFlow.PATTERN))
                && next.sinks().stream().noneMatch(repartitionTopics::contains);
    }

    private Impact tooSmall(String kind, String internal) {
        return STOPS.because("Its " + kind + " " + internal + " has "
                + HumanReadable.plural(partitionsOf(internal), "partition") + ", and would need " + count + ".");
    }

    private Impact unknownPartitions(List<String> topics) {
        List<String> missing = topics.stream()
                .filter(each -> !partitions.values().containsKey(each))
                .toList();
        return UNKNOWN.because("The brokers do not show the partitions of " + HumanReadable.names(missing) + ".");
    }

    private int partitionsOf(String name) {
        return partitions.values().getOrDefault(name, 0);
    }
}
