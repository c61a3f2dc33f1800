package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.offset.PartitionScoped;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import dev.topoxy.monitor.observe.query.BrokerQueries.Stamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds out how old unread records are, without fetching them. Given a timestamp, ListOffsets returns the first offset
 * whose record is not older than that timestamp. This class asks for older and older timestamps, for as long as the
 * returned offset is beyond the consumer's position. It never searches much further back than that position, because
 * the brokers may have to read remote storage to answer.
 */
final class RecordAges {

    /**
     * The harmless ages that are tried first, before the ages that are a risk. Most partitions only need the first
     * query.
     */
    private static final List<Duration> HARMLESS =
            List.of(Duration.ofMinutes(10), Duration.ofHours(2), Duration.ofDays(1));

    /** The ages that are a risk, as fractions of the retention time. */
    private static final double[] AT_RISK = {UnreadRecords.USED_UP, 0.625, 0.75, 0.8125, 0.875, 0.9375, 0.96875, 1};

    /** Records that wait in a topic with a limited retention. */
    record Waiting(UnreadRecords unread, Duration retention) {

        TopicPartition partition() {
            return unread.partition().name();
        }

        /**
         * Returns the ages to ask for, in ascending order. They include the age at which the coming loss turns from a
         * risk into a problem.
         */
        List<Duration> ages() {
            return Stream.of(
                            HARMLESS.stream().filter(age -> !isAtRisk(age)),
                            Arrays.stream(AT_RISK).mapToObj(this::used),
                            Stream.of(retention.minus(DiagnosisTimeouts.LOSS_AHEAD.duration()))
                                    .filter(this::isAtRisk))
                    .flatMap(ages -> ages)
                    .sorted()
                    .toList();
        }

        boolean isAtRisk(Duration age) {
            return age.compareTo(used(UnreadRecords.USED_UP)) >= 0;
        }

        /**
         * Returns the timestamp to ask for in a step. It is never negative, because negative timestamps have special
         * meanings in ListOffsets.
         */
        Instant timeAt(int step, Instant now) {
            return Collections.max(List.of(Instant.EPOCH, now.minus(ages().get(step))));
        }

        OldRecords olderThan(Duration age, long before, Instant now) {
            return new OldRecords(
                    unread.topic(), partition().partition(), before, retention, now.plus(retention.minus(age)));
        }

        private Duration used(double part) {
            return Duration.ofMillis((long) (retention.toMillis() * part));
        }
    }

    /**
     * The records of a partition before a given offset. Sidecars exchange this record by its component names, so do not
     * rename them.
     *
     * @param expiry when all these records will be older than the retention time that the topic had at the time of the
     *     query
     */
    record OldRecords(String topic, int partition, long before, Duration retention, Instant expiry)
            implements PartitionScoped {}

    private RecordAges() {}

    /** Returns the old records of each application. Blocks. */
    static Answers<String, List<OldRecords>> ask(
            BrokerQueries queries, Map<String, List<Waiting>> applications, Instant now) {
        Map<String, List<OldRecords>> found = new HashMap<>();
        Map<String, Throwable> errors = new HashMap<>();
        applications.keySet().forEach(name -> found.put(name, new ArrayList<>()));
        Map<String, List<Waiting>> open = applications;
        for (int i = 0; !open.isEmpty(); i++) {
            int step = i;
            Map<TopicPartition, Instant> times = new HashMap<>();
            open.values().forEach(all -> all.forEach(each -> times.put(each.partition(), each.timeAt(step, now))));
            Answers<TopicPartition, Optional<Stamp>> answers = queries.firstRecords(times);
            if (!answers.wasAsked()) {
                return Answers.notAsked();
            }
            Map<String, List<Waiting>> older = new HashMap<>();
            open.forEach((name, all) -> all.forEach(each -> {
                Optional<Stamp> first = answers.values().get(each.partition());
                long before = first == null ? -1 : first.map(Stamp::offset).orElse(each.unread.end());
                if (each.unread.hasRecordsBefore(before)) {
                    List<Duration> ages = each.ages();
                    if (each.isAtRisk(ages.get(step))) {
                        Objects.requireNonNull(found.get(name)).add(each.olderThan(ages.get(step), before, now));
                    }
                    if (step + 1 < ages.size()) {
                        older.computeIfAbsent(name, any -> new ArrayList<>()).add(each);
                    }
                }
                Optional.ofNullable(answers.errors().get(each.partition())).ifPresent(error -> errors.put(name, error));
            }));
            open = older;
        }
        found.keySet().removeAll(errors.keySet());
        return new Answers<>(found, errors);
    }
}
