package dev.topoxy.monitor.observe.offset;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.QueryBudget;
import dev.topoxy.monitor.observe.query.RecordTimestampSearch;
import dev.topoxy.monitor.observe.query.RecordTimestampSearch.Place;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Looks up the timestamps of unprocessed records that were written before this proxy started. The proxy has not seen
 * these records arrive, so it must ask the brokers how old they are. Any thread may request the timestamps at some
 * offsets of a group, and collect the results later. One thread asks the brokers.
 */
public final class RecordArrivals {

    private static final Duration EXPIRY = Duration.ofMinutes(10);

    /** The timestamp of the record at an offset. */
    public record Arrival(TopicPartition partition, long offset, Instant time) {}

    private final BoundedMap<String, List<Place>> questions;
    private final BoundedMap<String, List<Arrival>> answers;

    RecordArrivals(HeapShare share, LongSupplier nanoTime) {
        questions = new BoundedMap<>(share, EXPIRY, nanoTime);
        answers = new BoundedMap<>(share, EXPIRY, nanoTime);
    }

    /** Requests the timestamps of the records at these offsets. The next round of queries looks them up once. */
    public void request(String group, Map<TopicPartition, Long> offsets) {
        request(
                group,
                offsets.entrySet().stream()
                        .map(each -> new Place(each.getKey(), each.getValue()))
                        .toList());
    }

    void request(String group, List<Place> places) {
        if (!places.isEmpty()) {
            append(questions, group, places);
        }
    }

    /** Returns the answers that have arrived for a group, and forgets them. */
    public List<Arrival> take(String group) {
        return remove(answers, group);
    }

    boolean isDue() {
        return questions.size() > 0;
    }

    /** Looks up the requested timestamps at the brokers. Blocks. */
    void ask(BrokerQueries brokers, Instant now) {
        Map<String, List<Place>> asked = new HashMap<>();
        questions.keys().forEach(group -> asked.put(group, remove(questions, group)));
        search(brokers, asked, QueryBudget.Priority.PROXIED, now).forEach(this::add);
    }

    void add(String group, List<Arrival> found) {
        if (!found.isEmpty()) {
            append(answers, group, found);
        }
    }

    /** Returns the arrivals by group. Blocks. */
    static Map<String, List<Arrival>> search(
            BrokerQueries brokers, Map<String, List<Place>> asked, QueryBudget.Priority priority, Instant now) {
        Map<Place, Instant> times = RecordTimestampSearch.find(
                brokers, asked.values().stream().flatMap(List::stream).toList(), priority, now);
        Map<String, List<Arrival>> found = new HashMap<>();
        Function<Place, Stream<Arrival>> arrival = place ->
                Stream.ofNullable(times.get(place)).map(time -> new Arrival(place.partition(), place.offset(), time));
        asked.forEach((group, places) ->
                found.put(group, places.stream().flatMap(arrival).toList()));
        return found;
    }

    private synchronized <T> void append(BoundedMap<String, List<T>> lists, String group, List<T> more) {
        lists.tryPutQuietly(
                group,
                Stream.concat(remove(lists, group).stream(), more.stream()).toList());
    }

    private synchronized <T> List<T> remove(BoundedMap<String, List<T>> lists, String group) {
        return lists.take(group).orElse(List.of());
    }
}
