package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.ResponseTimes;
import dev.topoxy.monitor.observe.query.TopicQueries;
import dev.topoxy.monitor.testkit.FakeQueries;
import dev.topoxy.monitor.testkit.WaitingQueries;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A proxy's own queries, as Kafka's admin client sends them: a batch returns when its last key has an answer or has
 * timed out. The keys of a {@link Neighbour} get its answers, and all others get those of the recording.
 */
record TimedQueries(
        RecordedBrokers recorded,
        Optional<Neighbour> neighbour,
        WaitingQueries tasks,
        ResponseTimes responseTimes,
        Duration timeout)
        implements FakeQueries {

    private static final Duration FULL_TIMEOUT = Duration.ofSeconds(13);

    TimedQueries(RecordedBrokers recorded, Optional<Neighbour> neighbour, WaitingQueries tasks) {
        this(recorded, neighbour, tasks, new ResponseTimes(FULL_TIMEOUT, tasks.clock()::nanoTime), FULL_TIMEOUT);
    }

    @Override
    public BrokerQueries within(Duration limit) {
        return new TimedQueries(recorded, neighbour, tasks, responseTimes, limit);
    }

    @Override
    public TopicQueries topics() {
        return recorded.topics();
    }

    private <K, V> Answers<K, V> respond(Answers<K, V> ofRecording, Function<K, V> ofNeighbour) {
        Answers<K, V> all = new Answers<>(
                new HashMap<>(ofRecording.values()), new HashMap<>(ofRecording.errors()), new HashSet<>());
        neighbour.ifPresent(other -> other.answer(all, ofNeighbour));
        Duration delay = all.late().isEmpty()
                ? Duration.ZERO
                : neighbour.orElseThrow().trouble().delay();
        if (delay.compareTo(timeout) > 0) {
            all.values().keySet().removeAll(all.late());
            all.late().forEach(key -> all.errors().put(key, new TimeoutException()));
        } else if (!delay.isZero()) {
            tasks.sleep(delay);
            responseTimes.responded("slow", delay);
        }
        if (all.errors().values().stream().anyMatch(TimeoutException.class::isInstance)) {
            tasks.sleep(timeout);
        }
        return all;
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<OffsetAndMetadata>>> commits(
            Map<String, Set<TopicPartition>> partitions) {
        return respond(recorded.commits(partitions), Neighbour::commits);
    }

    @Override
    public Answers<String, Map<TopicPartition, Optional<ShareOffset>>> shareOffsets(
            Map<String, Set<TopicPartition>> partitions) {
        return respond(recorded.shareOffsets(partitions), group -> Map.of());
    }

    @Override
    public Answers<TopicPartition, Long> offsets(Set<TopicPartition> partitions, Bound bound) {
        return respond(recorded.offsets(partitions, bound), partition -> bound == Bound.START ? 0 : Neighbour.END);
    }

    @Override
    public Answers<TopicPartition, Optional<Stamp>> firstRecords(Map<TopicPartition, Instant> times) {
        return respond(recorded.firstRecords(times), partition -> Optional.empty());
    }

    @Override
    public Answers<String, Boolean> haveMembers(Set<String> groups) {
        return respond(recorded.haveMembers(groups), group -> false);
    }

    @Override
    public Answers<String, Set<String>> emptyGroups() {
        return recorded.emptyGroups();
    }

    @Override
    public Map<TopicPartition, String> transactions(Map<TopicPartition, Long> firstOffsets) {
        return recorded.transactions(firstOffsets);
    }

    @Override
    public Set<Integer> runningBrokers() {
        return recorded.runningBrokers();
    }

    @Override
    public Optional<String> whyUnavailable() {
        return recorded.whyUnavailable();
    }
}
