package dev.topoxy.monitor.observe.query;

import dev.topoxy.monitor.observe.query.BrokerQueries.Stamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the timestamp of the record at an offset, without reading the record. ListOffsets only answers the opposite
 * question: which is the first offset at or after a time? So the search goes back in growing steps until it gets an
 * earlier offset, and then does a binary search. That takes fewer than twenty requests. An inexact result is slightly
 * later than the real timestamp, so that the age of the record is not overstated.
 *
 * <p>For example, for a record that is ten minutes old, the search goes back 30 seconds, 4 minutes and 32 minutes. The
 * binary search then runs between 4 and 32 minutes. It ends when the broker returns exactly the wanted offset, or when
 * the interval is at most 0.5 % of the record's age, here 3 seconds.
 */
public final class RecordTimestampSearch {

    /** An offset in a partition. */
    public record Place(TopicPartition partition, long offset) {}

    private static final Duration FIRST_STEP = Duration.ofSeconds(30);
    private static final int GROWTH = 8;

    /** The search goes back no further, because a query for an earlier time may make a broker read remote storage. */
    private static final Duration MAX_AGE = Duration.ofDays(30);

    /** The result may be too late by the record's age divided by this divisor. */
    private static final int PRECISION = 200;

    /** Searches must not hold up the other queries for long. */
    private static final int MAX_BATCHES = 200;

    private final Place place;
    private final Instant now;

    /** The lower bound of the record's timestamp. Null until the search has found an earlier record. */
    private @Nullable Instant from;

    /** The upper bound of the record's timestamp. */
    private Instant before;

    /** The timestamp of the closest later record. */
    private Optional<Instant> next = Optional.empty();

    private boolean isExact;

    private RecordTimestampSearch(Place place, Instant now) {
        this.place = place;
        this.now = now;
        before = now;
    }

    /**
     * Returns the timestamp of the record at each place. A place is left out if the brokers do not answer, or if the
     * rate limit for queries is reached first. Searches in the same partition take turns. Blocks.
     */
    public static Map<Place, Instant> find(
            BrokerQueries brokers, Collection<Place> places, QueryBudget.Priority priority, Instant now) {
        List<RecordTimestampSearch> open = new ArrayList<>(places.stream()
                .distinct()
                .map(place -> new RecordTimestampSearch(place, now))
                .toList());
        Map<Place, Instant> found = new HashMap<>();
        for (int batch = 0;
                batch < MAX_BATCHES && !open.isEmpty() && brokers.budget().allows(priority);
                batch++) {
            Map<TopicPartition, Instant> times = new HashMap<>();
            Map<TopicPartition, RecordTimestampSearch> asking = new HashMap<>();
            open.forEach(search -> asking.putIfAbsent(search.place.partition, search));
            asking.forEach((partition, search) -> times.put(partition, search.question()));
            Map<TopicPartition, Optional<Stamp>> answers =
                    brokers.firstRecords(times).values();
            asking.forEach((partition, search) ->
                    Optional.ofNullable(answers.get(partition)).ifPresent(search::narrow));
            asking.values().stream()
                    .filter(RecordTimestampSearch::isDone)
                    .forEach(search -> search.result().ifPresent(time -> found.put(search.place, time)));
            open.removeIf(search -> search.isDone() || !answers.containsKey(search.place.partition));
        }
        return found;
    }

    private Duration age() {
        return Duration.between(before, now);
    }

    private Instant question() {
        if (from == null) {
            return now.minus(age().isZero() ? FIRST_STEP : age().multipliedBy(GROWTH));
        }
        return from.plus(Duration.between(from, before).dividedBy(2));
    }

    private void narrow(Optional<Stamp> answer) {
        Instant asked = question();
        if (answer.isPresent() && answer.get().offset() < place.offset) {
            from = answer.get().time().isAfter(asked) ? answer.get().time() : asked;
        } else {
            before = asked;
            next = answer.map(Stamp::time);
            isExact = answer.filter(stamp -> stamp.offset() == place.offset).isPresent();
        }
    }

    private boolean isDone() {
        if (from == null) {
            return isExact || age().multipliedBy(GROWTH).compareTo(MAX_AGE) > 0;
        }
        return isExact || age().isZero() || Duration.between(from, before).compareTo(age().dividedBy(PRECISION)) <= 0;
    }

    /**
     * Returns the timestamp that was found. If there is no earlier record, the wanted record may have been deleted, so
     * the timestamp of the closest later record is used.
     */
    private Optional<Instant> result() {
        return (isExact || from == null ? next : Optional.of(before)).filter(now::isAfter);
    }
}
