package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One application's positions in its inputs and changelogs, and the places where records were recently skipped,
 * repeated or lost. The history is kept even after the application's group is deleted. The monitor saves this record by
 * its component names, so do not rename them.
 *
 * <p>A full application reset has two steps: the inputs are read again from the start, and the internal topics are
 * recreated. Either step alone would be reported as a problem. So the history keeps the time of each step, and the two
 * steps together count as a reset.
 *
 * @param bookmarks the position in each partition, sorted by topic and partition
 * @param breaks the skipped, repeated or lost ranges of offsets; only the latest of each kind in each partition
 * @param rewoundAt when the offsets of an external input were last reset or lost
 * @param clearedAt when a changelog was last created again, or a tool was seen to delete committed offsets
 */
public record PositionHistory(
        List<PartitionPosition> bookmarks, List<OffsetBreak> breaks, Instant rewoundAt, Instant clearedAt) {

    /** The history of an application about which nothing is known. */
    public static final PositionHistory EMPTY = new PositionHistory(List.of(), List.of(), Instant.EPOCH, Instant.EPOCH);

    public PositionHistory {
        bookmarks = List.copyOf(bookmarks);
        breaks = List.copyOf(breaks);
    }

    /** Returns whether any commit has contained a partition time, which only Kafka Streams adds. */
    public boolean hasStreamTime() {
        return bookmarks.stream().anyMatch(each -> each.time().isKnown());
    }

    /** Returns the breaks that can no longer turn out to be steps of a reset, sorted by topic and partition. */
    public Stream<OffsetBreak> settledBreaks(Instant now) {
        return breaks.stream()
                .filter(each -> each.isSettled(now))
                .sorted(Comparator.comparing(OffsetBreak::name, PartitionScoped.NAME_ORDER));
    }

    /** Returns a copy with at most the given number of positions, and at most that number of breaks. */
    public PositionHistory limitedTo(int size) {
        return new PositionHistory(
                bookmarks.stream().limit(size).toList(),
                breaks.stream().limit(size).toList(),
                rewoundAt,
                clearedAt);
    }

    /** Returns this history after a tool has deleted committed offsets. */
    public PositionHistory clearedAt(Instant time) {
        return new PositionHistory(bookmarks, breaks, time, time);
    }
}
