package dev.topoxy.it.health.day;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets of all applications over time, as Kafka's Admin client gets them from the broker. Offsets only grow, so the
 * samples before and after a time enclose its true value, however late they are. Thread-safe.
 */
final class TrueOffsets {

    static final int PARTITIONS = 2;

    static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

    /** The shortest time over which a rate may be averaged. */
    private static final Duration SHORTEST_AVERAGE = Duration.ofSeconds(4);

    /** The sums of an application's offsets: the ends of its inputs, its commits, and the ends of its outputs. */
    record Totals(long arrived, long committed, long written) {
        static final Totals ZERO = new Totals(0, 0, 0);

        long lag() {
            return arrived - committed;
        }
    }

    /** Both bounds are inclusive. */
    record Range(double low, double high) {

        boolean contains(double value) {
            return low <= value && value <= high;
        }

        Range widenedBy(double share) {
            return new Range(low * (1 - share), high * (1 + share));
        }
    }

    private final Admin admin;
    private final NavigableMap<Instant, Map<Facts, Totals>> byRequestTime = new ConcurrentSkipListMap<>();
    private final NavigableMap<Instant, Map<Facts, Totals>> byResponseTime = new ConcurrentSkipListMap<>();

    TrueOffsets(Admin admin) {
        this.admin = admin;
        byResponseTime.put(Instant.EPOCH, Map.of());
    }

    /** Adds a sample, unless the broker does not respond. */
    void sample(List<Facts> applications) {
        Instant requested = Instant.now();
        try {
            var groups = applications.stream()
                    .collect(Collectors.toMap(Facts::name, any -> new ListConsumerGroupOffsetsSpec()));
            var commits = admin.listConsumerGroupOffsets(groups).all().get(10, TimeUnit.SECONDS);
            var latest = applications.stream()
                    .flatMap(each -> Stream.concat(partitions(each.inputs()), outputs(each)))
                    .collect(Collectors.toMap(partition -> partition, any -> OffsetSpec.latest()));
            var ends = admin.listOffsets(latest).all().get(10, TimeUnit.SECONDS);
            ToLongFunction<TopicPartition> end =
                    partition -> Objects.requireNonNull(ends.get(partition)).offset();
            Map<Facts, Totals> sample = new HashMap<>();
            for (Facts each : applications) {
                long committed = commits.getOrDefault(each.name(), Map.of()).values().stream()
                        .filter(Objects::nonNull)
                        .mapToLong(OffsetAndMetadata::offset)
                        .sum();
                long arrived = partitions(each.inputs()).mapToLong(end).sum();
                sample.put(
                        each,
                        new Totals(
                                arrived, committed, outputs(each).mapToLong(end).sum()));
            }
            byRequestTime.put(requested, sample);
            byResponseTime.put(Instant.now(), sample);
        } catch (ExecutionException | TimeoutException e) {
            // The gap only widens the ranges.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Stream<TopicPartition> outputs(Facts application) {
        return partitions(Pipeline.allOutputs(application.name()));
    }

    private static Stream<TopicPartition> partitions(List<String> topics) {
        return topics.stream()
                .flatMap(topic -> IntStream.range(0, PARTITIONS).mapToObj(number -> new TopicPartition(topic, number)));
    }

    private Totals before(Facts application, Instant time) {
        return Objects.requireNonNull(byResponseTime.floorEntry(time))
                .getValue()
                .getOrDefault(application, Totals.ZERO);
    }

    /** Returns the first sample after a time. Waits for it if necessary. */
    Totals after(Facts application, Instant time) {
        if (byRequestTime.ceilingKey(time) == null) {
            await("the broker's offsets").until(() -> byRequestTime.ceilingKey(time) != null);
        }
        return Objects.requireNonNull(byRequestTime.ceilingEntry(time))
                .getValue()
                .getOrDefault(application, Totals.ZERO);
    }

    Totals latest(Facts application) {
        return before(application, Instant.now());
    }

    /** Waits until the application has committed more than it has now. */
    void awaitProgress(Facts application) {
        long committed = after(application, Instant.now()).committed;
        await("a commit of " + application.name()).until(() -> latest(application).committed > committed);
    }

    /** Returns the lags that follow from any end offsets and any commits of a period. */
    Range lag(Facts application, Instant from, Instant until) {
        Totals first = before(application, from);
        Totals last = after(application, until);
        return new Range(
                (double) Math.max(0, first.arrived - last.committed), (double) (last.arrived - first.committed));
    }

    /**
     * Returns the rates per second that averages within a period can have. An average can begin at any time, so the
     * windows overlap: a burst and the records after it may all be in one.
     */
    Range rate(Facts application, ToLongFunction<Totals> offset, Instant from, Instant until) {
        long least = Long.MAX_VALUE;
        long most = 0;
        for (Instant end = until; end.isAfter(from); end = end.minus(SAMPLE_INTERVAL)) {
            Instant start = end.minus(SHORTEST_AVERAGE);
            least = Math.min(
                    least,
                    offset.applyAsLong(before(application, end)) - offset.applyAsLong(after(application, start)));
            most = Math.max(
                    most, offset.applyAsLong(after(application, end)) - offset.applyAsLong(before(application, start)));
        }
        double seconds = (double) SHORTEST_AVERAGE.toSeconds();
        return new Range(Math.max(0, least) / seconds, most / seconds);
    }
}
