package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.STOPS;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.filters.topology.TopicFlow.Subtopology;
import dev.topoxy.filters.topology.layout.DescribedTopology;
import dev.topoxy.filters.topology.layout.Forecast;
import dev.topoxy.filters.topology.layout.Forecast.Situation;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The tasks that read one input of a Streams application. Asks a {@link Forecast} what another size does to them. */
final class InputTasks {

    /**
     * Something that another size of the input does to the application.
     *
     * @param unless the condition under which it does not happen, if there is one
     */
    record Hazard(Impact impact, Optional<Condition> unless) {

        boolean isAvoidedBy(Condition.Name name) {
            return unless.filter(condition -> condition.name() == name).isPresent();
        }
    }

    private final TopicUser user;
    private final DescribedTopology topology;
    private final BrokerFacts facts;
    private final String source;
    private final Subtopology reader;
    private final Map<String, Integer> partitions = new HashMap<>();

    private InputTasks(
            TopicUser user, DescribedTopology topology, BrokerFacts facts, String source, Subtopology reader) {
        this.user = user;
        this.topology = topology;
        this.facts = facts;
        this.source = source;
        this.reader = reader;
        topology.topics()
                .forEach(topic -> Optional.ofNullable(facts.partitions().get(topic))
                        .ifPresent(size -> partitions.put(topic, size)));
        List<String> matches = user.topics().topics(Role.PATTERN_INPUT::equals);
        if (!matches.isEmpty() && facts.partitions().keySet().containsAll(matches)) {
            // A pattern counts as its largest topic. One with more partitions than there are tasks no longer matches.
            int largest = matches.stream()
                    .mapToInt(each -> facts.partitions().getOrDefault(each, 0))
                    .max()
                    .orElseThrow();
            onlyReader(topology, TopicFlow.PATTERN)
                    .map(withPattern -> user.runningTasks().getOrDefault(withPattern.id(), largest))
                    .ifPresent(tasks -> partitions.put(TopicFlow.PATTERN, Math.min(largest, tasks)));
        }
    }

    /** Returns empty unless the application's topology shows which subtopology reads the topic. */
    static Optional<InputTasks> of(TopicUser user, String topic, BrokerFacts facts) {
        String source = user.topics().topics(Role.PATTERN_INPUT::equals).contains(topic) ? TopicFlow.PATTERN : topic;
        return user.topology()
                .flatMap(topology -> onlyReader(topology, source)
                        .map(reader -> new InputTasks(user, topology, facts, source, reader)));
    }

    private static Optional<Subtopology> onlyReader(DescribedTopology topology, String topic) {
        List<Subtopology> readers = topology.flow().subtopologies().stream()
                .filter(each -> each.sources().contains(topic))
                .toList();
        return readers.size() == 1 ? Optional.of(readers.get(0)) : Optional.empty();
    }

    DescribedTopology topology() {
        return topology;
    }

    Subtopology reader() {
        return reader;
    }

    InputState state() {
        return new InputState(topology, reader, source, facts.cleanup());
    }

    boolean isPattern() {
        return source.equals(TopicFlow.PATTERN);
    }

    /** Returns the partitions that the input has now. */
    int size() {
        return sizeOf(source);
    }

    /** Returns 0 for a topic that does not exist, or that the brokers do not show. */
    int sizeOf(String topic) {
        return partitions.getOrDefault(topic, 0);
    }

    boolean hasHiddenTopics() {
        return !topology.topics().stream()
                .allMatch(topic -> partitions.containsKey(topic) || topic.equals(TopicFlow.PATTERN));
    }

    int runningTasks() {
        return user.runningTasks().getOrDefault(reader.id(), 0);
    }

    /** Returns the other topics that these tasks read. */
    List<String> otherSources() {
        return reader.sources().stream().filter(topic -> !topic.equals(source)).toList();
    }

    /** Returns the sizes of the tasks' changelogs, with 0 for a store that has none. */
    IntStream changelogSizes() {
        return reader.stores().stream().mapToInt(store -> sizeOf(InternalTopics.changelog(user.name(), store)));
    }

    /** Returns the sizes of the topics that may have followed from the input's size, the most telling first. */
    IntStream relatedSizes() {
        Stream<String> others = Stream.concat(
                reader.sinks().stream().filter(topology.repartitionTopics()::contains), otherSources().stream());
        return IntStream.concat(changelogSizes(), others.mapToInt(this::sizeOf)).filter(size -> size > 0);
    }

    /**
     * Returns the size of the input for which Kafka Streams has created the tasks' internal topics, if these show it. They
     * have the size of the largest topic that the tasks read. So for a smaller one, they do not show where its keys lay.
     */
    OptionalInt sizeOfState() {
        int others = otherSources().stream().mapToInt(this::sizeOf).max().orElse(0);
        IntStream implicitSinks = reader.sinks().stream()
                .filter(topic -> topology.repartitionTopics().contains(topic) && !topology.mayBeFixed(topic))
                .mapToInt(this::sizeOf);
        int tasks = IntStream.concat(changelogSizes(), implicitSinks)
                .filter(size -> size > 0)
                .findFirst()
                .orElse(Math.max(size(), others));
        if (otherSources().isEmpty()) {
            return OptionalInt.of(tasks);
        }
        int earlier = user.reading().formerPartitions().orElse(size());
        boolean holdsKeys = reader.statefulSources().contains(source);
        return (holdsKeys ? IntStream.of(earlier).filter(size -> size == tasks) : IntStream.of(size(), earlier))
                .filter(size -> Math.max(size, others) == tasks)
                .findFirst();
    }

    /** Returns the repartition topics that these tasks write, and whose size the code may set. */
    List<String> fixableSinks() {
        return reader.sinks().stream().filter(topology::mayBeFixed).toList();
    }

    /**
     * Returns why Kafka may not run the application if the input goes from one size to another.
     *
     * @param asSentence describes a certain obstacle in the right tense
     */
    List<Hazard> hazards(int from, int to, Function<Obstacle, String> asSentence) {
        if (isOnItsOwn()) {
            return List.of();
        }
        List<Hazard> hazards = new ArrayList<>();
        Map<String, Integer> afterwards = withSize(Math.max(from, to));
        DescribedTopology running = topology;
        Optional<Impact> refusal = impact(forecast(running, from, afterwards, false), asSentence);
        if (refusal.isPresent()) {
            running = topology.withFixedTopics(fixableSinks());
            if (refusal.get().outcome() != UNKNOWN
                    || !(forecast(running, from, afterwards, false) instanceof Forecast.Runs)) {
                return List.of(new Hazard(refusal.get(), Optional.empty()));
            }
            hazards.add(new Hazard(refusal.get(), Optional.of(Condition.fixedPartitions(fixableSinks()))));
        }
        impact(forecast(running, from, afterwards, true), asSentence)
                .ifPresent(stall -> hazards.add(new Hazard(stall, Optional.of(Condition.NO_IDLING))));
        return hazards;
    }

    /** Returns whether no other topic of the application depends on the number of these tasks. */
    private boolean isOnItsOwn() {
        return otherSources().isEmpty()
                && reader.stores().isEmpty()
                && reader.sinks().stream().noneMatch(topology.repartitionTopics()::contains);
    }

    /** Returns the merged inputs that are smaller than a size, if the application runs once they all have that size. */
    List<String> inputsToGrowToo(int target) {
        List<String> smaller =
                otherSources().stream().filter(topic -> sizeOf(topic) < target).toList();
        Map<String, Integer> together = withSize(Math.max(size(), target));
        smaller.forEach(topic -> together.put(topic, target));
        boolean helps = reader.stores().isEmpty()
                && !smaller.contains(TopicFlow.PATTERN)
                && smaller.stream().noneMatch(topology.repartitionTopics()::contains)
                && forecast(topology, size(), together, true) instanceof Forecast.Runs;
        return helps ? smaller : List.of();
    }

    private Map<String, Integer> withSize(int size) {
        Map<String, Integer> all = new HashMap<>(partitions);
        all.computeIfPresent(source, (topic, present) -> size);
        return all;
    }

    /** A forecast only reports what a change adds. If no size changes, it reports the stalls that there are now. */
    private Forecast forecast(DescribedTopology assumed, int from, Map<String, Integer> afterwards, boolean tasksIdle) {
        if (topology.flow().hasPattern() && !partitions.containsKey(TopicFlow.PATTERN)) {
            return new Forecast.Unknown("Topoxy cannot tell how many partitions the topics of its patterns have.");
        }
        Map<String, Integer> before = withSize(from);
        return Forecast.ofAny(user.protocols().stream()
                .map(protocol -> Forecast.of(
                        assumed,
                        user.runningTasks(),
                        new Situation(before, protocol, tasksIdle && !before.equals(afterwards)),
                        new Situation(afterwards, protocol, tasksIdle)))
                .toList());
    }

    private static Optional<Impact> impact(Forecast forecast, Function<Obstacle, String> asSentence) {
        if (forecast instanceof Forecast.Fails fails) {
            return Optional.of(STOPS.because(asSentence.apply(fails.obstacle())));
        }
        if (forecast instanceof Forecast.MayFail mayFail) {
            return Optional.of(UNKNOWN.because("It may " + mayFail.obstacle().describeWithEffect()));
        }
        return forecast instanceof Forecast.Unknown unknown
                ? Optional.of(UNKNOWN.because(unknown.reason()))
                : Optional.empty();
    }
}
