package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.STOPS;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.filters.support.HumanReadable;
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
import java.util.Set;
import java.util.TreeSet;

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
    }

    Impact impact() {
        List<Subtopology> readers = readersOf(source);
        if (readers.size() != 1) {
            return UNKNOWN.because("Its topology does not show which subtopology reads the topic.");
        }
        Subtopology reader = readers.get(0);
        List<Impact> impacts = new ArrayList<>(List.of(onTasks(reader)));
        if (reader.statefulSources().contains(source)) {
            impacts.add(WRONG_RESULTS.because("Keys move to other tasks, away from their state in "
                    + HumanReadable.names(reader.stores()) + "."));
        }
        if (!topology.isDescribed()) {
            impacts.add(
                    0,
                    UNKNOWN.because("Without a description, Topoxy does not know all of its state stores."
                            + " Run `topoxy publish-topology`."));
        }
        Impact worst = Impact.worst(impacts);
        List<Condition> conditions = new ArrayList<>(worst.conditions());
        conditions.addAll(new NewPartitions(user).ofStreams(storesAfter(reader)));
        return worst.provided(conditions);
    }

    /** Finds the obstacles that no setting avoids, and turns the others into conditions. */
    private Impact onTasks(Subtopology reader) {
        Forecast forecast = forecast(topology, false);
        List<String> written =
                reader.sinks().stream().filter(topology::mayBeFixed).toList();
        DescribedTopology fixed = topology.withFixedTopics(written);
        if (forecast instanceof Forecast.MayFail && forecast(fixed, false) instanceof Forecast.Runs) {
            String statement =
                    "Its code sets `Repartitioned.numberOfPartitions` for " + HumanReadable.names(written) + ".";
            return unlessStalled(fixed, List.of(new Condition(Name.FIXED_PARTITIONS, statement, describe(forecast))));
        }
        return forecast instanceof Forecast.Runs ? unlessStalled(topology, List.of()) : describe(forecast);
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
        if (topology.flow().hasPattern() && !now.containsKey(TopicFlow.PATTERN)) {
            return new Forecast.Unknown("Topoxy cannot tell how many partitions the topics of its patterns have.");
        }
        return Forecast.ofAny(user.protocols().stream()
                .map(protocol -> Forecast.of(
                        assumed,
                        user.runningTasks(),
                        new Situation(now, protocol, tasksIdle),
                        new Situation(afterwards, protocol, tasksIdle)))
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
    private List<String> storesAfter(Subtopology first) {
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
