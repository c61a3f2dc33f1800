package dev.topoxy.monitor.model.restore;

import dev.topoxy.monitor.observe.group.RetentionPeriods;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The connections on which an application reads changelogs or global tables. Proxies exchange and store this record by
 * its component names, so do not rename them.
 *
 * @param readers those of the consumers that have not reached all ends, and the latest that were closed before they had
 * @param caughtUpAt when one of them last reached the end of a partition after being behind for a while
 */
public record GroupReaders(List<ChangelogReader> readers, Optional<Instant> caughtUpAt) {

    public static final GroupReaders NONE = new GroupReaders(List.of(), Optional.empty());

    /** The number of partitions in all closed connections that are kept. */
    private static final int MAX_CLOSED_READS = 1_000;

    public GroupReaders {
        readers = List.copyOf(readers);
    }

    /** Adds what was seen at another proxy or time. Repeats do not matter. */
    GroupReaders and(GroupReaders other) {
        return new GroupReaders(
                Stream.concat(readers.stream(), other.readers.stream())
                        .distinct()
                        .toList(),
                Stream.concat(caughtUpAt.stream(), other.caughtUpAt.stream()).max(Comparator.naturalOrder()));
    }

    /** Returns whether a consumer may have finished on a later connection. One that has finished is not listed. */
    public boolean mayHaveFinished(List<ChangelogReader> connections) {
        Instant caughtUp = caughtUpAt.orElse(Instant.MIN);
        return connections.stream()
                .allMatch(each -> each.closedAt().filter(caughtUp::isAfter).isPresent());
    }

    /** Returns what remains true when the proxy of these connections is gone. */
    GroupReaders withoutProxy() {
        return new GroupReaders(
                readers.stream().map(ChangelogReader::withoutProxy).toList(), caughtUpAt);
    }

    /** Returns the latest connections that were closed before they had reached their ends. */
    GroupReaders closed(Instant now) {
        List<ChangelogReader> newestFirst = readers.stream()
                .filter(reader -> reader.closedAt()
                        .filter(now.minus(RetentionPeriods.RECENT)::isBefore)
                        .isPresent())
                .filter(reader -> !reader.unfinished().isEmpty())
                .sorted(Comparator.comparing(reader -> reader.closedAt().orElseThrow(), Comparator.reverseOrder()))
                .toList();
        List<ChangelogReader> kept = new ArrayList<>();
        int reads = 0;
        for (ChangelogReader reader : newestFirst) {
            reads += reader.reads().size();
            if (reads <= MAX_CLOSED_READS) {
                kept.add(reader);
            }
        }
        return new GroupReaders(kept, caughtUpAt);
    }
}
