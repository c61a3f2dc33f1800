package dev.topoxy.monitor.model.offset;

import dev.topoxy.monitor.observe.offset.PartitionScoped;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One application's positions in its inputs and changelogs, and the places where records were recently skipped,
 * repeated or lost. It is kept even after the application's group is deleted. The component names are the stored format
 * of checkpoints, so do not rename them.
 *
 * <p>A full application reset has two steps: the inputs are read anew, and the internal topics are created again.
 * Either step alone would be reported as harm. The time of each is kept, so that the two together count as a reset.
 *
 * @param bookmarks sorted by topic and number
 * @param breaks the latest of each kind in each partition
 * @param rewoundAt when the offsets of an external input were last reset or lost
 * @param clearedAt when a changelog was last created again, or a tool was seen to delete committed offsets
 */
public record PositionHistory(
        List<PartitionPosition> bookmarks, List<OffsetBreak> breaks, Instant rewoundAt, Instant clearedAt) {

    /** An application of which nothing is remembered. */
    public static final PositionHistory EMPTY = new PositionHistory(List.of(), List.of(), Instant.EPOCH, Instant.EPOCH);

    public PositionHistory {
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
                .sorted(Comparator.comparing(OffsetBreak::name, PartitionScoped.NAME_ORDER));
    }

    /** Returns this history with only so many positions and breaks. */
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
