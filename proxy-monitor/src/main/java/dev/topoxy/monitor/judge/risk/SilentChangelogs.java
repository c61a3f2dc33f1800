package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.monitor.observe.offset.StreamTime;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Stamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Guesses from offsets and timestamps which changelogs a classic application has stopped writing. A changelog record has
 * the timestamp of the record that caused it, and a commit has the newest timestamp that was processed. A changelog is
 * silent if the application has processed newer records of every topic that it reads, and so many of each input that the
 * changelog should have grown by {@value #MISSING_WRITES} records.
 *
 * <p>Example: a changelog got 50 records from the first 1,000 orders, and none from the next 200. It is silent. The
 * changelog of a table that nobody updates is not, because its input has no newer records. A changelog for which an
 * answer is missing is not silent either. Not thread-safe.
 */
final class SilentChangelogs {

    private static final int MISSING_WRITES = 10;

    /** Bounds the committed offsets that are in memory at a time. */
    private static final int APPLICATIONS_PER_BATCH = 50;

    private record Reader(String name, PartialTopology topology, List<String> changelogs) {}

    private final BrokerQueries brokers;
    private final Map<String, List<String>> found = new HashMap<>();

    /** Ends the search, so that a broker that hangs costs one timeout, and not one for each changelog. */
    private boolean hasTimedOut;

    private SilentChangelogs(BrokerQueries brokers) {
        this.brokers = brokers;
    }

    /** Returns the silent changelogs by application, sorted. Blocks. */
    static Map<String, List<String>> find(BrokerQueries brokers, List<RiskInspection> applications) {
        List<Reader> readers = applications.stream()
                .flatMap(each -> each.application().partialTopology().stream()
                        .map(topology -> new Reader(
                                each.application().name(), topology, UnusedTopicRules.unknownChangelogs(each))))
                .filter(reader -> !reader.changelogs.isEmpty())
                .toList();
        SilentChangelogs search = new SilentChangelogs(brokers);
        for (int from = 0; from < readers.size() && !search.hasTimedOut; from += APPLICATIONS_PER_BATCH) {
            search.examine(readers.subList(from, Math.min(readers.size(), from + APPLICATIONS_PER_BATCH)));
        }
        return search.found;
    }

    private void examine(List<Reader> readers) {
        Map<String, Integer> counts = valuesOf(brokers.topics()
                .partitionCounts(readers.stream()
                        .flatMap(reader -> reader.changelogs.stream())
                        .collect(Collectors.toSet())));
        Set<TopicPartition> all = counts.keySet().stream()
                .flatMap(topic -> partitions(topic, counts))
                .collect(Collectors.toSet());
        Map<TopicPartition, Long> ends = valuesOf(brokers.offsets(all, BrokerQueries.Bound.END));
        Map<TopicPartition, Optional<Instant>> newest =
                valuesOf(brokers.topics().newestTimestamps(ends.keySet()));
        var commits =
                valuesOf(brokers.commits(readers.stream().collect(Collectors.toMap(Reader::name, reader -> Set.of()))));
        for (Reader reader : readers) {
            Map<String, Map<TopicPartition, OffsetAndMetadata>> committed =
                    byTopic(commits.getOrDefault(reader.name, Map.of()));
            for (String changelog : reader.changelogs) {
                List<TopicPartition> partitions = partitions(changelog, counts).toList();
                long writes = partitions.stream()
                        .mapToLong(partition -> ends.getOrDefault(partition, 0L))
                        .sum();
                if (lastWrite(partitions, newest)
                        .filter(time -> hasPassed(time, reader.topology, committed))
                        .filter(time -> lacksWrites(time, writes, reader.topology, committed))
                        .isPresent()) {
                    found.computeIfAbsent(reader.name, first -> new ArrayList<>())
                            .add(changelog);
                }
            }
        }
    }

    private static Stream<TopicPartition> partitions(String topic, Map<String, Integer> counts) {
        return IntStream.range(0, counts.getOrDefault(topic, 0)).mapToObj(number -> new TopicPartition(topic, number));
    }

    private static Map<String, Map<TopicPartition, OffsetAndMetadata>> byTopic(
            Map<TopicPartition, Optional<OffsetAndMetadata>> commits) {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> byTopic = new HashMap<>();
        commits.forEach((partition, commit) ->
                commit.ifPresent(offset -> byTopic.computeIfAbsent(partition.topic(), first -> new HashMap<>())
                        .put(partition, offset)));
        return byTopic;
    }

    private static Optional<Instant> lastWrite(
            List<TopicPartition> partitions, Map<TopicPartition, Optional<Instant>> newest) {
        return newest.keySet().containsAll(partitions)
                ? partitions.stream()
                        .flatMap(partition -> newest.getOrDefault(partition, Optional.empty()).stream())
                        .max(Comparator.naturalOrder())
                : Optional.empty();
    }

    /** Includes the repartition topics, because the store of a subtopology that is behind is still in use. */
    private static boolean hasPassed(
            Instant time, PartialTopology topology, Map<String, Map<TopicPartition, OffsetAndMetadata>> committed) {
        return Stream.concat(topology.sourceTopics().stream(), topology.repartitionTopics().stream())
                .allMatch(topic -> committed.getOrDefault(topic, Map.of()).values().stream()
                        .anyMatch(commit -> StreamTime.of(commit.metadata()) > time.toEpochMilli()));
    }

    /** Leaves out the repartition topics, because Kafka Streams deletes their processed records. */
    private boolean lacksWrites(
            Instant lastWrite,
            long writes,
            PartialTopology topology,
            Map<String, Map<TopicPartition, OffsetAndMetadata>> committed) {
        List<Map<TopicPartition, OffsetAndMetadata>> inputs = topology.sourceTopics().stream()
                .map(topic -> committed.getOrDefault(topic, Map.of()))
                .toList();
        if (hasTimedOut || inputs.isEmpty()) {
            return false;
        }
        Map<TopicPartition, Optional<Stamp>> firstNewer = valuesOf(brokers.firstRecords(inputs.stream()
                .flatMap(input -> input.keySet().stream())
                .collect(Collectors.toMap(partition -> partition, any -> lastWrite.plusMillis(1)))));
        return inputs.stream().allMatch(input -> expectedWrites(writes, input, firstNewer) >= MISSING_WRITES);
    }

    /** Returns how many writes the newer records of an input should have caused, at the rate of the older ones. */
    private static double expectedWrites(
            long writes,
            Map<TopicPartition, OffsetAndMetadata> input,
            Map<TopicPartition, Optional<Stamp>> firstNewer) {
        long older = 0;
        long newer = 0;
        for (var commit : input.entrySet()) {
            long processed = commit.getValue().offset();
            long boundary = firstNewer
                    .getOrDefault(commit.getKey(), Optional.empty())
                    .map(first -> Math.min(first.offset(), processed))
                    .orElse(processed);
            older += boundary;
            newer += processed - boundary;
        }
        return (double) writes * newer / Math.max(1, older);
    }

    private <K, V> Map<K, V> valuesOf(Answers<K, V> answers) {
        hasTimedOut |= !answers.timedOut().isEmpty();
        return answers.values();
    }
}
