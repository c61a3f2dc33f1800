package dev.topoxy.filters.monitor.judge.risk;

import dev.topoxy.filters.monitor.observe.offset.BrokerQueries;
import dev.topoxy.filters.monitor.observe.offset.BrokerQueries.Answers;
import dev.topoxy.filters.monitor.observe.offset.BrokerQueries.Stamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds out how old the records that wait are, without reading one. Brokers name the first offset that is not older than
 * a time. So this asks for older and older times, for as long as the answer lies beyond the position of a reader.
 */
final class RecordAges {

    /** The parts of the retention that records have used up. Most partitions only need the first question. */
    private static final double[] STEPS = {UnreadRecords.USED_UP, 0.625, 0.75, 0.8125, 0.875, 0.9375, 0.96875, 1};

    /** Records that wait in a topic with a limited retention. */
    record Waiting(UnreadRecords unread, Duration retention) {

        TopicPartition partition() {
            return unread.partition().name();
        }

        /** Negative timestamps have other meanings in a request. */
        Instant timeBefore(Instant now, double part) {
            return Collections.max(List.of(Instant.EPOCH, now.minus(used(part))));
        }

        Duration used(double part) {
            return Duration.ofMillis((long) (retention.toMillis() * part));
        }
    }

    private RecordAges() {}

    /** Returns the old records of each application. Blocks. */
    static Answers<String, List<RiskFacts.OldRecords>> ask(
            BrokerQueries queries, Map<String, List<Waiting>> applications, Instant now) {
        Map<String, List<RiskFacts.OldRecords>> found = new HashMap<>();
        Map<String, Throwable> errors = new HashMap<>();
        applications.keySet().forEach(name -> found.put(name, new ArrayList<>()));
        Map<String, List<Waiting>> open = applications;
        for (int i = 0; i < STEPS.length && !open.isEmpty(); i++) {
            double step = STEPS[i];
            Map<TopicPartition, Instant> times = new HashMap<>();
            open.values().forEach(all -> all.forEach(each -> times.put(each.partition(), each.timeBefore(now, step))));
            Answers<TopicPartition, Optional<Stamp>> answers = queries.firstRecords(times);
            if (answers.equals(Answers.none())) {
                return Answers.none();
            }
            Map<String, List<Waiting>> older = new HashMap<>();
            open.forEach((name, all) -> all.forEach(each -> {
                long before = answers.values().containsKey(each.partition())
                        ? answers.values()
                                .get(each.partition())
                                .map(Stamp::offset)
                                .orElse(each.unread.end())
                        : -1;
                if (each.unread.hasRecordsBefore(before)) {
                    Objects.requireNonNull(found.get(name))
                            .add(new RiskFacts.OldRecords(
                                    each.partition(), before, each.retention, now.plus(each.used(1 - step))));
                    older.computeIfAbsent(name, any -> new ArrayList<>()).add(each);
                }
                Optional.ofNullable(answers.errors().get(each.partition())).ifPresent(error -> errors.put(name, error));
            }));
            open = older;
        }
        found.keySet().removeAll(errors.keySet());
        return new Answers<>(found, errors);
    }
}
