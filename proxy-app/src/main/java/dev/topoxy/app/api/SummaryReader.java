package dev.topoxy.app.api;

import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.application.NotAvailableException;
import dev.topoxy.filters.application.TopologySummary;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the summaries of many groups. Counts descriptions that cannot be read instead of failing. */
final class SummaryReader {

    private final GroupCatalog cluster;
    private int skipped;

    SummaryReader(GroupCatalog cluster) {
        this.cluster = cluster;
    }

    /** Returns the summary of a group, or empty if it has no description or that cannot be read. */
    Optional<TopologySummary> read(String group) {
        try {
            return cluster.topology(group);
        } catch (NotAvailableException e) {
            skipped++;
            return Optional.empty();
        }
    }

    /**
     * The names that a group uses.
     *
     * @param described false if only the topics that the group reads are known, from its partial topology
     */
    record Names(
            String group,
            boolean described,
            List<String> reads,
            List<String> writes,
            List<String> internal,
            List<String> stores) {}

    /** Passes the names of each group with a known topology to a consumer, one group at a time. */
    void forEach(Consumer<Names> consumer) {
        for (String id : cluster.ids()) {
            read(id).map(known -> new Names(id, true, known.reads(), known.writes(), known.internal(), known.stores()))
                    .or(() -> cluster.partialTopology(id)
                            .map(known -> new Names(id, false, known.sourceTopics(), List.of(), List.of(), List.of())))
                    .ifPresent(consumer);
        }
    }

    /**
     * Returns whether the id of a group, or the name of a topic or store that it uses, contains a text.
     *
     * @param part text in lower case
     */
    boolean matches(String group, String part) {
        return group.toLowerCase(Locale.ROOT).contains(part)
                || read(group).filter(summary -> summary.hasNameWith(part)).isPresent();
    }

    /** Returns the number of descriptions that could not be read. */
    int skipped() {
        return skipped;
    }
}
