package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.STOPS;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopicFlow.Subtopology;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.filters.topology.layout.Forecast;
import dev.topoxy.filters.topology.layout.Forecast.Situation;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Predicts what more partitions in an input do to a Streams application. A {@link Forecast} says whether Kafka still
 * runs it, and {@link NewPartitions} whether it gets all records in time. This class adds whether keys leave their state.
 */
final class InputGrowth {

    private final TopicUser user;
    private final DescribedTopology topology;
    private final String source;
    private final Map<String, Integer> now;
    private final Map<String, Integer> afterwards;
    private final int target;

    /** Whether the partitions have been added already. {@code now} then has the number from before, if that is known. */
    private final boolean hasGrown;

    InputGrowth(
            TopicUser user,
            DescribedTopology topology,
            Map<String, Integer> partitions,
            TopicChange.AddPartitions change) {
        this.user = user;
        this.topology = topology;
        List<String> matches = user.topics().topics(Role.PATTERN_INPUT::equals);
        source = matches.contains(change.topic()) ? TopicFlow.PATTERN : change.topic();
        now = new HashMap<>();
        topology.topics().stream().filter(partitions::containsKey).forEach(each -> now.put(each, partitions.get(each)));
        List<Subtopology> withPattern = readersOf(TopicFlow.PATTERN);
        if (withPattern.size() == 1 && !matches.isEmpty() && partitions.keySet().containsAll(matches)) {
            // A pattern counts as its largest topic. One with more partitions than there are tasks no longer matches.
            int largest = matches.stream()
                    .mapToInt(each -> partitions.getOrDefault(each, 0))
                    .max()
                    .orElse(0);
            now.put(
                    TopicFlow.PATTERN,
                    Math.min(
                            largest,
                            user.runningTasks().getOrDefault(withPattern.get(0).id(), largest)));
        }
        afterwards = new HashMap<>(now);
        afterwards.merge(source, change.count(), Math::max);
        target = change.count();
        hasGrown = partitions.getOrDefault(change.topic(), 0) == target;
        if (hasGrown && !source.equals(TopicFlow.PATTERN)) {
            reader().ifPresent(reader -> now.put(source, formerSize(reader)));
        }
    }

    /** Unless a proxy has seen the topic grow, the reader's other topics still have the size that fitted it. */
    private int formerSize(Subtopology reader) {
        Stream<String> related = Stream.of(
                        reader.stores().stream().map(store -> InternalTopics.changelog(user.name(), store)),
                        reader.sinks().stream().filter(topology.repartitionTopics()::contains),
                        otherSources(reader))
                .flatMap(topics -> topics);
        return user.reading()
                .formerPartitions()
                .orElseGet(() -> related.mapToInt(this::partitionsOf)
                        .filter(size -> size > 0 && !runsAllTasks(reader))
                        .map(size -> Math.min(size, target))
                        .findFirst()
                        .orElse(target));
    }

    private boolean runsAllTasks(Subtopology reader) {
        return hasGrown && user.runningTasks().getOrDefault(reader.id(), 0) >= target;
    }

    DescribedTopology topology() {
        return topology;
    }

    /** Returns the subtopology that reads the topic, if the topology shows which one that is. */
    Optional<Subtopology> reader() {
        return Optional.of(readersOf(source)).filter(all -> all.size() == 1).map(all -> all.get(0));
    }

    /** Returns 0 for a topic that does not exist, or that the brokers do not show. */
    int partitionsOf(String topic) {
        return now.getOrDefault(topic, 0);
    }

    boolean hasHiddenTopics() {
        return !topology.topics().stream().allMatch(topic -> now.containsKey(topic) || topic.equals(TopicFlow.PATTERN));
    }

    Impact impact() {
        return reader().map(this::impact)
                .orElse(UNKNOWN.because("Its topology does not show which subtopology reads the topic."));
    }

    private Impact impact(Subtopology reader) {
        List<Impact> impacts = new ArrayList<>(List.of(onTasks(reader)));
        if (reader.statefulSources().contains(source)) {
            String stores = HumanReadable.names(reader.stores());
            impacts.add(
                    hasGrown && now.equals(afterwards)
                            ? UNKNOWN.because(
                                    "If the topic has ever grown, keys have left their state in " + stores + ".")
                            : WRONG_RESULTS.because(
                                    "Keys move to other tasks, away from their state in " + stores + "."));
        }
        if (!topology.isDescribed()) {
            impacts.add(
                    0,
                    UNKNOWN.because("Without a description, Topoxy does not know all of its state stores."
                            + " Run `topoxy publish-topology`."));
        }
        if (hasGrown) {
            impacts.add(0, new NewPartitions(user).afterChange());
            return Impact.worst(impacts);
        }
        Impact worst = Impact.worst(impacts);
        List<Condition> conditions = new ArrayList<>(worst.conditions());
        conditions.addAll(new NewPartitions(user).ofStreams(storesAfter(reader)));
        return worst.provided(conditions);
    }

    /** Finds the obstacles that no setting avoids, and turns the others into conditions. */
    private Impact onTasks(Subtopology reader) {
        if (isOnItsOwn(reader)) {
            return describe(new Forecast.Runs());
        }
        Forecast forecast = forecast(topology, false);
        List<String> written = fixableSinks(reader);
        DescribedTopology fixed = topology.withFixedTopics(written);
        if (forecast instanceof Forecast.MayFail && forecast(fixed, false) instanceof Forecast.Runs) {
            String statement =
                    "Its code sets `Repartitioned.numberOfPartitions` for " + HumanReadable.names(written) + ".";
            return unlessStalled(fixed, List.of(new Condition(Name.FIXED_PARTITIONS, statement, describe(forecast))));
        }
        return forecast instanceof Forecast.Runs ? unlessStalled(topology, List.of()) : describe(forecast);
    }

    /** Returns whether no other topic of the application depends on the number of the reader's tasks. */
    private boolean isOnItsOwn(Subtopology reader) {
        return reader.sources().size() == 1
                && reader.stores().isEmpty()
                && reader.sinks().stream().noneMatch(topology.repartitionTopics()::contains);
    }

    /** Returns the repartition topics that a subtopology writes, and whose size the code may set. */
    List<String> fixableSinks(Subtopology writer) {
        return writer.sinks().stream().filter(topology::mayBeFixed).toList();
    }

    /** Returns the merged inputs for which tasks would wait, if no obstacle is left once these have grown too. */
    List<String> inputsToGrowToo(Subtopology reader) {
        List<String> smaller = otherSources(reader)
                .filter(topic -> partitionsOf(topic) < target)
                .toList();
        Map<String, Integer> together = new HashMap<>(afterwards);
        smaller.forEach(topic -> together.put(topic, target));
        boolean helps = reader.stores().isEmpty()
                && !smaller.contains(TopicFlow.PATTERN)
                && smaller.stream().noneMatch(topology.repartitionTopics()::contains)
                && !(forecast(topology, true) instanceof Forecast.Runs)
                && forecast(topology, true, together) instanceof Forecast.Runs;
        return helps ? smaller : List.of();
    }

    /** Returns the application's other inputs, if it has a store that gets the records of several topics. */
    List<String> joinedInputs() {
        boolean joins = topology.flow().subtopologies().stream()
                .anyMatch(each -> each.statefulSources().size() > 1);
        return user.topics().topics(role -> joins && role == Role.INPUT).stream()
                .filter(topic -> !user.topics().writes().contains(topic))
                .toList();
    }

    private Stream<String> otherSources(Subtopology reader) {
        return reader.sources().stream().filter(topic -> !topic.equals(source));
    }

    private Impact unlessStalled(DescribedTopology running, List<Condition> others) {
        Forecast forecast = forecast(running, true);
        List<Condition> conditions = new ArrayList<>(others);
        if (!(forecast instanceof Forecast.Runs)) {
            conditions.add(new Condition(Name.NO_IDLING, "It has `max.task.idle.ms=-1`.", describe(forecast)));
        }
        return describe(new Forecast.Runs()).provided(conditions);
    }

    private Forecast forecast(DescribedTopology assumed, boolean tasksIdle) {
        return forecast(assumed, tasksIdle, afterwards);
    }

    /** An application that runs all its new tasks has proved that Kafka accepts its topics. It can only stall. */
    private Forecast forecast(DescribedTopology assumed, boolean tasksIdle, Map<String, Integer> grown) {
        boolean isAccepted = reader().filter(this::runsAllTasks).isPresent();
        if (topology.flow().hasPattern() && !now.containsKey(TopicFlow.PATTERN)) {
            return new Forecast.Unknown("Topoxy cannot tell how many partitions the topics of its patterns have.");
        }
        return Forecast.ofAny(user.protocols().stream()
                .map(protocol -> Forecast.of(
                        assumed,
                        user.runningTasks(),
                        isAccepted
                                ? new Situation(afterwards, protocol, false)
                                : new Situation(now, protocol, tasksIdle),
                        new Situation(grown, protocol, tasksIdle)))
                .toList());
    }

    private static Impact describe(Forecast forecast) {
        if (forecast instanceof Forecast.Fails fails) {
            return STOPS.because("It would " + fails.obstacle().describeWithEffect());
        }
        if (forecast instanceof Forecast.MayFail mayFail) {
            return UNKNOWN.because("It may " + mayFail.obstacle().describeWithEffect());
        }
        return forecast instanceof Forecast.Unknown unknown
                ? UNKNOWN.because(unknown.reason())
                : FINE.because("Its internal topics still fit, and no key moves away from its state.");
    }

    /** Returns the stores that records of a subtopology may reach through the topics that it writes. */
    List<String> storesAfter(Subtopology first) {
        Map<String, Subtopology> unvisited = new HashMap<>();
        topology.flow().subtopologies().forEach(each -> each.sources().forEach(topic -> unvisited.put(topic, each)));
        Set<String> stores = new TreeSet<>();
        Deque<String> written = new ArrayDeque<>(first.sinks());
        while (!written.isEmpty()) {
            String topic = written.remove();
            Subtopology next = unvisited.remove(topic);
            if (next != null) {
                written.addAll(next.sinks());
                if (next.statefulSources().contains(topic)) {
                    stores.addAll(next.stores());
                }
            }
        }
        return List.copyOf(stores);
    }

    private List<Subtopology> readersOf(String topic) {
        return topology.flow().subtopologies().stream()
                .filter(each -> each.sources().contains(topic))
                .toList();
    }
}
