package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.observe.offset.OfPartition;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * How far one application has got in its inputs and changelogs, and where that has recently broken. It outlives the
 * application's group. Stores keep these records, so their names must stay.
 *
 * <p>A full reset has two steps, each of which would be a loss by itself: the inputs are read anew, and the internal topics
 * are created again. So each step excuses the other.
 *
 * @param bookmarks sorted by topic and number
 * @param breaks the latest of each kind in each partition
 * @param rewoundAt when the offsets of an external input were last reset or lost
 * @param clearedAt when a changelog was last created again, or a tool was seen to delete committed offsets
 */
public record Ledger(List<Bookmark> bookmarks, List<OffsetBreak> breaks, Instant rewoundAt, Instant clearedAt) {

    /** An application of which nothing is remembered. */
    public static final Ledger EMPTY = new Ledger(List.of(), List.of(), Instant.EPOCH, Instant.EPOCH);

    public Ledger {
        bookmarks = List.copyOf(bookmarks);
        breaks = List.copyOf(breaks);
    }

    /** Returns whether a commit has had the time of its partition, which only Kafka Streams adds. */
    public boolean hasStreamTime() {
        return bookmarks.stream().anyMatch(each -> each.time().isKnown());
    }

    /** Returns the breaks that will not turn out to be steps of a reset, sorted by topic and partition. */
    public Stream<OffsetBreak> settledBreaks(Instant now) {
        return breaks.stream()
                .filter(each -> each.isSettled(now))
                .sorted(Comparator.comparing(OffsetBreak::name, OfPartition.NAME_ORDER));
    }

    /** Returns this ledger with only so many bookmarks and breaks. */
    public Ledger limitedTo(int size) {
        return new Ledger(
                bookmarks.stream().limit(size).toList(),
                breaks.stream().limit(size).toList(),
                rewoundAt,
                clearedAt);
    }

    /** Returns this ledger after a tool has deleted committed offsets. */
    public Ledger clearedAt(Instant time) {
        return new Ledger(bookmarks, breaks, time, time);
    }
}
