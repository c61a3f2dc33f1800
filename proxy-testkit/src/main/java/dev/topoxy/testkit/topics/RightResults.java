package dev.topoxy.testkit.topics;

import dev.topoxy.testkit.topics.Feed.Event;
import dev.topoxy.testkit.topics.Shape.Logic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the results of a {@link ShapeTopology} without Kafka Streams. */
final class RightResults {

    private RightResults() {}

    static Map<String, String> of(Logic logic, List<Event> events) {
        Map<String, String> results = new HashMap<>();
        Map<String, Event> latest = new HashMap<>();
        for (Event each : events) {
            String key = each.key();
            String value = each.value();
            if (key == null) {
                results.put(value, "");
                continue;
            }
            Event previous = latest.put(key, each);
            long window = each.time() - each.time() % ShapeTopology.WINDOW.toMillis();
            switch (logic) {
                case COPY, REMEMBERED_OFFSET -> results.put(value, "");
                case COUNT, COUNT_WITHOUT_CHANGELOG -> results.merge(key, "x", String::concat);
                case PREDECESSOR -> results.put(value, previous == null ? "" : previous.value());
                case INTERVAL -> results.put(value, previous == null ? "" : "" + (each.time() - previous.time()));
                case WINDOW_COUNT -> results.merge(key + "@" + window, "x", String::concat);
                case SUPPRESSED_SESSIONS -> {
                    if (startsSession(each, previous) && ShapeTopology.closesInTime(value)) {
                        results.put(value, "");
                    }
                }
                case TABLE_JOIN, CHANGING_TABLE_JOIN, GLOBAL_JOIN -> results.put(value, each.row());
                case FOREIGN_KEY_JOIN -> results.put(key, value + each.row());
                case STREAM_JOIN, REKEYED_STREAM_JOIN -> results.put(value, value.replace('a', 'b'));
            }
        }
        return results;
    }

    private static boolean startsSession(Event event, @Nullable Event previous) {
        return previous == null || event.time() - previous.time() > ShapeTopology.WINDOW.toMillis();
    }

    /** Describes the results that are wrong, missing or surplus. */
    static List<String> differences(Map<String, String> right, Map<String, String> actual) {
        return Stream.concat(right.keySet().stream(), actual.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(right.get(name), actual.get(name)))
                .sorted()
                .map(name -> "%s is '%s' instead of '%s'".formatted(name, actual.get(name), right.get(name)))
                .toList();
    }
}
